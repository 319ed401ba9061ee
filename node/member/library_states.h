// Compares the cluster's function libraries with those that this node runs. Engine thread only.
#ifndef SLOTMESH_NODE_MEMBER_LIBRARY_STATES_H_
#define SLOTMESH_NODE_MEMBER_LIBRARY_STATES_H_

#include "admin/view/cluster_control.h"
#include "functions/cluster_libraries.h"
#include "slots/ledger/view.h"

namespace slotmesh::node {

// `own` is null while the node starts. `shared` is null where the node decides alone.
admin::LibrariesState GatherLibraries(const ledger::View& decided, const functions::Functions* own,
                                      functions::ClusterLibraries* shared);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_LIBRARY_STATES_H_

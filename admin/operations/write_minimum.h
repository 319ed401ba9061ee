// Predicts that a change of settings makes shards refuse writes with NOREPLICAS. Pure.
#ifndef SLOTMESH_ADMIN_OPERATIONS_WRITE_MINIMUM_H_
#define SLOTMESH_ADMIN_OPERATIONS_WRITE_MINIMUM_H_

#include <string>
#include <vector>

#include "admin/view/cluster_view.h"
#include "node/config/shared_edit.h"

namespace slotmesh::admin {

// Returns one warning for each edit that demands more copies than a shard with slots has.
std::vector<std::string> WarningsOfWriteMinimum(const ClusterView& view,
                                                const std::vector<node::SharedEdit>& edits);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_OPERATIONS_WRITE_MINIMUM_H_

// Predicts that a change of settings makes shards refuse writes with NOREPLICAS.
#ifndef SLOTMESH_ADMIN_OPERATIONS_WRITE_MINIMUM_H_
#define SLOTMESH_ADMIN_OPERATIONS_WRITE_MINIMUM_H_

#include <string>
#include <vector>

#include "admin/view/cluster_view.h"
#include "admin/view/config_control.h"
#include "node/config/shared_edit.h"

namespace slotmesh::admin {

// `edits`, and an edit that repeats the member's min-in-sync if they only turn synced writes on.
// Their warnings then cover the minimum that comes into force.
std::vector<node::SharedEdit> WithImpliedMinimum(std::vector<node::SharedEdit> edits,
                                                 ConfigControl& config);

// Returns one warning for each edit that demands more copies than a shard with slots has.
std::vector<std::string> WarningsOfWriteMinimum(const ClusterView& view,
                                                const std::vector<node::SharedEdit>& edits);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_OPERATIONS_WRITE_MINIMUM_H_

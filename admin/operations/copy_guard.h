// Keeps a change from discarding a shard's last copy just after its primary has died.
//
// A view shows a dead member as online until the failure is detected, so the guard asks the members
// themselves. The call blocks.
#ifndef SLOTMESH_ADMIN_OPERATIONS_COPY_GUARD_H_
#define SLOTMESH_ADMIN_OPERATIONS_COPY_GUARD_H_

#include "absl/status/status.h"
#include "admin/view/cluster_control.h"

namespace slotmesh::admin {

// `leaving` is about to leave its shard. FAILED_PRECONDITION if it is a replica with a copy of
// slots, and neither its primary nor another replica with a copy answers.
absl::Status GuardLastCopy(ClusterControl& control, const ClusterView& view,
                           const slots::NodeId& leaving);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_OPERATIONS_COPY_GUARD_H_

// The three steps by which an operation takes a member out of its shard (SAFETY 61).
//
// Each first makes sure that another member has a copy as good as the one that leaves, or that
// Loss::kLastCopy is accepted. A view shows a dead member as online until the failure is detected,
// so the guard asks the members themselves, and no answer counts as no copy. The primary can still
// die before the step commits. The member then retains its copy
// (node/cluster/policy/former_copy.h). Calls block.
#ifndef SLOTMESH_ADMIN_OPERATIONS_COPY_GUARD_H_
#define SLOTMESH_ADMIN_OPERATIONS_COPY_GUARD_H_

#include "absl/status/status.h"
#include "admin/operations/operation.h"
#include "admin/view/cluster_control.h"

namespace slotmesh::admin {

absl::Status GuardedForget(ClusterControl& control, const OperationEnvironment& environment,
                           const slots::NodeId& member);
absl::Status GuardedAssign(ClusterControl& control, const OperationEnvironment& environment,
                           const slots::NodeId& member, const slots::ShardId& shard);
absl::Status GuardedDetach(ClusterControl& control, const OperationEnvironment& environment,
                           const slots::NodeInfo& member);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_OPERATIONS_COPY_GUARD_H_

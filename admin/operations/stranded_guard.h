// Keeps an operator's change from deleting stranded keys unasked, which may be their only copy.
//
// A primary deletes the stranded keys of a slot that moves to it, and all of them once it is no
// primary any more. That needs consent to Loss::kStrandedKeys. The checks ask only the members that
// report such keys. Calls block.
#ifndef SLOTMESH_ADMIN_OPERATIONS_STRANDED_GUARD_H_
#define SLOTMESH_ADMIN_OPERATIONS_STRANDED_GUARD_H_

#include "absl/status/status.h"
#include "admin/operations/operation.h"
#include "admin/view/cluster_control.h"

namespace slotmesh::admin {

absl::Status GuardStrandedKeys(ClusterControl& control, const OperationEnvironment& environment,
                               const Plan& plan);
// The shard's primary is about to leave the cluster.
absl::Status GuardStrandedKeys(ClusterControl& control, const OperationEnvironment& environment,
                               const slots::ShardInfo& leaving);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_OPERATIONS_STRANDED_GUARD_H_

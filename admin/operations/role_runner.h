// Plans and performs changes of roles (admin/planning/role_plan.h).
//
// A member leaves a shard with slots only while all other members have its data (SAFETY 30). Copies
// for different shards may run at the same time. Calls block. Thread-compatible.
#ifndef SLOTMESH_ADMIN_OPERATIONS_ROLE_RUNNER_H_
#define SLOTMESH_ADMIN_OPERATIONS_ROLE_RUNNER_H_

#include <cstddef>
#include <string>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "admin/operations/operation.h"
#include "admin/planning/role_plan.h"
#include "admin/view/cluster_control.h"

namespace slotmesh::admin {

class RoleRunner {
 public:
  // Borrows the first two. `cause` is for the events of hand-overs.
  RoleRunner(ClusterControl& control, const OperationEnvironment& environment, std::string cause)
      : control_(control), environment_(environment), cause_(std::move(cause)) {}

  // Waits until no slots move and all members have their data. FAILED_PRECONDITION if a fault
  // prevents that. A rehearsal does not wait.
  absl::Status AwaitRest();
  // Returns the number of steps, once all copies are complete. Without a number of replicas, it
  // refuses a goal that leaves a shard on one machine only for lack of consent.
  // REQUIRES: AwaitRest() has just succeeded.
  absl::StatusOr<size_t> Run(const RoleGoal& goal);

 private:
  using Filter = absl::FunctionRef<bool(const slots::NodeInfo&)>;

  // AwaitRest() for some members. A fault may last for `patience`.
  absl::Status AwaitRestOf(Filter concerned, absl::Duration patience);
  absl::Status CheckRemainder(const ClusterView& view, const RoleLayout& result,
                              const RoleGoal& goal);
  absl::Status Perform(RoleStep::Kind kind, const slots::NodeInfo& member,
                       const slots::NodeInfo& primary);
  absl::Status CheckHasNoKeys(const slots::NodeInfo& member);

  ClusterControl& control_;
  const OperationEnvironment& environment_;
  const std::string cause_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_OPERATIONS_ROLE_RUNNER_H_

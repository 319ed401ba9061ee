// Performs a plan of plan.h, and reports its progress.
//
// Slots move kSlotsPerMove at a time, one move after the other. Each move is atomic, so an aborted
// run leaves every slot whole on one shard. Calls block. Borrows `control` and `environment`.
#ifndef SLOTMESH_ADMIN_OPERATIONS_PLAN_RUNNER_H_
#define SLOTMESH_ADMIN_OPERATIONS_PLAN_RUNNER_H_

#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "admin/operations/operation.h"
#include "admin/planning/plan.h"
#include "admin/view/cluster_control.h"

namespace slotmesh::admin {

// Splits `move` into parts of at most kSlotsPerMove slots.
std::vector<Move> CutMove(const Move& move);

class PlanRunner {
 public:
  PlanRunner(ClusterControl& control, const OperationEnvironment& environment)
      : control_(control), environment_(environment) {}

  // An error says how far the run has come.
  absl::Status RunPlan(const Plan& plan, bool dry_run);
  // Performs the steps of `plan` that assign slots without an owner. Returns the number of slots.
  absl::StatusOr<int> RunAssignments(const Plan& plan);
  // Adds the database, its keys and its bytes to *progress. REQUIRES: `move` names a database.
  absl::Status RunDatabaseMove(const Move& move, ProgressReport* progress);

 private:
  void WarnOfStaleReplicas(const Plan& plan);
  // Runs the guards for the moves of `plan` that are left, unless their last result still holds.
  absl::Status CheckRest(const Plan& plan);
  absl::Status RunMove(const Move& move, ProgressReport* progress);
  // Adds the keys and bytes of the move to *progress, as far as they were reported while it ran.
  absl::Status WaitForMove(const std::string& id, const Move& move, ProgressReport* progress);

  ClusterControl& control_;
  const OperationEnvironment& environment_;
  std::optional<slots::SlotSet> checked_beside_;  // The targets' other slots at the last check.
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_OPERATIONS_PLAN_RUNNER_H_

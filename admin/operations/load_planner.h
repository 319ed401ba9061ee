// Asks the primaries for the load of their slots, and plans by it (admin/planning/load_plan.h).
//
// Calls block. Borrows all that its constructor gets.
#ifndef SLOTMESH_ADMIN_OPERATIONS_LOAD_PLANNER_H_
#define SLOTMESH_ADMIN_OPERATIONS_LOAD_PLANNER_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/operations/operation.h"
#include "admin/planning/load_plan.h"
#include "admin/view/cluster_control.h"

namespace slotmesh::admin {

class LoadPlanner {
 public:
  // A cluster counts as idle while no shard uses this much CPU time per second.
  static constexpr double kIdleNanos = 2e6;

  struct Request {
    LoadGoal goal;
    ShardWeights weights;  // 1 where none is given.
    DownShards skipped;
    bool remeasures = true;  // False takes the bytes as the primaries know them.
  };

  LoadPlanner(ClusterControl& control, const OperationEnvironment& environment,
              const ClusterView& view)
      : control_(control), environment_(environment), view_(view), map_(*view.map) {}

  // FAILED_PRECONDITION while slots move or have no owner, and if a shard of weight 0 cannot be
  // emptied.
  absl::StatusOr<LoadPlan> Plan(const Request& request);
  // Plans for the shards that are fit for it, and reports the balances and the obstacles.
  absl::StatusOr<admin::Plan> PlanAndReport(const LoadGoal& goal, const ShardWeights& weights);
  // Sentences on why shards stay uneven. With `with_keys`, they name a key that is to blame.
  std::vector<std::string> Obstacles(const LoadPlan& plan, LoadMetric by, bool with_keys);
  // One report for each of `shards`.
  absl::StatusOr<std::vector<SlotLoads>> Measure(const std::vector<slots::ShardId>& shards,
                                                 bool remeasures);

 private:
  absl::StatusOr<std::vector<ShardCosts>> GatherCosts(const Request& request);
  std::string NameOfSlot(slots::Slot slot) const;

  ClusterControl& control_;
  const OperationEnvironment& environment_;
  const ClusterView& view_;
  const slots::SlotMap& map_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_OPERATIONS_LOAD_PLANNER_H_

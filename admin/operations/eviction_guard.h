// Keeps an operator's change from evicting keys unasked (admin/planning/eviction_forecast.h).
//
// Each check measures the primaries concerned. With consent to Loss::kEvictions it reports a
// warning, and otherwise it returns FAILED_PRECONDITION. A member that does not answer, or runs an
// older release, is judged by its last gossip report. Calls block. Use one guard for one check.
#ifndef SLOTMESH_ADMIN_OPERATIONS_EVICTION_GUARD_H_
#define SLOTMESH_ADMIN_OPERATIONS_EVICTION_GUARD_H_

#include <map>
#include <set>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "admin/operations/operation.h"
#include "admin/planning/eviction_forecast.h"
#include "admin/view/cluster_control.h"
#include "node/config/shared_edit.h"

namespace slotmesh::admin {

class EvictionGuard {
 public:
  // The guard asks no further member after this time, because its caller may have a deadline.
  static constexpr absl::Duration kAskingTime = absl::Seconds(3);

  // Borrows both.
  EvictionGuard(ClusterControl& control, const OperationEnvironment& environment)
      : control_(control), environment_(environment) {}

  absl::Status CheckPlan(const Plan& plan);
  // Ignores invalid values, which the change itself refuses.
  absl::Status CheckEdits(const std::vector<node::SharedEdit>& edits);
  // `database` has its new limit.
  absl::Status CheckDatabaseLimit(const slots::WholeDatabase& database);
  // The replica is about to become the primary.
  absl::Status CheckPromotion(const slots::NodeId& replica);
  // The keys that the targets of the plan have evicted since their start. Asks each of them.
  uint64_t CountEvictions(const Plan& plan);

 private:
  using Overflows = std::vector<Overflow>;

  absl::Status Judge(absl::FunctionRef<Overflows()> forecast);
  DataSizes AskOrAssumeSizes(const slots::NodeId& node);
  const NodeMemory& MemoryOf(const slots::NodeId& node);
  const NodeMemory& MemoryOfPrimary(const slots::ShardId& shard);
  // False if each target has room even for all the data of its sources.
  bool MayOverflow(const Plan& plan);
  // Fills in the bytes of the moves of hash slots.
  void MeasureMoves(Plan* plan);
  Overflows ForecastMoves(Plan plan);

  ClusterControl& control_;
  const OperationEnvironment& environment_;
  ClusterView view_;
  DataSizes own_sizes_;
  absl::Time ask_until_;
  std::map<slots::NodeId, NodeMemory> measured_;
  std::set<slots::NodeId> silent_;  // The members among those that have not answered.
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_OPERATIONS_EVICTION_GUARD_H_

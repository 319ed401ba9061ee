// Evens out memory or CPU time without an operator (cluster-auto-rebalance).
//
// Every node looks at the cluster once in each interval, and only the ledger's leader acts. Four
// rules keep it from oscillating:
// - A shard must be beyond the threshold in kLooksNeeded looks in a row, without a change of
// owners.
// - A plan goes well below the threshold, to a quarter of it.
// - A slot that has moved, for whatever reason, stays for kPinnedIntervals.
// - A plan must be worth a minimum in bytes or CPU time.
// A shard without slots is left alone, because an operator may be about to remove it.
//
// Look() blocks while slots move, so it needs a thread of its own. Thread-compatible.
#ifndef SLOTMESH_ADMIN_OPERATIONS_AUTO_BALANCER_H_
#define SLOTMESH_ADMIN_OPERATIONS_AUTO_BALANCER_H_

#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/time/time.h"
#include "admin/operations/operation.h"
#include "admin/planning/load_plan.h"
#include "admin/view/cluster_control.h"

namespace slotmesh::admin {

struct BalancePolicy {
  LoadMetric by = LoadMetric::kMemory;
  double threshold_percent = 0;
  absl::Duration interval;

  friend bool operator==(const BalancePolicy&, const BalancePolicy&) = default;
};

class AutoBalancer {
 public:
  static constexpr int kLooksNeeded = 3;
  static constexpr int kPinnedIntervals = 60;
  static constexpr int kLooksAfterFailure = 10;
  static constexpr double kWorthwhileBytes = 8 << 20;
  static constexpr double kWorthwhileNanos = 20e6;  // 2% of a core.

  // Borrows `control`. The balancer passes its messages to `log`, and reports no progress.
  AutoBalancer(ClusterControl& control, OperationEnvironment environment,
               std::function<void(const std::string&)> log)
      : control_(control), environment_(std::move(environment)), log_(std::move(log)) {}

  void Look(const BalancePolicy& policy);

 private:
  struct Moved {
    absl::Time time;
    slots::SlotSet slots;
  };

  // Returns true if a slot or a primary has changed since the last call.
  bool Observe(const ClusterView& view, const BalancePolicy& policy);
  // Empty unless a plan is worth its moves.
  Plan WorthwhilePlan(const ClusterView& view, const BalancePolicy& policy, bool remeasures);
  void Balance(const ClusterView& view, const BalancePolicy& policy);
  void LogOnce(const std::string& text);

  ClusterControl& control_;
  const OperationEnvironment environment_;
  const std::function<void(const std::string&)> log_;
  std::shared_ptr<const slots::SlotMap> map_;  // Of the last look.
  std::deque<Moved> moved_;                    // Oldest first. At most one for each look.
  int uneven_looks_ = 0;                       // Negative during the pause after a failure.
  std::string logged_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_OPERATIONS_AUTO_BALANCER_H_

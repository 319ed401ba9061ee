// The time limits, progress reports and look-ups that all operations share.
#ifndef SLOTMESH_ADMIN_OPERATIONS_OPERATION_H_
#define SLOTMESH_ADMIN_OPERATIONS_OPERATION_H_

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/planning/load_plan.h"
#include "admin/planning/plan.h"
#include "admin/view/cluster_control.h"
#include "admin/view/cluster_view.h"
#include "admin/view/loss.h"
#include "admin/view/phase.h"

namespace slotmesh::admin {

inline constexpr int kSlotsPerMove = 512;
inline constexpr absl::Duration kPollEvery = absl::Milliseconds(50);
// Between two attempts of a change that an election or a restart has held up.
inline constexpr absl::Duration kRetryEvery = absl::Milliseconds(500);
inline constexpr absl::Duration kStepTimeout = absl::Seconds(15);  // One call of ClusterControl.
inline constexpr absl::Duration kSettleTimeout =
    absl::Seconds(60);                                           // Until a change shows everywhere.
inline constexpr absl::Duration kCopyTimeout = absl::Hours(24);  // Of a shard's data.
// Between two reports of a wait that has no other progress.
inline constexpr absl::Duration kReportWaitEvery = absl::Seconds(10);
// Until a primary has made way.
inline constexpr absl::Duration kFailoverTimeout = absl::Seconds(15);
// How long a plan waits for a primary that is suspected or has just restarted.
inline constexpr absl::Duration kDoubtTimeout = absl::Seconds(10);

// How far a primary may be from its even share before slots move without being asked to.
inline constexpr double kEvenPercent = 2;

struct ProgressReport {
  Phase phase = Phase::kPlan;
  std::string text;
  int slots_done = 0;
  int slots_total = 0;
  int databases_done = 0;
  uint64_t keys = 0;
  uint64_t bytes = 0;
  bool finished = false;
  Plan plan;  // Only in Phase::kPlan.
  // In Phase::kBalance: the shards' loads, and sentences on what keeps them uneven.
  std::vector<ShardBalance> balances;
  std::vector<std::string> obstacles;
};

// The error of an operation whose environment has cancelled it.
inline constexpr char kCancelledCause[] = "the node is stopping, or the caller has gone";

struct OperationEnvironment {
  std::function<absl::Time()> now;
  std::function<void(absl::Duration)> sleep;
  std::function<bool()> cancelled;
  std::function<void(const ProgressReport&)> report;
  Losses accepted = {};  // By the operator. A change that needs another one is refused.
  bool forecasts_evictions =
      false;               // False: nodes evict as their settings say, and nobody is told.
  bool rehearses = false;  // The operation works on a Rehearsal (admin/view/rehearsal.h).

  void Report(Phase phase, std::string text, bool finished = false) const {
    report({.phase = phase, .text = std::move(text), .finished = finished});
  }
  // The one gate for a step that loses data. Warns of `harm` if the loss is accepted. Otherwise
  // returns FAILED_PRECONDITION with `harm`, `remedy` and the option that accepts it. `remedy` ends
  // before ", add OPTION".
  absl::Status Permit(Loss loss, const std::string& harm, const std::string& remedy) const;
};

// Polls the view until `holds`. DEADLINE_EXCEEDED with `what` after `timeout`.
absl::Status AwaitView(ClusterControl& control, const OperationEnvironment& environment,
                       const std::string& what,
                       const std::function<bool(const ClusterView&)>& holds,
                       absl::Duration timeout);

// As AwaitView(), for a state that only time brings about. A rehearsal looks once, and goes on.
// No other code may skip anything in a rehearsal, so that a dry run meets every guard.
absl::Status AwaitEffect(ClusterControl& control, const OperationEnvironment& environment,
                         const std::string& what,
                         const std::function<bool(const ClusterView&)>& holds,
                         absl::Duration timeout);

// Waits while LeaderAwaitsLeases(), at most for a node timeout, which may exceed kFailoverTimeout.
// Call before a hand-over, so that the primary keeps taking writes meanwhile.
absl::Status AwaitOldLeases(ClusterControl& control, const OperationEnvironment& environment);

// The member that `name` means: its id, a unique start of it (4 digits at least), its shard's id,
// or "host:port". NOT_FOUND or INVALID_ARGUMENT (several), saying how to see the names.
absl::StatusOr<slots::NodeInfo> FindMember(const slots::SlotMap& map, const std::string& name);

// The shard of that member. FAILED_PRECONDITION if it has none.
absl::StatusOr<slots::ShardId> FindShard(const slots::SlotMap& map, const std::string& name);
// Also FAILED_PRECONDITION if the shard's primary does not serve.
absl::StatusOr<slots::ShardId> FindServingShard(const ClusterView& view, const std::string& name);
// Also FAILED_PRECONDITION if the shard is among ShardsToSeparate().
absl::StatusOr<slots::ShardId> FindReceivingShard(const ClusterView& view, const std::string& name);
// NOT_FOUND if the view lacks the database. Returns the error of a failed `view`.
absl::StatusOr<slots::WholeDatabase> FindDatabase(const absl::StatusOr<ClusterView>& view,
                                                  const slots::DatabaseName& name);

// Reports each primary that does not serve, and returns their shards.
DownShards SkipDownShards(const ClusterView& view, const OperationEnvironment& environment);
// The same, and also for each shard that is unfit for more slots, unless it is to be `emptied`. Its
// primary lacks a required module, or it is among ShardsToSeparate().
DownShards SkipUnfitShards(const ClusterView& view, const OperationEnvironment& environment,
                           const DownShards& emptied = {});

// Weights by the name of a member, and by shard.
using NamedWeights = std::vector<std::pair<std::string, double>>;
using ShardWeights = absl::flat_hash_map<slots::ShardId, double>;
absl::StatusOr<ShardWeights> FindWeights(const slots::SlotMap& map, const NamedWeights& weights);
DownShards EmptiedShards(const ShardWeights& weights);  // Those of weight 0.

// The address of the shard's primary, or the shard's id if it has none.
std::string PrimaryAddress(const slots::SlotMap& map, const slots::ShardId& id);
// The status with `prefix` before its message.
absl::Status Prefixed(const absl::Status& status, const std::string& prefix);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_OPERATIONS_OPERATION_H_

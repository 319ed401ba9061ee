#include "admin/operations/auto_balancer.h"

#include <algorithm>

#include "admin/diagnosis/shard_health.h"
#include "admin/operations/load_planner.h"
#include "admin/operations/plan_runner.h"
#include "slots/base/strings.h"
#include "slots/database_text.h"

namespace slotmesh::admin {
namespace {

bool MayBalance(const ClusterView& view) {
  return view.ok && view.ledger.leader == view.myself && view.moves.empty() &&
         view.open_slots.empty() &&
         std::ranges::all_of(view.map->data().shards, [&](const slots::ShardInfo& shard) {
           return shard.slots.empty() || HealthOfPrimary(view, shard) == PrimaryHealth::kServing;
         });
}

}  // namespace

bool AutoBalancer::Observe(const ClusterView& view, const BalancePolicy& policy) {
  const absl::Time now = environment_.now();
  while (!moved_.empty() && now - moved_.front().time > kPinnedIntervals * policy.interval)
    moved_.pop_front();
  const std::shared_ptr<const slots::SlotMap> before = std::exchange(map_, view.map);
  if (before == nullptr) return false;
  bool promoted = false;
  slots::SlotSet moved;
  for (const slots::ShardInfo& old : before->data().shards) {
    const slots::ShardInfo* const shard = map_->FindShard(old.id);
    moved |= shard == nullptr ? old.slots : old.slots - shard->slots;
    promoted = promoted || (shard != nullptr && shard->primary != old.primary);
  }
  if (!moved.empty()) moved_.push_back({now, moved});
  return promoted || !moved.empty();
}

void AutoBalancer::LogOnce(const std::string& text) {
  if (std::exchange(logged_, text) != text) log_(text);
}

Plan AutoBalancer::WorthwhilePlan(const ClusterView& view, const BalancePolicy& policy,
                                  bool remeasures) {
  LoadPlanner::Request request{
      .goal = {policy.by, policy.threshold_percent, policy.threshold_percent / 4},
      .skipped = SkipUnfitShards(view, environment_),
      .remeasures = remeasures};
  for (const Moved& one : moved_) request.goal.pinned |= one.slots;
  for (const slots::ShardInfo& shard : view.map->data().shards) {
    if (shard.slots.empty()) request.skipped.insert(shard.id);
  }
  LoadPlanner planner(control_, environment_, view);
  const absl::StatusOr<LoadPlan> plan = planner.Plan(request);
  if (!plan.ok()) {
    LogOnce(StrCat("cannot plan: ", plan.status().message()));
    return {};
  }
  double shed = 0;
  for (const ShardBalance& shard : plan->shards) shed += std::max(0.0, shard.before - shard.after);
  const bool worthwhile =
      shed >= (policy.by == LoadMetric::kCpu ? kWorthwhileNanos : kWorthwhileBytes);
  if (remeasures) {
    for (const std::string& text : planner.Obstacles(*plan, policy.by, /*with_keys=*/false))
      log_(text);
  }
  logged_.clear();
  return worthwhile ? plan->moves : Plan();
}

void AutoBalancer::Balance(const ClusterView& view, const BalancePolicy& policy) {
  const Plan plan = WorthwhilePlan(view, policy, /*remeasures=*/true);
  if (plan.empty()) return;
  const std::string_view metric = policy.by == LoadMetric::kCpu ? "cpu" : "memory";
  log_(StrCat("moving ", slots::DescribeOwned(CountSlots(plan), CountDatabases(plan)),
              " to even out ", metric));
  const auto cause =
      control_.Explain(CauseScope::kLayout, StrCat("cluster-auto-rebalance ", metric), {});
  const absl::Status moved = PlanRunner(control_, environment_).RunPlan(plan, /*dry_run=*/false);
  if (moved.ok()) return;
  log_(StrCat("stopped ", moved.message()));
  uneven_looks_ = -kLooksAfterFailure;
}

void AutoBalancer::Look(const BalancePolicy& policy) {
  const absl::StatusOr<ClusterView> view = control_.View();
  if (!view.ok()) return;
  const bool changed = Observe(*view, policy);
  if (uneven_looks_ < 0) {
    ++uneven_looks_;
    return;
  }
  const bool uneven =
      !changed && MayBalance(*view) && !WorthwhilePlan(*view, policy, /*remeasures=*/false).empty();
  uneven_looks_ = uneven ? uneven_looks_ + 1 : 0;
  if (uneven_looks_ < kLooksNeeded) return;
  uneven_looks_ = 0;
  Balance(*view, policy);
}

}  // namespace slotmesh::admin

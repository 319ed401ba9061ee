#include "admin/operations/load_planner.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <utility>

#include "admin/load/totals.h"
#include "slots/base/plain_text.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/database_text.h"

namespace slotmesh::admin {
namespace {

using AskedKind = LoadQuestion::Kind;

constexpr size_t kObstaclesMax = 10;
constexpr uint32_t kAskedKeys = 16;

// A target stays below the share of its limit at which `slotmesh check` warns, and keeps room for
// the buffers of a move.
std::optional<uint64_t> RoomOf(const SlotLoads& report) {
  if (report.maxmemory_bytes == 0) return std::nullopt;
  constexpr uint64_t kMoveBufferBytes = 4 << 20;
  const uint64_t limit = report.maxmemory_bytes / 100 * kNearlyFullPercent;
  return limit - std::min(limit, report.memory_bytes + kMoveBufferBytes);
}

int64_t PercentOf(double part, double whole) { return std::llround(100 * part / whole); }

// A sentence on the key that causes most of the slot's load. Empty if none stands out.
std::string BlameKey(const KeyReport& keys, const SlotLoad& slot, LoadMetric by) {
  constexpr double kBlamedShare = 0.25;
  const bool by_cpu = by == LoadMetric::kCpu;
  const auto share_of = [&](const KeyLoad& key) {
    const auto part = static_cast<double>(by_cpu ? key.millirequests : key.bytes);
    const auto whole = static_cast<double>(by_cpu ? slot.millirequests : slot.bytes);
    return key.slot == slot.slot && whole > 0 ? std::min(1.0, part / whole) : 0;
  };
  const auto worst = std::ranges::max_element(keys.rows, {}, share_of);
  if (worst == keys.rows.end() || share_of(*worst) < kBlamedShare) return "";
  return StrCat(" Its key \"", PrintableText(worst->name), "\" has ",
                PercentOf(share_of(*worst), 1), "% of its ", by_cpu ? "requests." : "bytes.");
}

}  // namespace

absl::StatusOr<std::vector<SlotLoads>> LoadPlanner::Measure(
    const std::vector<slots::ShardId>& shards, bool remeasures) {
  LoadQuestion question{remeasures ? AskedKind::kMeasureSlots : AskedKind::kSlots};
  absl::Time all_answered = environment_.now();
  for (;; environment_.sleep(4 * kPollEvery)) {
    ASSIGN_OR_RETURN(const MemberAnswers answers, control_.AskAboutLoad(question));
    if (environment_.cancelled()) return absl::CancelledError(kCancelledCause);
    std::map<std::string, SlotLoads> by_node;
    for (auto& answer : DecodeAnswers<SlotLoads>(answers)) by_node.insert(std::move(answer));
    std::vector<SlotLoads> reports;
    std::optional<int> percent;
    for (const slots::ShardId& shard : shards) {
      const auto found = by_node.find(map_.FindShard(shard)->primary.ToHex());
      if (found == by_node.end()) break;
      if (const std::optional<uint8_t> own = found->second.percent_measured)
        percent = std::min<int>(percent.value_or(*own), *own);
      reports.push_back(std::move(found->second));
    }
    if (reports.size() < shards.size()) {
      if (environment_.now() - all_answered < kDoubtTimeout) continue;
      return absl::FailedPreconditionError(
          StrCat(PrimaryAddress(map_, shards[reports.size()]),
                 " does not report its load. It is busy, or runs an older release"));
    }
    if (!percent.has_value()) return reports;
    all_answered = environment_.now();
    question.kind = AskedKind::kMeasuredSlots;
    environment_.Report(Phase::kMeasure, StrCat("measuring the slots: ", *percent / 10 * 10, "%"));
  }
}

absl::StatusOr<std::vector<ShardCosts>> LoadPlanner::GatherCosts(const Request& request) {
  std::vector<slots::ShardId> shards;
  for (const slots::ShardInfo& shard : map_.data().shards) {
    if (!shard.primary.is_zero() && !request.skipped.contains(shard.id)) shards.push_back(shard.id);
  }
  ASSIGN_OR_RETURN(std::vector<SlotLoads> reports, Measure(shards, request.remeasures));
  AddOverhead(absl::MakeSpan(reports));
  std::vector<ShardCosts> costs;
  for (size_t i = 0; i < shards.size(); ++i) {
    SlotLoads& report = reports[i];
    const slots::SlotSet& owned = map_.FindShard(shards[i])->slots;
    if (request.goal.by == LoadMetric::kCpu && !owned.empty() && !report.samples_requests) {
      return absl::FailedPreconditionError(StrCat(
          PrimaryAddress(map_, shards[i]), " has load-sampling no, so its CPU time is unknown"));
    }
    const auto weight = request.weights.find(shards[i]);
    costs.push_back({shards[i], weight == request.weights.end() ? 1 : weight->second, owned,
                     std::move(report.slots), RoomOf(report)});
  }
  return costs;
}

absl::StatusOr<LoadPlan> LoadPlanner::Plan(const Request& request) {
  RETURN_IF_ERROR(CheckWeights(map_, request.weights, request.skipped));
  if (map_.assigned_slots() < slots::kSlotCount) {
    return absl::FailedPreconditionError(
        "some slots have no owner. slotmesh rebalance without --by assigns them");
  }
  if (!view_.moves.empty() || !view_.open_slots.empty())
    return absl::FailedPreconditionError("slots are moving. Wait until they have arrived");
  ASSIGN_OR_RETURN(const std::vector<ShardCosts> costs, GatherCosts(request));
  LoadPlan plan = PlanByLoad(costs, request.goal);
  const DownShards emptied = EmptiedShards(request.weights);
  const bool idle = std::ranges::max(plan.shards, {}, &ShardBalance::before).before < kIdleNanos;
  if (request.goal.by == LoadMetric::kCpu && idle && emptied.empty()) {
    environment_.Report(Phase::kSkip, "the cluster is nearly idle, so its CPU time says nothing");
    plan = PlanByLoad(costs, {.by = LoadMetric::kCpu, .threshold_percent = HUGE_VAL});
  }
  for (const ShardBalance& shard : plan.shards) {
    if (shard.slots_after == 0 || !emptied.contains(shard.shard)) continue;
    return absl::FailedPreconditionError(
        StrCat("the data of ", PrimaryAddress(map_, shard.shard),
               " does not fit below the maxmemory of the other shards"));
  }
  for (Move& move : plan.moves) {
    if (const slots::WholeDatabase* const database = view_.FindDatabase(*move.slots.First()))
      move.database = database->name;
  }
  return plan;
}

absl::StatusOr<Plan> LoadPlanner::PlanAndReport(const LoadGoal& goal, const ShardWeights& weights) {
  ASSIGN_OR_RETURN(
      const LoadPlan plan,
      Plan({goal, weights, SkipUnfitShards(view_, environment_, EmptiedShards(weights))}));
  environment_.report({.phase = Phase::kBalance,
                       .balances = plan.shards,
                       .obstacles = Obstacles(plan, goal.by, /*with_keys=*/true)});
  return plan.moves;
}

std::string LoadPlanner::NameOfSlot(slots::Slot slot) const {
  const slots::WholeDatabase* const database = view_.FindDatabase(slot);
  return database != nullptr ? slots::Describe(database->name) : StrCat("slot ", slot);
}

std::vector<std::string> LoadPlanner::Obstacles(const LoadPlan& plan, LoadMetric by,
                                                bool with_keys) {
  std::vector<std::string> sentences;
  std::optional<KeyReport> keys;
  for (const ShardBalance& shard : plan.shards) {
    const std::string address = PrimaryAddress(map_, shard.shard);
    if (shard.full)
      sentences.push_back(StrCat(address, " takes no more, because it is close to its maxmemory."));
    if (!shard.obstacle.has_value()) continue;
    if (!keys.has_value() && with_keys) {
      keys = JoinAnswers<KeyReport>(
          control_.AskAboutLoad({AskedKind::kNotableKeys, kAskedKeys}).value_or(MemberAnswers()));
    }
    const SlotLoad& slot = *shard.obstacle;
    const auto cost = static_cast<double>(by == LoadMetric::kCpu ? slot.cpu_nanos : slot.bytes);
    sentences.push_back(StrCat(address, " stays above its share, because no move can split ",
                               NameOfSlot(slot.slot), ", which is ", PercentOf(cost, shard.share),
                               "% of that share.",
                               keys.has_value() ? BlameKey(*keys, slot, by) : ""));
  }
  sentences.resize(std::min(sentences.size(), kObstaclesMax));
  return sentences;
}

}  // namespace slotmesh::admin

#include "admin/operations/plan_runner.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "admin/operations/eviction_guard.h"
#include "admin/operations/stranded_guard.h"
#include "admin/view/poll.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/database_text.h"

namespace slotmesh::admin {
namespace {

// For example "assign 10 slots without an owner and move 20 slots", with the two given verbs.
std::string DescribePlan(const Plan& plan, std::string_view assign, std::string_view move) {
  int unowned = 0;
  for (const Move& step : plan) unowned += step.from.is_zero() ? step.slots.count() : 0;
  const int moved = CountSlots(plan) - unowned;
  const int databases = CountDatabases(plan);
  std::string moves = StrCat(move, " ", slots::DescribeOwned(moved, databases));
  if (unowned == 0) return moves;
  return StrCat(assign, " ", Counted(unowned, "slot"), " without an owner",
                moved + databases == 0 ? "" : " and " + moves);
}

std::string CargoOf(const Move& move) {
  return move.database.has_value() ? slots::Describe(*move.database)
                                   : StrCat("slots ", move.slots.ToString());
}

bool Owns(const slots::SlotMap& map, const slots::ShardId& shard, const slots::SlotSet& slots) {
  const slots::ShardInfo* const info = map.FindShard(shard);
  return info != nullptr && info->slots.ContainsAll(slots);
}

// The slots and databases that the targets of `plan` have, apart from those that it brings them.
slots::SlotSet OtherSlotsOfTargets(const slots::SlotMap& map, const Plan& plan) {
  slots::SlotSet owned;
  for (const Move& move : plan) {
    if (const slots::ShardInfo* const target = map.FindShard(move.to)) owned |= target->slots;
  }
  for (const Move& move : plan) owned -= move.slots;
  return owned;
}

}  // namespace

std::vector<Move> CutMove(const Move& move) {
  std::vector<Move> parts;
  move.slots.ForEach([&](slots::Slot slot) {
    if (parts.empty() || parts.back().slots.count() == kSlotsPerMove)
      parts.push_back({move.from, move.to, {}});
    parts.back().slots.Add(slot);
  });
  return parts;
}

absl::StatusOr<int> PlanRunner::RunAssignments(const Plan& plan) {
  std::vector<std::pair<slots::ShardId, slots::SlotSet>> assignments;
  slots::SlotSet all;
  for (const Move& move : plan) {
    if (!move.from.is_zero()) continue;
    assignments.emplace_back(move.to, move.slots);
    all |= move.slots;
  }
  if (all.empty()) return 0;
  environment_.Report(Phase::kAssign,
                      StrCat("assigning ", all.count(), " slots that have no owner to ",
                             assignments.size(), assignments.size() == 1 ? " shard" : " shards"));
  RETURN_IF_ERROR(control_.AssignSlots(assignments, kStepTimeout));
  return all.count();
}

// A move waits only for the in-sync set, but an async failover may promote any replica with a copy.
void PlanRunner::WarnOfStaleReplicas(const Plan& plan) {
  const absl::StatusOr<ClusterView> view = control_.View();
  if (!view.ok()) return;
  for (const slots::ShardInfo& shard : view->map->data().shards) {
    if (view->IsSynced(shard) || !std::ranges::contains(plan, shard.id, &Move::to)) continue;
    const slots::NodeInfo* const primary = view->map->PrimaryOf(shard);
    for (const slots::NodeId& replica : shard.replicas) {
      if (primary == nullptr || view->LinkOf(replica) != LinkState::kDown) continue;
      environment_.Report(
          Phase::kRisk,
          StrCat("warning: ", AddressOf(*view->map->FindNode(replica)),
                 " does not replicate, so it gets no keys that move to ", AddressOf(*primary),
                 ". They are lost if it takes over before it has caught up"));
    }
  }
}

// The layout claim does not hold back CLUSTER MIGRATESLOTS, the automatic balancer, or an operator
// who began while this member was frozen. Slots that they bring a target outdate the forecast.
absl::Status PlanRunner::CheckRest(const Plan& plan) {
  ASSIGN_OR_RETURN(const ClusterView view, control_.View());
  const slots::SlotSet beside = OtherSlotsOfTargets(*view.map, plan);
  if (checked_beside_.has_value() && checked_beside_->ContainsAll(beside)) return absl::OkStatus();
  checked_beside_ = beside;
  Plan rest = plan;
  for (Move& move : rest) {
    if (const slots::ShardInfo* const target = view.map->FindShard(move.to))
      move.slots -= target->slots;
  }
  std::erase_if(rest, [](const Move& move) { return move.slots.empty(); });
  RETURN_IF_ERROR(GuardStrandedKeys(control_, environment_, rest));
  return EvictionGuard(control_, environment_).CheckPlan(rest);
}

absl::Status PlanRunner::RunPlan(const Plan& plan, bool dry_run) {
  const int total = CountSlots(plan);
  environment_.report({.phase = Phase::kPlan, .slots_total = total, .plan = plan});
  if (plan.empty()) {
    environment_.Report(Phase::kDone, "nothing to move", true);
    return absl::OkStatus();
  }
  WarnOfStaleReplicas(plan);
  checked_beside_.reset();
  RETURN_IF_ERROR(CheckRest(plan));
  if (dry_run) {
    environment_.Report(Phase::kDone, StrCat("would ", DescribePlan(plan, "assign", "move")), true);
    return absl::OkStatus();
  }
  const uint64_t evicted_before = EvictionGuard(control_, environment_).CountEvictions(plan);
  ASSIGN_OR_RETURN(const int assigned, RunAssignments(plan));
  if (environment_.rehearses && total + CountDatabases(plan) > assigned)
    environment_.Report(Phase::kWould,
                        "move " + slots::DescribeOwned(total - assigned, CountDatabases(plan)));
  ProgressReport progress{.slots_done = assigned, .slots_total = total};
  // Databases go first. A primary that lost its last hash slot before its database arrived would
  // become a replica (cluster-allow-replica-migration).
  for (const Move& move : plan) {
    if (!move.database.has_value()) continue;
    absl::Status status = CheckRest(plan);
    if (status.ok()) status = RunDatabaseMove(move, &progress);
    if (!status.ok()) {
      return Prefixed(status, StrCat("after ", progress.databases_done, " of ",
                                     Counted(CountDatabases(plan), "database"), ": "));
    }
  }
  progress.phase = Phase::kMove;
  progress.text.clear();
  for (const Move& move : plan) {
    if (move.from.is_zero() || move.database.has_value()) continue;
    for (const Move& part : CutMove(move)) {
      absl::Status status = CheckRest(plan);
      if (status.ok()) status = RunMove(part, &progress);
      if (!status.ok()) {
        return Prefixed(status, StrCat("after ", progress.slots_done, " of ", total, " slots: "));
      }
      progress.slots_done += part.slots.count();
      environment_.report(progress);
    }
  }
  // The forecast knows neither the writes of clients nor moves of others that still run.
  const uint64_t evicted = EvictionGuard(control_, environment_).CountEvictions(plan);
  if (evicted > evicted_before) {
    environment_.Report(Phase::kRisk,
                        StrCat("warning: the targets have evicted ",
                               Counted(evicted - evicted_before, "key"), " during the move"));
  }
  progress.phase = Phase::kDone;
  progress.text = DescribePlan(plan, "assigned", "moved");
  progress.finished = true;
  environment_.report(progress);
  return absl::OkStatus();
}

absl::Status PlanRunner::RunDatabaseMove(const Move& move, ProgressReport* progress) {
  ASSIGN_OR_RETURN(const ClusterView view, control_.View());
  progress->phase = Phase::kDatabase;
  progress->text =
      StrCat("moving ", slots::Describe(*move.database), " from ",
             PrimaryAddress(*view.map, move.from), " to ", PrimaryAddress(*view.map, move.to));
  environment_.report(*progress);
  RETURN_IF_ERROR(RunMove(move, progress));
  ++progress->databases_done;
  return absl::OkStatus();
}

absl::Status PlanRunner::RunMove(const Move& move, ProgressReport* progress) {
  absl::StatusOr<std::string> id;
  for (Poll poll(environment_, kSettleTimeout, kRetryEvery); poll.Next();) {
    if (environment_.cancelled()) return absl::CancelledError(kCancelledCause);
    id = control_.StartMove(move.from, move.to, move.slots, kStepTimeout);
    // An election, or the restart of a primary.
    const bool passes = absl::IsUnavailable(id.status()) || absl::IsAborted(id.status());
    if (!passes || environment_.rehearses) break;
  }
  RETURN_IF_ERROR(id.status());
  const absl::StatusOr<ClusterView> view = control_.View();
  const slots::ShardInfo* const from = view.ok() ? view->map->FindShard(move.from) : nullptr;
  const slots::NodeId source = from == nullptr ? slots::NodeId() : from->primary;
  const ProgressReport before = *progress;
  RETURN_IF_ERROR(WaitForMove(*id, move, progress));
  // Reports lag behind, and a short move ends before its first one. The source has exact totals.
  if (const absl::StatusOr<MoveTotals> totals = control_.TotalsOf(*id, source); totals.ok()) {
    progress->keys = before.keys + totals->keys;
    progress->bytes = before.bytes + totals->bytes;
  }
  return absl::OkStatus();
}

absl::Status PlanRunner::WaitForMove(const std::string& id, const Move& move,
                                     ProgressReport* progress) {
  const ProgressReport before = *progress;
  for (;;) {
    if (environment_.cancelled()) {
      (void)control_.CancelMove(id, kStepTimeout);
      return absl::CancelledError(StrCat(kCancelledCause, "; the running move was cancelled"));
    }
    const absl::StatusOr<MoveState> state = control_.FindMove(id);
    if (state.ok() && state->stage == MoveStage::kCommitted) return absl::OkStatus();
    if (state.ok() && state->stage == MoveStage::kAborted) {
      return absl::AbortedError(StrCat("moving ", CargoOf(move), " was aborted: ",
                                       state->error.empty() ? "no reason given" : state->error,
                                       " (nothing is lost; run the command again)"));
    }
    if (absl::IsNotFound(state.status())) {  // Over and forgotten: the map knows how it ended.
      const absl::StatusOr<ClusterView> view = control_.View();
      if (view.ok() && Owns(*view->map, move.to, move.slots)) return absl::OkStatus();
      if (view.ok())
        return absl::AbortedError(StrCat("moving ", CargoOf(move), " did not complete"));
    }
    if (state.ok()) {
      progress->keys = std::max(progress->keys, before.keys + state->keys);
      progress->bytes = std::max(progress->bytes, before.bytes + state->bytes);
      environment_.report(*progress);
    }
    environment_.sleep(kPollEvery);
  }
}

}  // namespace slotmesh::admin

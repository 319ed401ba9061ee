#include "node/cluster/migration/staged_recovery.h"

#include <string>
#include <utility>
#include <vector>

#include "node/cluster/migration/move_outcome.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

std::string DescribePlan(const StagedPlan& plan) {
  return StrCat("slots ", plan.slots.ToString(), ", plan ", plan.plan.ToHex());
}

}  // namespace

void StagedRecovery::UpdateFence(const slots::SlotMap& map, const RunningImports& imports) {
  slots::SlotSet fenced;
  const slots::ShardInfo* shard = map.ShardOf(state_.self_id());
  if (shard != nullptr && shard->primary == state_.self_id()) fenced = staged_.complete_slots();
  fenced -= imports.slots;
  const slots::SlotSet raised = fenced - fenced_;
  const slots::SlotSet lifted = fenced_ - fenced;
  fenced_ = fenced;
  if (!raised.empty()) state_.SetFence(raised, Fence::kWritesAndReads);
  if (!lifted.empty()) state_.LiftFence(lifted);
}

void StagedRecovery::Resolve(const RunningImports& imports) {
  const bool ready = !engine_.loading.active && !engine_.replication.is_replica;
  if (staged_.empty() || !ready || !IsPrimaryProcess(state_.map(), state_.link())) return;
  std::vector<std::pair<slots::PlanId, Decision>> decided;
  for (const auto& [plan, move] : staged_.moves()) {
    const Decision decision =
        imports.plans.contains(plan) ? Decision::kAborted : FindDecision(plan, move);
    if (decision != Decision::kPending) decided.emplace_back(plan, decision);
  }
  for (const auto& [plan, decision] : decided) {
    const StagedMoves::Move& move = staged_.moves().at(plan);
    const StagedPlan staged{plan, move.slots, move.known_at};
    if (move.state.phase() == StagedPhase::kLeaving) {
      ResolveExport(staged);
    } else if (decision == Decision::kCommitted) {
      AdoptImport(staged, move);
    } else {
      DropImport(staged, /*runs_again=*/imports.plans.contains(plan));
    }
  }
  UpdateFence(state_.map(), imports);
}

// A picture that is older than the plan gives kPending. If the ledger has forgotten the plan, the
// ownership of the slots decides.
StagedRecovery::Decision StagedRecovery::FindDecision(const slots::PlanId& plan,
                                                      const StagedMoves::Move& move) const {
  const ClusterPicture& picture = state_.picture();
  if (picture.decided->FindMove(plan) != nullptr) return Decision::kPending;
  const slots::ShardInfo* own = state_.self_shard();
  const bool owns = own != nullptr && own->slots.ContainsAll(move.slots);
  if (const ledger::FinishedMove* finished = picture.decided->FindFinished(plan)) {
    return finished->committed && owns ? Decision::kCommitted : Decision::kAborted;
  }
  const slots::MapVersion& version = picture.map->version();
  const bool later =
      Includes(version, move.known_at) || picture.decided->HasJoined(move.known_at.log);
  if (!later) return Decision::kPending;
  return owns ? Decision::kCommitted : Decision::kAborted;
}

void StagedRecovery::AdoptImport(const StagedPlan& plan, const StagedMoves::Move& move) {
  const bool journaled = move.copies == engine_.journal.copies();
  if (move.complete()) JournalDeparture(engine_, plan.slots);
  if (staged_.Adopt(plan.plan).ok()) {
    if (!journaled) JournalArrival(engine_, plan.slots);
    JournalStagingEnd(engine_, plan, journaled ? StagedEnd::kAdopt : StagedEnd::kDrop);
    log_.Notice(StrCat("Took over what was staged before this node led: ", DescribePlan(plan)));
    return;
  }
  // This is a defect: the source commits only after the files and in-sync replicas have all data.
  state_.RefuseSlots(plan.slots);
  log_.Warning(
      StrCat("DATA MISSING: the ledger gave this node ", DescribePlan(plan),
             ", but their data had not all arrived when it took over; they are refused until they "
             "have another owner or this node is restarted"));
}

void StagedRecovery::DropImport(const StagedPlan& plan, bool runs_again) {
  staged_.Drop(plan.plan);
  // A DROP would also discard what the running import of the same plan has journaled.
  if (!runs_again) JournalStagingEnd(engine_, plan, StagedEnd::kDrop);
  log_.Notice(StrCat("Dropped what was staged before this node led: ", DescribePlan(plan)));
}

// Removes the keys of slots that moved away. The previous primary stopped before it could do so.
void StagedRecovery::ResolveExport(const StagedPlan& plan) {
  slots::SlotSet gone;
  plan.slots.ForEach([&](slots::Slot slot) {
    const slots::ShardInfo* owner = state_.map().Owner(slot);
    if (owner != nullptr && owner != state_.self_shard()) gone.Add(slot);
  });
  RemoveKeysOfSlots(engine_, gone);
  staged_.Drop(plan.plan);
  JournalStagingEnd(engine_, plan, StagedEnd::kDrop);
  if (gone.empty()) return;
  log_.Notice(StrCat("Removed the keys of slots ", gone.ToString(),
                     ", which left before this node led, plan ", plan.plan.ToHex()));
}

}  // namespace slotmesh::node

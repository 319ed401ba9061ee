// What moves stage, in the node's files and replicas, and what becomes of it when another process
// takes over (SAFETY 20).
#include <algorithm>
#include <utility>

#include "node/cluster/migration/manager_moves.h"
#include "node/command/flush.h"
#include "slots/strings.h"

namespace slotmesh::node {

// This process is the primary of its shard.
bool MigrationManager::Leads(const slots::SlotMap& map) const {
  const slots::ShardInfo* shard = map.ShardOf(parts_.state.self_id());
  return shard != nullptr && shard->primary == parts_.state.self_id() &&
         shard->primary_boot == parts_.state.link().boot();
}

// --- Of this process's own exports. ---

// Before the ledger may commit, for whoever comes after this process (SettleLeaving), with a copy
// that was begun meanwhile too.
void MigrationManager::SayLeaving(Export& moving) {
  const uint64_t copies = parts_.engine.journal.copies();
  if (!moving.fenced_ns || moving.said == copies) return;
  JournalLeaving(parts_.engine, moving.leaving);
  moving.said = copies;
}

void MigrationManager::RemoveKeys(const slots::SlotSet& slots) {
  JournalDeparture(parts_.engine, slots);
  ++parts_.engine.stats.keyspace_changes;
  FlushKeysOfSlots(parts_.engine, slots);
}

// --- Of this process's own imports. ---

// Whoever reads the journal, or began to copy this node, has all that is staged.
bool MigrationManager::IsSaid(const Import& import) const {
  const Journal& journal = parts_.engine.journal;
  return !journal.streams() || import.said == journal.copies();
}

// Files and replicas have to get on before more is staged.
bool MigrationManager::IsAheadOfCopies(Import& import) {
  if (parts_.is_kept == nullptr || !parts_.engine.journal.streams()) return false;
  const uint64_t offset = parts_.engine.journal.data_offset();
  if (offset - import.kept_mark <= parts_.staged_unkept_max) return false;
  if (!parts_.is_kept(import.kept_mark)) return true;
  import.kept_mark = offset;
  return false;
}

void MigrationManager::JournalStaged(Import& import, const std::vector<std::string>& pieces) {
  const Journal& journal = parts_.engine.journal;
  if (pieces.empty() || !journal.streams()) return;
  // The first piece is the stream's begin if nothing has been acknowledged before.
  if (!import.began) {
    JournalStagingBegin(parts_.engine, import.staged);
    import.said = journal.copies();
  }
  import.began = true;
  // Else a copy lacks the begin: all is said once it is there.
  if (!IsSaid(import)) return;
  for (const std::string& piece : pieces) JournalStagingData(parts_.engine, import.staged, piece);
}

// True when all is said.
bool MigrationManager::SayAgain(Import& import, absl::FunctionRef<bool()> out_of_time) {
  const uint64_t copies = parts_.engine.journal.copies();
  if (import.walk == nullptr || import.walk_copies != copies) {
    import.walk =
        std::make_unique<StagingWalk>(import.staged, import.staging->keyspace(), parts_.part_sizes);
    import.walk_copies = copies;
  }
  if (!import.walk->Step(parts_.engine, out_of_time)) return false;
  import.walk.reset();
  import.said = copies;
  import.stored_offset.reset();
  return true;
}

// True if there is more to do at once.
bool MigrationManager::StepStoring(Import& import, absl::FunctionRef<bool()> out_of_time) {
  if (!IsSaid(import) && !SayAgain(import, out_of_time)) return true;
  if (!import.stored_offset) import.stored_offset = parts_.engine.journal.data_offset();
  if (parts_.is_kept != nullptr && !parts_.is_kept(*import.stored_offset)) return false;
  MigrationTarget::Output out;
  import.machine.OnStored(&out);
  Perform(import, out);
  return false;
}

void MigrationManager::Adopt(Import& import) {
  const slots::SlotSet& slots = import.staged.slots;
  uint64_t leftover = 0;
  const Keyspace& keyspace = parts_.engine.keyspace;
  for (int i = 0; i < keyspace.database_count(); ++i) {
    slots.ForEach([&](slots::Slot slot) { leftover += keyspace.database(i).slot_size(slot); });
  }
  if (leftover > 0) {
    parts_.log.Warning(StrCat("Slots ", slots.ToString(), " have come to this node: the ", leftover,
                              " keys that it still had of them from before are replaced"));
  }
  JournalDeparture(parts_.engine, slots);  // What is left over from an earlier owner's time.
  import.staging->AdoptInto(parts_.engine.keyspace);
  // Save points count keys that were written.
  parts_.engine.stats.keyspace_changes += std::max<uint64_t>(import.staging->entries(), 1);
  if (IsSaid(import)) {
    JournalStagingEnd(parts_.engine, import.staged, StagedEnd::kAdopt);
  } else {
    JournalArrival(parts_.engine, slots);
    // Some readers may have it staged as well.
    JournalStagingEnd(parts_.engine, import.staged, StagedEnd::kDrop);
  }
}

// --- Of what other processes staged. ---

void MigrationManager::Look() {
  HoldStaged(parts_.state.map());
  if (active()) Schedule();
}

// Who asks a new primary for what may be its own waits until it knows. So it is with a restarted
// one that the ledger holds for the process before: it does not write yet, but it is read.
void MigrationManager::HoldStaged(const slots::SlotMap& map) {
  slots::SlotSet held;
  const slots::ShardInfo* shard = map.ShardOf(parts_.state.self_id());
  if (shard != nullptr && shard->primary == parts_.state.self_id()) {
    held = parts_.staged.complete_slots();
  }
  for (const auto& [plan, import] : imports_) held -= import->staged.slots;
  const slots::SlotSet more = held - held_;
  const slots::SlotSet less = held_ - held;
  held_ = std::move(held);
  if (!more.empty()) parts_.state.SetFence(more, Fence::kWritesAndReads);
  if (!less.empty()) parts_.state.LiftFence(less);
}

// The ledger's word, as far as it can be told from the picture here: one from before the plan says
// nothing of it.
MigrationManager::Outcome MigrationManager::FindOutcomeOf(const slots::PlanId& plan,
                                                          const StagedMoves::Move& move) const {
  const ClusterPicture& picture = parts_.state.picture();
  if (picture.decided->FindMove(plan) != nullptr) return Outcome::kRunning;
  const slots::ShardInfo* own = parts_.state.self_shard();
  const bool owns = own != nullptr && own->slots.ContainsAll(move.slots);
  if (const ledger::FinishedMove* finished = picture.decided->FindFinished(plan)) {
    return finished->committed && owns ? Outcome::kCommitted : Outcome::kAborted;
  }
  const slots::MapVersion& version = picture.map->version();
  const bool later = version == move.known_at || IsNewer(version, move.known_at) ||
                     picture.decided->HasJoined(move.known_at.log);
  if (!later) return Outcome::kRunning;
  return owns ? Outcome::kCommitted : Outcome::kAborted;
}

void MigrationManager::SettleStaged() {
  const bool ready =
      !parts_.engine.loading.active && !parts_.engine.replication.is_replica && !data_missing_;
  if (parts_.staged.empty() || !ready || !Leads(parts_.state.map())) return;
  std::vector<std::pair<slots::PlanId, Outcome>> decided;
  for (const auto& [plan, move] : parts_.staged.moves()) {
    const Outcome outcome = imports_.contains(plan) ? Outcome::kAborted : FindOutcomeOf(plan, move);
    if (outcome != Outcome::kRunning) decided.emplace_back(plan, outcome);
  }
  for (const auto& [plan, outcome] : decided) {
    Settle(plan, parts_.staged.moves().at(plan), outcome);
  }
  HoldStaged(parts_.state.map());
}

void MigrationManager::Settle(const slots::PlanId& plan, const StagedMoves::Move& move,
                              Outcome outcome) {
  const StagedPlan staged{plan, move.slots, move.known_at};
  if (move.leaving) return SettleLeaving(staged);
  const std::string what = StrCat("slots ", staged.slots.ToString(), ", plan ", plan.ToHex());
  if (outcome == Outcome::kAborted) {
    parts_.staged.Drop(plan);
    // An import of this process has said it anew.
    if (!imports_.contains(plan)) JournalStagingEnd(parts_.engine, staged, StagedEnd::kDrop);
    return parts_.log.Notice(StrCat("Dropped what was staged before this node led: ", what));
  }
  const bool said = move.copies == parts_.engine.journal.copies();
  if (move.complete) JournalDeparture(parts_.engine, staged.slots);
  if (parts_.staged.Adopt(plan).ok()) {
    if (!said) JournalArrival(parts_.engine, staged.slots);
    JournalStagingEnd(parts_.engine, staged, said ? StagedEnd::kAdopt : StagedEnd::kDrop);
    return parts_.log.Notice(StrCat("Took over what was staged before this node led: ", what));
  }
  // The source commits only what was complete in the files and the replicas in sync.
  parts_.state.RefuseSlots(staged.slots);
  parts_.log.Warning(
      StrCat("DATA MISSING: the ledger gave this node ", what,
             ", but their data had not all arrived when it took over; they are refused until they "
             "have another owner or this node is restarted"));
}

// The process before this one did not live to remove what had moved away.
void MigrationManager::SettleLeaving(const StagedPlan& plan) {
  slots::SlotSet gone;
  plan.slots.ForEach([&](slots::Slot slot) {
    const slots::ShardInfo* owner = parts_.state.map().Owner(slot);
    if (owner != nullptr && owner != parts_.state.self_shard()) gone.Add(slot);
  });
  RemoveKeys(gone);
  parts_.staged.Drop(plan.plan);
  JournalStagingEnd(parts_.engine, plan, StagedEnd::kDrop);
  if (gone.empty()) return;
  parts_.log.Notice(StrCat("Removed the keys of slots ", gone.ToString(),
                           ", which left before this node led, plan ", plan.plan.ToHex()));
}

}  // namespace slotmesh::node

// Journals the slot moves of this process for its files and replicas, and settles the moves that an
// earlier primary left in the journal (SAFETY 20). staged_phase.h lists the phases.
#include <algorithm>
#include <utility>

#include "node/cluster/migration/manager_moves.h"
#include "slots/strings.h"

namespace slotmesh::node {

// True if `map` names this process, not only this node, as the primary of its shard.
bool MigrationManager::Leads(const slots::SlotMap& map) const {
  const slots::ShardInfo* shard = map.ShardOf(parts_.state.self_id());
  return shard != nullptr && shard->primary == parts_.state.self_id() &&
         shard->primary_boot == parts_.state.link().boot();
}

// --- Exports of this process. ---

// Journals LEAVE when the fence is raised, and once more for each later copy. The fence precedes
// the commit, so a successor learns which keys it may have to remove (SettleLeaving).
void MigrationManager::JournalLeaveOnce(Export& moving) {
  if (!moving.fenced_ns) return;
  const uint64_t copies = parts_.engine.journal.copies();
  const bool due = moving.state.Apply(StagedEvent::kFence) ||
                   (moving.copies != copies && moving.state.Apply(StagedEvent::kNewCopy));
  if (!due) return;
  JournalLeaving(parts_.engine, moving.leaving);
  moving.copies = copies;
}

// --- Imports of this process. ---

// True if every reader of the journal, the newest copy included, gets all that is staged so far.
bool MigrationManager::IsJournaled(const Import& import) const {
  const Journal& journal = parts_.engine.journal;
  if (!journal.streams()) return true;
  return import.state.phase() == StagedPhase::kJournaled && import.copies == journal.copies();
}

// True if staging must pause until the files and the in-sync replicas catch up.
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
  if (pieces.empty()) return;
  if (!journal.streams()) import.skipped_pieces = true;
  // A reader that attaches now cannot use the rest of the stream. Rejournal writes all of it.
  if (import.skipped_pieces) return;
  if (import.state.Apply(StagedEvent::kPiece)) {
    JournalStagingBegin(parts_.engine, import.staged);
    import.copies = journal.copies();
  }
  // If a copy lacks the BEGIN, Rejournal writes everything after the final record is staged.
  if (!IsJournaled(import)) return;
  for (const std::string& piece : pieces) JournalStagingData(parts_.engine, import.staged, piece);
}

// Journals the whole staging area in slices. Restarts if another copy begins. True when done.
bool MigrationManager::Rejournal(Import& import, absl::FunctionRef<bool()> out_of_time) {
  const uint64_t copies = parts_.engine.journal.copies();
  if (import.walk == nullptr || import.copies != copies) {
    import.state.Apply(StagedEvent::kNewCopy);
    import.walk =
        std::make_unique<StagingWalk>(import.staged, import.staging->keyspace(), parts_.part_sizes);
    import.copies = copies;
  }
  if (!import.walk->Step(parts_.engine, out_of_time)) return false;
  import.walk.reset();
  import.state.Apply(StagedEvent::kWalkDone);
  import.stored_offset.reset();
  return true;
}

// Reports the import as complete once the files and the in-sync replicas have all of it. Returns
// true if it needs another slice at once.
bool MigrationManager::StepStoring(Import& import, absl::FunctionRef<bool()> out_of_time) {
  if (!IsJournaled(import) && !Rejournal(import, out_of_time)) return true;
  if (!import.stored_offset) import.stored_offset = parts_.engine.journal.data_offset();
  if (parts_.is_kept != nullptr && !parts_.is_kept(*import.stored_offset)) return false;
  MigrationTarget::Output out;
  import.machine.OnStored(&out);
  Perform(import, out);
  return false;
}

// Makes the staged keys live. `journaled`: every reader of the journal has staged them too.
void MigrationManager::Adopt(Import& import, bool journaled) {
  const slots::SlotSet& slots = import.staged.slots;
  uint64_t leftover = 0;
  const Keyspace& keyspace = parts_.engine.keyspace;
  for (const int i : keyspace.indexes()) {
    slots.ForEach([&](slots::Slot slot) { leftover += keyspace.database(i).slot_size(slot); });
  }
  if (leftover > 0) {
    parts_.log.Warning(StrCat("Slots ", slots.ToString(), " have come to this node: the ", leftover,
                              " keys that it still had of them from before are replaced"));
  }
  JournalDeparture(parts_.engine, slots);  // Readers remove the leftover keys too.
  import.staging->AdoptInto(parts_.engine.keyspace);
  // The adopted keys count as changes for the save points.
  parts_.engine.stats.keyspace_changes += std::max<uint64_t>(import.staging->entries(), 1);
  if (journaled) {
    JournalStagingEnd(parts_.engine, import.staged, StagedEnd::kAdopt);
  } else {
    JournalArrival(parts_.engine, slots);
    // Readers that got the BEGIN must discard their staging area.
    JournalStagingEnd(parts_.engine, import.staged, StagedEnd::kDrop);
  }
}

// --- Moves that an earlier primary journaled. ---

void MigrationManager::Look() {
  HoldStaged(parts_.state.map());
  if (active()) Schedule();
}

// Fences the slots of complete moves until this primary knows whether it owns them. This includes a
// restarted primary whose previous boot is still in the map. It accepts no writes yet, but it
// serves reads.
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

// The ledger's decision as the current picture shows it. A picture that is older than the plan
// gives kRunning. If the ledger has forgotten the plan, the ownership of the slots decides.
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

// Settles every decided move, once this process is a primary that has loaded its data.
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
  if (move.state.phase() == StagedPhase::kLeaving) return SettleLeaving(staged);
  const std::string what = StrCat("slots ", staged.slots.ToString(), ", plan ", plan.ToHex());
  if (outcome == Outcome::kAborted) {
    parts_.staged.Drop(plan);
    // A DROP would also discard what a running import of the same plan has journaled.
    if (!imports_.contains(plan)) JournalStagingEnd(parts_.engine, staged, StagedEnd::kDrop);
    return parts_.log.Notice(StrCat("Dropped what was staged before this node led: ", what));
  }
  const bool journaled = move.copies == parts_.engine.journal.copies();
  if (move.complete()) JournalDeparture(parts_.engine, staged.slots);
  if (parts_.staged.Adopt(plan).ok()) {
    if (!journaled) JournalArrival(parts_.engine, staged.slots);
    JournalStagingEnd(parts_.engine, staged, journaled ? StagedEnd::kAdopt : StagedEnd::kDrop);
    return parts_.log.Notice(StrCat("Took over what was staged before this node led: ", what));
  }
  // This is a defect: the source commits only after the files and in-sync replicas have all data.
  parts_.state.RefuseSlots(staged.slots);
  parts_.log.Warning(
      StrCat("DATA MISSING: the ledger gave this node ", what,
             ", but their data had not all arrived when it took over; they are refused until they "
             "have another owner or this node is restarted"));
}

// Removes the keys of slots that moved away. The previous primary stopped before it could do so.
void MigrationManager::SettleLeaving(const StagedPlan& plan) {
  slots::SlotSet gone;
  plan.slots.ForEach([&](slots::Slot slot) {
    const slots::ShardInfo* owner = parts_.state.map().Owner(slot);
    if (owner != nullptr && owner != parts_.state.self_shard()) gone.Add(slot);
  });
  RemoveKeysOfSlots(parts_.engine, gone);
  parts_.staged.Drop(plan.plan);
  JournalStagingEnd(parts_.engine, plan, StagedEnd::kDrop);
  if (gone.empty()) return;
  parts_.log.Notice(StrCat("Removed the keys of slots ", gone.ToString(),
                           ", which left before this node led, plan ", plan.plan.ToHex()));
}

}  // namespace slotmesh::node

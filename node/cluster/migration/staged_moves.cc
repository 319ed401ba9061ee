#include "node/cluster/migration/staged_moves.h"

#include <utility>

#include "absl/status/statusor.h"
#include "node/cluster/migration/slot_journal.h"
#include "node/persist/whole_databases.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr char kDataAfterEnd[] = "it goes on behind its end";

// Stages the records that `bytes` completes. Returns true if the stream ends with them.
absl::StatusOr<bool> StageRecords(StagedMoves::Move& move, std::string_view bytes) {
  move.reader.Feed(bytes);
  Record record;
  while (true) {
    absl::StatusOr<bool> read = move.reader.Next(&record);
    if (!read.ok() || !*read) return read;
    if (record.kind == RecordKind::kFinal) {
      if (move.reader.unread() > 0) return absl::InvalidArgumentError(kDataAfterEnd);
      return true;
    }
    const absl::Status applied = move.staging->Apply(record);
    if (!applied.ok()) return applied;
  }
}

// A server alone may lack the database numbers under which whole databases are staged.
absl::Status CheckDatabases(const Keyspace& staged, const Keyspace& live) {
  absl::Status status;
  for (const int index : staged.indexes()) {
    if (staged.database(index).size() == 0) continue;
    status.Update(CheckDatabase(live, static_cast<uint64_t>(index)));
  }
  return status;
}

}  // namespace

slots::SlotSet StagedMoves::complete_slots() const {
  slots::SlotSet slots;
  for (const auto& [plan, move] : moves_) {
    if (move.complete()) slots |= move.slots;
  }
  return slots;
}

StagedMoves::Move& StagedMoves::Replace(const slots::PlanId& plan, StagedEvent event,
                                        const slots::MapVersion& known_at, slots::SlotSet slots) {
  Move& move = moves_[plan];
  move.state.Apply(event);
  move = Move{.state = move.state,
              .known_at = known_at,
              .slots = std::move(slots),
              .copies = live_.journal.copies()};
  return move;
}

void StagedMoves::Begin(const slots::PlanId& plan, const slots::MapVersion& known_at,
                        slots::SlotSet slots) {
  Move& move = Replace(plan, StagedEvent::kBegin, known_at, std::move(slots));
  move.staging = std::make_unique<Staging>(live_, move.slots, reclaimer_);
  Announce(plan, move, SlotMoveEvent::Step::kStarted);
}

void StagedMoves::Announce(const slots::PlanId& plan, Move& move, SlotMoveEvent::Step step) {
  const bool starts = step == SlotMoveEvent::Step::kStarted;
  if (!std::exchange(move.announced, starts) && !starts) return;
  Tell(live_, &ServerObserver::OnSlotMove,
       SlotMoveEvent{.step = step, .exporting = false, .slots = move.slots, .plan = plan.ToHex()});
}

void StagedMoves::Remove(const slots::PlanId& plan, StagedEvent event) {
  const auto found = moves_.find(plan);
  if (found == moves_.end() || !found->second.state.Apply(event)) return;
  Announce(plan, found->second, SlotMoveEvent::Step::kFailed);
  moves_.erase(found);
}

void StagedMoves::Drop(const slots::PlanId& plan) { Remove(plan, StagedEvent::kDrop); }

void StagedMoves::Clear() {
  while (!moves_.empty()) Drop(moves_.begin()->first);
}

void StagedMoves::Leave(const slots::PlanId& plan, const slots::MapVersion& known_at,
                        slots::SlotSet slots) {
  Replace(plan, StagedEvent::kLeave, known_at, std::move(slots));
}

void StagedMoves::Add(const slots::PlanId& plan, std::string_view bytes) {
  const auto found = moves_.find(plan);
  if (found == moves_.end() || !found->second.state.Apply(StagedEvent::kData)) return;
  Move& move = found->second;
  const auto discard = [&](std::string_view why) {
    log_.Warning(StrCat("What was journalled of slot move ", plan.ToHex(), " is of no use: ", why));
    move.staging.reset();
  };
  if (move.state.phase() == StagedPhase::kBroken) return discard(kDataAfterEnd);
  const absl::StatusOr<bool> ended = StageRecords(move, bytes);
  if (!ended.ok()) {
    move.state.Apply(StagedEvent::kBadData);
    return discard(ToStd(ended.status().message()));
  }
  if (*ended) move.state.Apply(StagedEvent::kFinal);
}

absl::Status StagedMoves::Adopt(const slots::PlanId& plan) {
  const auto found = moves_.find(plan);
  const bool complete = found != moves_.end() && found->second.complete();
  if (complete && live_.keyspace.cluster()) {
    found->second.staging->AdoptInto(live_.keyspace);
  } else if (complete) {
    absl::Status fits = CheckDatabases(found->second.staging->keyspace(), live_.keyspace);
    if (!fits.ok()) {
      Drop(plan);
      return fits;
    }
    found->second.staging->AdoptEach(live_.keyspace, [this](int database, const Entry& entry) {
      JournalKey(live_, database, kNoSlot, entry);
    });
  }
  if (complete) Announce(plan, found->second, SlotMoveEvent::Step::kCompleted);
  Remove(plan, StagedEvent::kAdopt);
  if (complete) return absl::OkStatus();
  return absl::FailedPreconditionError(
      StrCat("ERR the data of slot move ", plan.ToHex(), " is not all here"));
}

void StagedMoves::Keep(const slots::PlanId& plan, const slots::MapVersion& known_at,
                       const slots::SlotSet& slots, std::unique_ptr<Staging> staging) {
  Replace(plan, StagedEvent::kKeep, known_at, slots).staging = std::move(staging);
}

}  // namespace slotmesh::node

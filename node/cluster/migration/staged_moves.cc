#include "node/cluster/migration/staged_moves.h"

#include <utility>

#include "node/cluster/migration/slot_journal.h"
#include "slots/strings.h"

namespace slotmesh::node {

slots::SlotSet StagedMoves::complete_slots() const {
  slots::SlotSet slots;
  for (const auto& [plan, move] : moves_) {
    if (move.complete) slots |= move.slots;
  }
  return slots;
}

void StagedMoves::Begin(const slots::PlanId& plan, const slots::MapVersion& known_at,
                        slots::SlotSet slots) {
  Move& move = moves_[plan];
  move = Move{.known_at = known_at, .slots = std::move(slots)};
  move.copies = live_.journal.copies();
  move.staging = std::make_unique<Staging>(live_, move.slots, reclaimer_);
  Announce(plan, move, SlotMoveEvent::Step::kStarted);
}

void StagedMoves::Announce(const slots::PlanId& plan, Move& move, SlotMoveEvent::Step step) {
  const bool starts = step == SlotMoveEvent::Step::kStarted;
  if (!std::exchange(move.announced, starts) && !starts) return;
  Tell(live_, &ServerObserver::OnSlotMove,
       SlotMoveEvent{.step = step, .exporting = false, .slots = move.slots, .plan = plan.ToHex()});
}

void StagedMoves::Drop(const slots::PlanId& plan) {
  const auto found = moves_.find(plan);
  if (found == moves_.end()) return;
  Announce(plan, found->second, SlotMoveEvent::Step::kFailed);
  moves_.erase(found);
}

void StagedMoves::Clear() {
  while (!moves_.empty()) Drop(moves_.begin()->first);
}

void StagedMoves::Leave(const slots::PlanId& plan, const slots::MapVersion& known_at,
                        slots::SlotSet slots) {
  moves_[plan] = Move{.known_at = known_at, .slots = std::move(slots), .leaving = true};
}

void StagedMoves::Add(const slots::PlanId& plan, std::string_view bytes) {
  const auto found = moves_.find(plan);
  if (found == moves_.end() || found->second.broken || found->second.leaving) return;
  Move& move = found->second;
  const auto stop = [&](std::string_view why) {
    log_.Warning(StrCat("What was journalled of slot move ", plan.ToHex(), " is of no use: ", why));
    move.staging.reset();
    move.complete = false;
    move.broken = true;
  };
  if (move.complete) return stop("it goes on behind its end");
  move.reader.Feed(bytes);
  Record record;
  while (true) {
    const absl::StatusOr<bool> read = move.reader.Next(&record);
    if (!read.ok()) return stop(ToStd(read.status().message()));
    if (!*read) return;
    if (record.kind == RecordKind::kFinal) {
      move.complete = true;
      if (move.reader.unread() > 0) stop("it goes on behind its end");
      return;
    }
    const absl::Status applied = move.staging->Apply(record);
    if (!applied.ok()) return stop(ToStd(applied.message()));
  }
}

absl::Status StagedMoves::Adopt(const slots::PlanId& plan) {
  const auto found = moves_.find(plan);
  const bool complete = found != moves_.end() && found->second.complete;
  if (complete && live_.keyspace.cluster()) {
    found->second.staging->AdoptInto(live_.keyspace);
  } else if (complete) {
    found->second.staging->AdoptEach(live_.keyspace, [this](int database, const Entry& entry) {
      JournalKey(live_, database, kNoSlot, entry);
    });
  }
  if (complete) Announce(plan, found->second, SlotMoveEvent::Step::kCompleted);
  Drop(plan);
  if (complete) return absl::OkStatus();
  return absl::FailedPreconditionError(
      StrCat("ERR the data of slot move ", plan.ToHex(), " is not all here"));
}

void StagedMoves::Keep(const slots::PlanId& plan, const slots::MapVersion& known_at,
                       const slots::SlotSet& slots, std::unique_ptr<Staging> staging) {
  moves_[plan] = Move{.known_at = known_at, .slots = slots, .staging = std::move(staging)};
  moves_[plan].complete = true;
  moves_[plan].copies = live_.journal.copies();
}

}  // namespace slotmesh::node

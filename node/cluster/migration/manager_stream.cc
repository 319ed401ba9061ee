// The streams of moves: frames in and out, entries of the walk, effects of the journal.
#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "node/cluster/migration/manager_moves.h"
#include "node/command/memory_limit.h"
#include "node/command/server_observer.h"
#include "node/keyspace/entry_codec.h"
#include "node/stats/time_units.h"
#include "slots/key_spec.h"
#include "slots/strings.h"

namespace slotmesh::node {
namespace {

// Evicts as a client's write would. True if the node is over maxmemory all the same.
bool IsFull(Engine& engine) {
  return engine.memory_limit != nullptr &&
         engine.memory_limit->Enforce() == MemoryLimit::State::kFull;
}

bool HasModuleWriters(const Engine& engine, const slots::SlotSet& slots) {
  return engine.observer != nullptr && engine.observer->HasWritersIn(slots);
}

// The slots in which `effect` changed keys. REQUIRES: command.changes_all_keys().
slots::SlotSet SlotsChangedBy(const Keyspace& keyspace, const Command& command,
                              const Effect& effect) {
  if (!keyspace.IsWhole(effect.database)) return slots::SlotSet::All();
  slots::SlotSet changed;
  changed.Add(static_cast<slots::Slot>(effect.database));
  for (size_t word = 1; word < effect.argv.size(); ++word) {
    const std::optional<int> named =
        command.spec().databases.NamedBy(effect.argv, word, slots::kAllSlotCount);
    if (named.has_value()) changed.Add(static_cast<slots::Slot>(*named));
  }
  return changed;
}

}  // namespace

// --- Performing ---

void MigrationManager::RaiseFence(Export& moving, Fence fence) {
  parts_.state.SetFence(moving.machine.plan().slots, fence);
  const int64_t now_ns = parts_.engine.clock.MonotonicNanos();
  if (!moving.fenced_ns) moving.fenced_ns = now_ns;
  if (fence == Fence::kWritesAndReads) moving.complete_ns = now_ns;
  JournalLeaveOnce(moving);
}

void MigrationManager::FindModuleWriters(Export& moving) const {
  moving.machine.set_module_writers(HasModuleWriters(parts_.engine, moving.machine.plan().slots));
}

void MigrationManager::SlowWriters(Export& moving) {
  if (moving.machine.holds_module_writers() && !std::exchange(moving.holds_modules, true)) {
    parts_.state.HoldModuleWrites(moving.machine.plan().slots, true);
  }
  if (moving.slows_writers || !moving.machine.slows_writers(Now())) return;
  moving.slows_writers = true;
  parts_.state.SlowWrites(moving.machine.plan().slots, true);
}

// Not in the midst of an entry or a frame: who may write again does so within the call.
void MigrationManager::FreeWriters() {
  slots::SlotSet free;
  for (const auto& [plan, moving] : exports_) {
    if (!moving->slows_writers || moving->machine.slows_writers(Now())) continue;
    moving->slows_writers = false;
    free |= moving->machine.plan().slots;
  }
  if (!free.empty()) parts_.state.SlowWrites(free, false);
  for (const auto& [plan, moving] : exports_) {
    if (!moving->holds_modules || moving->machine.holds_module_writers() || moving->slows_writers)
      continue;
    moving->holds_modules = false;
    parts_.state.HoldModuleWrites(moving->machine.plan().slots, false);
  }
}

void MigrationManager::Perform(Export& moving, MigrationSource::Output& out) {
  if (out.fence) RaiseFence(moving, *out.fence);
  bool lost = false;
  for (std::string& frame : out.frames) lost |= !outbox_.Send(moving.target, std::move(frame));
  if (out.begin_copy) moving.wants_walk = true;
  // Not at once: this may be within a call of the walk.
  if (out.end_copy) moving.copy_ended = true;
  if (out.begin_copy || out.end_copy) Schedule();
  if (out.proposal) Propose(moving.machine.plan().plan, *std::move(out.proposal));
  SlowWriters(moving);
  if (!lost) return;
  MigrationSource::Output next;
  moving.machine.OnLinkLost(Now(), &next);
  Perform(moving, next);
}

void MigrationManager::Perform(Import& moving, MigrationTarget::Output& out) {
  JournalStaged(moving, out.staged);
  bool lost = false;
  for (std::string& frame : out.frames) lost |= !outbox_.Send(moving.source, std::move(frame));
  if (out.drop_staging) moving.staging.reset();
  if (!moving.expected && moving.machine.phase() == MigrationTarget::Phase::kComplete) {
    moving.expected = true;
    parts_.state.ExpectSlots(moving.machine.plan().slots);
  }
  if (out.proposal) Propose(moving.machine.plan().plan, *std::move(out.proposal));
  if (!lost) return;
  MigrationTarget::Output next;
  moving.machine.OnLinkLost(Now(), &next);
  Perform(moving, next);
}

void MigrationManager::Propose(const slots::PlanId& plan, ledger::Change change) {
  link().Propose(std::move(change), [this, alive = alive_, plan](const absl::Status& status) {
    if (*alive) OnAnswer(plan, status);
  });
}

void MigrationManager::OnAnswer(const slots::PlanId& plan, const absl::Status& status) {
  // If it is decided, that ends the move.
  parts_.state.Refresh();
  if (const auto at = exports_.find(plan); at != exports_.end()) {
    MigrationSource::Output out;
    at->second->machine.OnAnswer(Now(), status, &out);
    Perform(*at->second, out);
  } else if (const auto import = imports_.find(plan); import != imports_.end()) {
    import->second->machine.OnAnswer(Now());
  }
}

// --- Frames ---

void MigrationManager::OnBulkFrame(const slots::NodeId& from, slots::BootId boot,
                                   std::string_view payload) {
  const absl::StatusOr<MigrationFrame> frame = DecodeFrame(payload);
  if (!frame.ok()) {
    parts_.log.Warning(StrCat("From ", from.ToHex(), ": ", frame.status().message()));
    return;
  }
  if (frame->kind == FrameKind::kGive || frame->kind == FrameKind::kGiven) {
    parts_.dispatcher.BeginTurn();
    return handover_.OnFrame(from, *frame);
  }
  if (!exports_.contains(frame->plan) && !imports_.contains(frame->plan)) parts_.state.Refresh();
  if (const auto at = exports_.find(frame->plan); at != exports_.end()) {
    Export& moving = *at->second;
    if (moving.target != from || moving.machine.plan().target.boot != boot) return;
    MigrationSource::Output out;
    FindModuleWriters(moving);
    moving.machine.OnFrame(Now(), *frame, &out);
    Perform(moving, out);
    Schedule();
  } else if (const auto import = imports_.find(frame->plan); import != imports_.end()) {
    Import& moving = *import->second;
    if (moving.source != from || moving.machine.plan().source.boot != boot) return;
    MigrationTarget::Output out;
    moving.machine.OnFrame(Now(), *frame, &out);
    Perform(moving, out);
    if (moving.machine.has_work()) Schedule();
  }
}

void MigrationManager::OnPeerLost(const slots::NodeId& peer) {
  outbox_.OnLost(peer);
  for (const auto& [plan, moving] : exports_) {
    if (moving->target != peer) continue;
    MigrationSource::Output out;
    moving->machine.OnLinkLost(Now(), &out);
    Perform(*moving, out);
  }
  for (const auto& [plan, moving] : imports_) {
    if (moving->source != peer) continue;
    MigrationTarget::Output out;
    moving->machine.OnLinkLost(Now(), &out);
    Perform(*moving, out);
  }
}

void MigrationManager::OnPeerWritable(const slots::NodeId& peer) {
  if (!outbox_.OnWritable(peer)) OnPeerLost(peer);
}

// --- Walk and journal ---

void MigrationManager::TakeEntry(Export& moving, const SnapshotItem& item) {
  const Entry& entry = item.entry;
  if (moving.parts.Takes(entry)) {
    // Nobody could wait for it; at the target it takes its time all the same.
    EntryParts parts(parts_.part_sizes);
    while (!TakePart(moving, parts, item)) continue;
    return;
  }
  MigrationSource::Output out;
  const std::string payload = DumpEntry(entry, /*compress=*/false, item.database);
  moving.machine.AddEntry(RecordOf(item.database, entry, payload), Now(), &out);
  Perform(moving, out);
}

// True if it is the last.
bool MigrationManager::TakePart(Export& moving, EntryParts& parts, const SnapshotItem& item) {
  MigrationSource::Output out;
  std::string records;
  const bool last = parts.Append(item.database, item.entry, &records);
  moving.machine.AddPart(records, last, Now(), &out);
  Perform(moving, out);
  return last;
}

void MigrationManager::TakeEncoded(Export& moving, const EncodedPiece& piece) {
  MigrationSource::Output out;
  moving.machine.AddEncoded(piece.bytes, piece.keys, Now(), &out);
  Perform(moving, out);
}

void MigrationManager::OnUnit(const JournalUnit& unit) {
  const Keyspace& keyspace = parts_.engine.keyspace;
  for (const Effect& effect : unit.effects) {
    if (effect.origin == Origin::kMigration) continue;  // A move journaled it.
    if (effect.slot == kEmptyFlush) {
      NoteEmptyFlush(effect.database);
    } else if (effect.slot != kNoSlot) {
      const auto slot = static_cast<slots::Slot>(keyspace.IsWhole(effect.database) ? effect.database
                                                                                   : effect.slot);
      if (leaving_.Contains(slot)) TakeEffect(effect, slot);
    } else if (effect.changes_data()) {
      const Command* command = parts_.engine.registry.ResolveOriginal(effect.argv);
      if (command != nullptr && command->changes_all_keys()) {
        GiveUpMoves(SlotsChangedBy(keyspace, *command, effect),
                    StrCat(command->full_name(), " came between"));
      } else if (command != nullptr && Has(command->flags(), Flag::kModule) &&
                 keyspace.IsWhole(effect.database)) {
        // A module's command may change keys that it does not name.
        TakeEffect(effect, static_cast<slots::Slot>(effect.database));
      }
    }
  }
}

void MigrationManager::TakeEffect(const Effect& effect, slots::Slot slot) {
  for (const auto& [plan, moving] : exports_) {
    if (!moving->machine.plan().slots.Contains(slot)) continue;
    if (!moving->feeding) return;
    if (moving->walk != nullptr && !moving->copy_ended) PrepareWalkFor(*moving, effect);
    MigrationSource::Output out;
    moving->machine.AddEffect(effect.database, effect.argv, parts_.engine.now_ms, Now(), &out);
    Perform(*moving, out);
    return Schedule();
  }
}

// What a command changes has been handed out already; what it only reads (COPY's source) must be at
// the target before the command is. No key from before a FLUSHDB may follow that command.
void MigrationManager::PrepareWalkFor(Export& moving, const Effect& effect) {
  const Command* command = parts_.engine.registry.ResolveOriginal(effect.argv);
  if (command == nullptr || command->single_key() != 0) return;
  if (FlushesSelectedDatabase(*command)) moving.flushed.insert(effect.database);
  slots::KeyRefs keys;
  if (slots::FindKeys(command->spec().keys, command->spec().get_keys, slots::KeyDetail::kPositions,
                      effect.argv, &keys) != slots::KeyStatus::kOk) {
    return;
  }
  for (const slots::KeyRef& key : keys) {
    moving.walk->SaveNow(effect.database, HashKey(parts_.engine.keyspace, effect.argv[key.word]));
  }
}

// A client flushes a database of the cluster on each primary in turn. If this node was first, the
// keys of a move could escape the flush by arriving before the source's turn (SAFETY 21).
void MigrationManager::NoteEmptyFlush(int database) {
  for (const auto& [plan, moving] : imports_) {
    moving->flushed.insert(database);
    GiveUpIfFlushed(*moving);
  }
}

void MigrationManager::GiveUpIfFlushed(Import& moving) {
  if (moving.staging == nullptr) return;
  const Keyspace& staged = moving.staging->keyspace();
  const auto has_keys = [&](int database) { return staged.database(database).size() > 0; };
  if (std::none_of(moving.flushed.begin(), moving.flushed.end(), has_keys)) return;
  MigrationTarget::Output out;
  moving.machine.GiveUp(Now(), "flushdb came between", &out);
  Perform(moving, out);
}

void MigrationManager::GiveUpMoves(const slots::SlotSet& slots, std::string_view reason) {
  for (const auto& [plan, moving] : exports_) {
    if (!moving->machine.plan().slots.Intersects(slots)) continue;
    MigrationSource::Output out;
    moving->machine.GiveUp(Now(), reason, &out);
    Perform(*moving, out);
  }
  for (const auto& [plan, moving] : imports_) {
    if (!moving->machine.plan().slots.Intersects(slots)) continue;
    MigrationTarget::Output out;
    moving->machine.GiveUp(Now(), reason, &out);
    Perform(*moving, out);
  }
}

// --- Slices ---

void MigrationManager::Schedule() {
  if (scheduled_) return;
  scheduled_ = true;
  parts_.post([this, alive = alive_] {
    if (*alive) RunSlice();
  });
}

void MigrationManager::RunSlice() {
  scheduled_ = false;
  SettleStaged();
  Clock& clock = parts_.engine.clock;
  bool more = false;
  for (const auto& [plan, moving] : exports_) {
    const int64_t end = clock.MonotonicNanos() + kMoveSliceMicros * kNanosPerMicro;
    more |= StepExport(*moving, [&] { return clock.MonotonicNanos() >= end; });
  }
  for (const auto& [plan, moving] : imports_) {
    const int64_t end = clock.MonotonicNanos() + kMoveSliceMicros * kNanosPerMicro;
    more |= StepImport(*moving, [&] { return clock.MonotonicNanos() >= end; });
  }
  FreeWriters();
  FollowJournal();
  if (more) Schedule();
}

void MigrationManager::LetModulesSendAhead(Export& moving) {
  SlotMoveEvent event = EventOf(moving.machine.plan().plan, SlotMoveEvent::Step::kCopyBegins);
  event.send_ahead = [&](int database, Args words) {
    MigrationSource::Output out;
    moving.machine.AddEffect(database, words, parts_.engine.now_ms, Now(), &out);
    Perform(moving, out);
  };
  Tell(parts_.engine, &ServerObserver::OnSlotMove, event);
}

// Modules get no persistence event, because the target loads each value alone, as RESTORE does.
void MigrationManager::ForkForModules(Export& moving) {
  ModuleValues* modules = parts_.engine.type_settings.module_values;
  if (modules == nullptr || !modules->has_values()) return;
  const auto encode = [&](ChildEncoder::Send send) {
    const bool in_parts = parts_.state.picture().protocol >= kModuleValuesProtocol;
    EncodeModuleValues(*moving.walk, in_parts, send);
  };
  const auto on_ready = [this, alive = alive_] {
    parts_.post([this, alive] {
      if (*alive) Schedule();
    });
  };
  constexpr auto kShare = SnapshotWalk::ChildShare::kModuleValues;
  if (!moving.walk->EncodeInChild(*modules, kShare, encode, on_ready)) return;
  moving.machine.HoldEffects();
  moving.child.emplace(parts_.engine);
}

bool MigrationManager::StepWalk(Export& moving, absl::FunctionRef<bool()> out_of_time) {
  const bool walked = moving.walk->Step(out_of_time);
  if (moving.walk->has_child()) return false;
  moving.child.reset();
  MigrationSource::Output out;
  const absl::Status& status = moving.walk->status();
  if (!status.ok()) moving.machine.GiveUp(Now(), ToStd(status.message()), &out);
  bool released = false;
  // Writers are slowed by the stream's lag, so that the held effects do run out.
  constexpr int kChunksPerSlice = 16;
  for (int i = 0; i < kChunksPerSlice && !released; ++i) {
    released = moving.machine.ReleaseEffects(Now(), &out);
  }
  Perform(moving, out);
  return walked && released;
}

bool MigrationManager::StepExport(Export& moving, absl::FunctionRef<bool()> out_of_time) {
  if (moving.copy_ended) {
    moving.walk.reset();
    moving.child.reset();
    moving.wants_walk = moving.feeding = false;
    return false;
  }
  if (moving.wants_walk && moving.walk == nullptr) {
    FindModuleWriters(moving);
    if (MigrationSource::Output out; !moving.machine.MayBeginWalk(Now(), &out)) {
      Perform(moving, out);
      return false;
    }
    if (!std::exchange(moving.sent_ahead, true)) LetModulesSendAhead(moving);
    auto walk = parts_.snapshots.Begin(moving.machine.plan().slots, moving);
    if (!walk.ok()) return false;  // Another snapshot has these slots: Tick comes back to it.
    moving.walk = *std::move(walk);
    moving.wants_walk = false;
    moving.feeding = true;
    ForkForModules(moving);
  }
  MigrationSource::Output out;
  if (moving.walk != nullptr && StepWalk(moving, out_of_time)) {
    moving.walk.reset();
    FindModuleWriters(moving);
    moving.machine.WalkDone(Now(), &out);
  }
  moving.machine.Send(Now(), &out);
  Perform(moving, out);
  return moving.walk != nullptr && moving.WantsMore() && !moving.walk->awaits_child();
}

bool MigrationManager::StepImport(Import& moving, absl::FunctionRef<bool()> out_of_time) {
  const MigrationTarget::Phase phase = moving.machine.phase();
  if (phase == MigrationTarget::Phase::kStoring) return StepStoring(moving, out_of_time);
  if (phase == MigrationTarget::Phase::kComplete && !IsJournaled(moving)) {
    // The ledger may commit at any moment, so the new copy needs all staged keys at once.
    Rejournal(moving, [] { return false; });
    if (parts_.is_kept != nullptr) (void)parts_.is_kept(parts_.engine.journal.data_offset());
  }
  // Tick, and news of what is kept, come back to it.
  if (!moving.machine.has_work() || IsAheadOfCopies(moving)) return false;
  MigrationTarget::Output out;
  if (IsFull(parts_.engine)) {
    moving.machine.GiveUp(Now(), "OOM the target has reached its maxmemory", &out);
    Perform(moving, out);
    return false;
  }
  if (moving.staging == nullptr) {
    moving.staging =
        std::make_unique<Staging>(parts_.engine, moving.machine.plan().slots, parts_.reclaimer);
  }
  moving.machine.Apply(Now(), *moving.staging, out_of_time, &out);
  Perform(moving, out);
  GiveUpIfFlushed(moving);
  return moving.machine.has_work() || moving.machine.phase() == MigrationTarget::Phase::kStoring;
}

}  // namespace slotmesh::node

#include "node/cluster/migration/migration_manager.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "node/cluster/migration/effect_share.h"
#include "node/cluster/migration/frames.h"
#include "node/cluster/migration/move_outcome.h"
#include "node/resp/errors.h"
#include "slots/base/check.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {

MigrationManager::MigrationManager(Parts parts)
    : parts_(std::move(parts)),
      outbox_(link()),
      handover_(parts_.engine, parts_.state,
                [this](const slots::NodeId& to, std::string frame) {
                  outbox_.Send(to, std::move(frame));
                }),
      reporter_(parts_.engine, parts_.history),
      recovery_(parts_.engine, parts_.state, parts_.staged, parts_.log) {
  parts_.state.set_follower(this);
  parts_.snapshots.set_on_cut([this] {
    if (moving()) Schedule();
  });
  link().SetBulkHandlers({
      .on_frame = [this](const slots::NodeId& from, slots::BootId boot,
                         std::string payload) { OnBulkFrame(from, boot, payload); },
      .on_writable = [this](const slots::NodeId& peer) { OnPeerWritable(peer); },
      .on_lost = [this](const slots::NodeId& peer) { OnPeerLost(peer); },
  });
  BeforePicture(parts_.state.picture());
  AfterPicture();
}

MigrationManager::~MigrationManager() {
  parts_.state.set_follower(nullptr);
  parts_.snapshots.set_on_cut(nullptr);
  link().SetBulkHandlers({});
  if (subscribed_) parts_.engine.journal.Unsubscribe(*this);
}

// --- Pictures ---

void MigrationManager::BeforePicture(const ClusterPicture& next) {
  if (next.decided == decided_) return;
  decided_ = next.decided;
  UpdateHistory();
  // What goes away goes before anything is adopted: slots that left may have come back.
  EndExports(next);
  EndImports(next);
  recovery_.UpdateFence(*next.map, ListImports());
  BeginMoves(next);
  FollowJournal();
}

void MigrationManager::AfterPicture() {
  for (const std::unique_ptr<SlotExport>& move : std::exchange(ended_exports_, {})) move->Finish();
  if (!settled_.empty()) parts_.state.SettleSlots(std::exchange(settled_, slots::SlotSet()));
  AbortMovesWithDeadPeers();
  handover_.AfterPicture();
  // The role that goes with the picture is taken up behind this.
  if (active()) Schedule();
}

void MigrationManager::EndExports(const ClusterPicture& next) {
  for (auto at = exports_.begin(); at != exports_.end();) {
    SlotExport& move = *at->second;
    std::optional<MoveOutcome> outcome = FindOutcome(move.plan(), next);
    if (!outcome.has_value()) {
      ++at;
      continue;
    }
    move.OnDecided(*std::move(outcome), *next.map);
    ended_exports_.push_back(std::move(at->second));
    at = exports_.erase(at);
  }
}

void MigrationManager::EndImports(const ClusterPicture& next) {
  for (auto at = imports_.begin(); at != imports_.end();) {
    SlotImport& move = *at->second;
    const std::optional<MoveOutcome> outcome = FindOutcome(move.plan(), next);
    if (!outcome.has_value()) {
      ++at;
      continue;
    }
    if (move.holds_requests()) settled_ |= move.plan().slots;
    move.OnDecided(*outcome, *next.map);
    at = imports_.erase(at);
  }
}

void MigrationManager::BeginMoves(const ClusterPicture& next) {
  const slots::NodeId& self = parts_.state.self_id();
  const slots::BootId boot = link().boot();
  data_missing_ = next.data_missing;
  for (const ledger::MovePlan& plan : next.decided->moves) {
    if (parts_.history.Find(plan.plan) != nullptr) continue;
    MigrationRecord record = NewMigrationRecord(plan, *next.map, WallMillis());
    const slots::NodeId source = record.source;
    const slots::NodeId target = record.target;
    record.exporting = source == self && plan.source.boot == boot;
    if (!record.exporting && !(target == self && plan.target.boot == boot)) continue;
    reporter_.Begin(record);
    parts_.log.Notice(StrCat(record.exporting ? "Moving slots " : "Expecting slots ",
                             plan.slots.ToString(), record.exporting ? " to " : " from ",
                             (record.exporting ? target : source).ToHex(), ", plan ",
                             plan.plan.ToHex()));
    if (record.exporting) {
      BeginExport(plan, target, next.map->version());
    } else {
      BeginImport(plan, source, next.map->version());
    }
  }
}

std::string MigrationManager::ReasonToRefuse() const {
  // What it would take over would not be served either; what it would give away is not there.
  if (parts_.engine.loading.active) return "a node that is loading its files is part of it";
  if (data_missing_) return "a node that came up without the data of its slots is part of it";
  if (imports_.size() <= kImportsMax) return "";
  return StrCat(kImportsMax, " moves to one node are under way, the most there can be");
}

void MigrationManager::BeginExport(const ledger::MovePlan& plan, const slots::NodeId& target,
                                   const slots::MapVersion& known_at) {
  const SlotExport::Environment environment{.engine = parts_.engine,
                                            .state = parts_.state,
                                            .snapshots = parts_.snapshots,
                                            .history = parts_.history,
                                            .log = parts_.log,
                                            .driver = *this,
                                            .part_sizes = parts_.part_sizes};
  const auto at = exports_.emplace(
      plan.plan, std::make_unique<SlotExport>(environment, plan, target, known_at));
  std::string reason = data_missing_ || parts_.engine.loading.active ? ReasonToRefuse() : "";
  if (recovery_.fenced().Intersects(plan.slots)) {
    reason = "its slots have not all come to the source yet";
  }
  if (!reason.empty()) at.first->second->Abort(reason);
}

void MigrationManager::BeginImport(const ledger::MovePlan& plan, const slots::NodeId& source,
                                   const slots::MapVersion& known_at) {
  const SlotImport::Environment environment{.engine = parts_.engine,
                                            .state = parts_.state,
                                            .history = parts_.history,
                                            .staged = parts_.staged,
                                            .log = parts_.log,
                                            .driver = *this,
                                            .reclaimer = parts_.reclaimer,
                                            .is_durable = parts_.is_durable,
                                            .part_sizes = parts_.part_sizes,
                                            .durability_lag_max = parts_.durability_lag_max,
                                            .buffers = parts_.snapshots.buffers()};
  const auto at = imports_.emplace(
      plan.plan, std::make_unique<SlotImport>(environment, plan, source, known_at));
  std::string reason = ReasonToRefuse();
  if (!plan.slots.WholeSlots().empty() && !parts_.engine.keyspace.allows_whole()) {
    reason = StrCat("whole databases need 'cluster-databases' of at most ", slots::kSlotCount);
  }
  if (!reason.empty()) at.first->second->Abort(reason);
}

void MigrationManager::FollowJournal() {
  // Within a command (which the contract of Refresh rules out) it must wait.
  if (subscribed_ == moving() || parts_.engine.journal.in_unit()) return;
  subscribed_ = moving();
  if (subscribed_) {
    parts_.engine.journal.Subscribe(*this);
  } else {
    parts_.engine.journal.Unsubscribe(*this);
  }
}

void MigrationManager::AbortMovesWithDeadPeers() {
  for (const auto& [plan, move] : exports_) {
    if (parts_.state.IsUp(move->target())) continue;
    move->Abort(StrCat("the target ", move->target().ToHex(), " is down"));
  }
  for (const auto& [plan, move] : imports_) {
    if (parts_.state.IsUp(move->source())) continue;
    move->Abort(StrCat("the source ", move->source().ToHex(), " is down"));
  }
}

void MigrationManager::Poll() {
  recovery_.UpdateFence(parts_.state.map(), ListImports());
  if (active()) Schedule();
}

StagedRecovery::RunningImports MigrationManager::ListImports() const {
  StagedRecovery::RunningImports running;
  for (const auto& [plan, move] : imports_) {
    running.plans.insert(plan);
    running.slots |= move->plan().slots;
  }
  return running;
}

uint64_t MigrationManager::CountStagedKeys(int database, slots::Slot slot) const {
  uint64_t keys = 0;
  const auto add = [&](const Staging* staging) {
    // The move of a whole database stages no ordinary ones.
    if (staging == nullptr || !staging->keyspace().Has(database)) return;
    keys += staging->keyspace().database(database).slot_size(slot);
  };
  for (const auto& [plan, move] : imports_) add(move->staging());
  for (const auto& [plan, move] : parts_.staged.moves()) add(move.staging.get());
  return keys;
}

// --- Frames and proposals ---

bool MigrationManager::Send(const slots::NodeId& peer, std::string frame) {
  return outbox_.Send(peer, std::move(frame));
}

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
    at->second->OnFrame(from, boot, *frame);
  } else if (const auto import = imports_.find(frame->plan); import != imports_.end()) {
    import->second->OnFrame(from, boot, *frame);
  }
}

void MigrationManager::OnPeerLost(const slots::NodeId& peer) {
  outbox_.OnLost(peer);
  for (const auto& [plan, move] : exports_) {
    if (move->target() == peer) move->OnLinkLost();
  }
  for (const auto& [plan, move] : imports_) {
    if (move->source() == peer) move->OnLinkLost();
  }
}

void MigrationManager::OnPeerWritable(const slots::NodeId& peer) {
  if (!outbox_.OnWritable(peer)) OnPeerLost(peer);
}

void MigrationManager::Propose(const slots::PlanId& plan, ledger::Change change) {
  link().Propose(std::move(change), lifetime_.Guard([this, plan](const absl::Status& status) {
    OnAnswer(plan, status);
  }));
}

void MigrationManager::OnAnswer(const slots::PlanId& plan, const absl::Status& status) {
  // If the ledger has decided, the new picture ends the move.
  parts_.state.Refresh();
  if (const auto at = exports_.find(plan); at != exports_.end()) {
    at->second->OnAnswer(status);
  } else if (const auto import = imports_.find(plan); import != imports_.end()) {
    import->second->OnAnswer();
  }
}

// --- Writes ---

void MigrationManager::OnUnit(const JournalUnit& unit) {
  for (const Effect& effect : unit.effects) {
    // A move's own effects, such as the removal of departed keys, stay on this shard.
    if (effect.origin == Origin::kMigration || !effect.changes_data()) continue;
    if (effect.slot == kEmptyFlush) {
      for (const auto& [plan, move] : imports_) move->OnEmptyFlush(effect.database);
      continue;
    }
    const Command* const command =
        effect.slot == kNoSlot ? parts_.engine.registry.ResolveOriginal(effect.argv) : nullptr;
    if (command != nullptr && command->changes_all_keys()) {
      const bool whole = parts_.engine.keyspace.IsWhole(effect.database);
      AbortMoves(whole ? WholeSlotsOf(*command, effect) : slots::SlotSet::All(),
                 StrCat(command->full_name(), " came between"));
      continue;
    }
    for (const auto& [plan, move] : exports_) move->AddEffect(effect);
  }
}

void MigrationManager::AbortMoves(const slots::SlotSet& slots, std::string_view reason) {
  for (const auto& [plan, move] : exports_) {
    if (move->plan().slots.Intersects(slots)) move->Abort(reason);
  }
  for (const auto& [plan, move] : imports_) {
    if (move->plan().slots.Intersects(slots)) move->Abort(reason);
  }
}

// --- Time ---

void MigrationManager::Tick() {
  parts_.dispatcher.BeginTurn();
  for (const auto& [plan, move] : exports_) move->Tick();
  ResumeWriters();
  for (const auto& [plan, move] : imports_) move->Tick();
  EndLongWaits();
  handover_.Tick();
  UpdateHistory();
  if (active()) Schedule();
}

void MigrationManager::EndLongWaits() {
  ParkingLot& parking = parts_.engine.parking;
  const auto overdue = [now_ms = parts_.engine.now_ms](const ParkingLot::Place& place) {
    return place.reason == ParkReason::kFence && now_ms - place.since_ms >= kFencePatienceMs;
  };
  // Clients of the single port do not know TRYAGAIN. Their requests run again, so that they reach
  // the relay and its time limit if this node has lost its lease meanwhile.
  parking.Release(
      [&](const ParkingLot::Place& place) { return overdue(place) && place.client->single_port; });
  parking.GiveUp(overdue, [this](Client& client) {
    parts_.dispatcher.RefuseParked(client, errors::kTryAgain);
  });
}

void MigrationManager::Schedule() {
  if (scheduled_) return;
  scheduled_ = true;
  budget_.ResumeAt(parts_.engine.clock.MonotonicNanos());
  parts_.state.NoteTimedWork();
  parts_.post(lifetime_.Guard([this] { RunSlice(); }));
}

std::function<void()> MigrationManager::MakeWaker() {
  return [this, task = lifetime_.Guard([this] { Schedule(); })] { parts_.post(task); };
}

void MigrationManager::RunSlice() {
  scheduled_ = false;
  if (!data_missing_) recovery_.Resolve(ListImports());
  Clock& clock = parts_.engine.clock;
  const auto moves = static_cast<int64_t>(std::max<size_t>(exports_.size() + imports_.size(), 1));
  const int64_t slice_ns =
      budget_.Begin(clock.MonotonicNanos(), kMoveSliceMicros * kNanosPerMicro) / moves;
  bool more = false;
  const auto step = [&](auto& move) {
    const int64_t end = clock.MonotonicNanos() + slice_ns;
    more |= move.Step([&] { return clock.MonotonicNanos() >= end; });
  };
  for (const auto& [plan, move] : exports_) step(*move);
  for (const auto& [plan, move] : imports_) step(*move);
  ResumeWriters();
  FollowJournal();
  if (more) Schedule();
}

// Resumed writers run within this call, so it must not interrupt an entry or a frame.
void MigrationManager::ResumeWriters() {
  slots::SlotSet caught_up;
  for (const auto& [plan, move] : exports_) {
    if (move->EndThrottling()) caught_up |= move->plan().slots;
  }
  if (!caught_up.empty()) parts_.state.SlowWrites(caught_up, false);
  for (const auto& [plan, move] : exports_) move->ResumeModuleWriters();
}

void MigrationManager::UpdateHistory() {
  const int64_t now_ms = WallMillis();
  for (const auto& [plan, move] : exports_) move->UpdateHistory(now_ms);
  for (const auto& [plan, move] : imports_) move->UpdateHistory(now_ms);
}

void MigrationManager::CheckInvariants() const {
  slots::SlotSet leaving;
  for (const auto& [plan, move] : exports_) {
    move->CheckInvariants();
    CHECK(!leaving.Intersects(move->plan().slots));
    leaving |= move->plan().slots;
  }
  for (const auto& [plan, move] : imports_) move->CheckInvariants();
  CHECK_EQ(parts_.history.running(), exports_.size() + imports_.size());
}

}  // namespace slotmesh::node

#include "node/member/own_proposals.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "node/cluster/migration/slot_journal.h"
#include "node/cluster/policy/count_keys.h"
#include "node/cluster/serving/whole_keys.h"
#include "node/engine/flush.h"
#include "node/member/holdings.h"
#include "slots/base/strings.h"

namespace slotmesh::node {

OwnProposals::OwnProposals(ClusterState& state, Engine& engine, Log& log, IsDurable is_durable)
    : state_(state), engine_(engine), log_(log), is_durable_(std::move(is_durable)) {
  const ClusterPicture& picture = state_.picture();
  held_slots_.NoteStartingMap(picture.remembered != nullptr ? *picture.remembered : *picture.map);
}

void OwnProposals::Tick(bool has_loaded, const slots::Machines& machines) {
  FollowSlots();
  MigrateReplica(machines);
  ResumeEmpty();
  SettleKeys(has_loaded);
  FindLeftoverSlots();
}

// Without a majority nothing is decided, and a map of then may be old.
void OwnProposals::FollowSlots() {
  if (!state_.ok()) return;
  const ClusterPicture& picture = state_.picture();
  // In a declared cluster, the leader decides where the members of a drained shard go.
  const bool follows =
      engine_.config.cluster_allow_replica_migration && engine_.config.cluster_primaries == 0;
  const EmptiedShard::Output out =
      emptied_shard_.Step(*picture.map, *picture.decided, {state_.self_id(), state_.link().boot()},
                          follows, engine_.now_ms);
  if (!out.note.empty()) log_.Notice(out.note);
  if (out.move.has_value()) state_.link().Propose(*out.move, [](const absl::Status&) {});
}

void OwnProposals::MigrateReplica(const slots::Machines& machines) {
  const Config& config = engine_.config;
  const std::optional<ledger::ReplicaAssigned> move = replica_migration_.Step(
      state_.map(), {state_.self_id(), state_.link().boot()},
      [this](const slots::NodeId& node) { return state_.IsUp(node); },
      {.allowed = config.cluster_allow_replica_migration && state_.ok(),
       .barrier = config.cluster_migration_barrier,
       .machines = machines},
      engine_.now_ms);
  if (!move.has_value()) return;
  log_.Notice(StrCat("The primary of shard ", move->shard.ToHex(),
                     " has no replica any more: this node becomes one"));
  state_.link().Propose(*move, [](const absl::Status&) {});
}

void OwnProposals::ResumeEmpty() {
  if (!empty_primary_.has_value()) return;
  const EmptyPrimary::Output out = empty_primary_->Step(
      state_.picture(), {state_.self_id(), state_.link().boot()}, engine_.now_ms);
  if (!out.note.empty()) log_.Warning(out.note);
  if (out.serve) state_.link().AcceptData();
  if (out.hand_over.has_value()) state_.link().Propose(*out.hand_over, [](const absl::Status&) {});
}

void OwnProposals::SettleKeys(bool has_loaded) {
  if (!has_loaded || engine_.loading.active) return;
  const ClusterPicture& picture = state_.picture();
  const HeldSlots::Output out = held_slots_.Step({.map = *picture.map,
                                                  .decided = *picture.decided,
                                                  .self = {state_.self_id(), state_.link().boot()},
                                                  .now_ms = engine_.now_ms},
                                                 [this] { return InspectKeys(); });
  if (!out.note.empty()) log_.Warning(out.note);
  if (out.claim.has_value()) state_.link().Propose(*out.claim, [](const absl::Status&) {});
  if (out.drop_copy) RemoveAllKeys(engine_);
  SettleDatabases();
}

void OwnProposals::SettleDatabases() {
  // A hand-over pauses writes until a replica has the whole journal, which must then not grow.
  if (engine_.replication.is_replica ||
      engine_.pause.active(engine_.now_ms) != Pause::Kind::kNone) {
    return;
  }
  const Keyspace& keyspace = engine_.keyspace;
  const auto record_of = [&keyspace](slots::Slot slot) {
    const std::optional<slots::WholeDatabase>& record = keyspace.database(slot).record();
    return record.has_value() ? &*record : nullptr;
  };
  // A full copy, taken as a replica in the meantime, may have lowered the journal's offset.
  const auto drops_are_durable = [this] {
    return is_durable_(std::min(dropped_offset_, engine_.journal.data_offset()));
  };
  const ClusterPicture& picture = state_.picture();
  const HeldDatabases::Output out =
      held_databases_.Step({.map = *picture.map,
                            .decided = *picture.decided,
                            .self = {state_.self_id(), state_.link().boot()},
                            .held = WholeSlotsWithKeys(keyspace),
                            .record_of = record_of,
                            .drops_are_durable = drops_are_durable,
                            .now_ms = engine_.now_ms});
  for (const std::string& warning : out.warnings) log_.Warning(warning);
  if (out.proposal.has_value()) state_.link().Propose(*out.proposal, [](const absl::Status&) {});
  if (out.drop.empty()) return;
  log_.Notice(StrCat("Dropping the ", Counted(CountKeys(keyspace, out.drop), "key"),
                     " of deleted whole databases (slots ", out.drop.ToString(), ")"));
  RemoveKeysOfSlots(engine_, out.drop);
  dropped_offset_ = engine_.journal.data_offset();
}

HeldSlots::Held OwnProposals::InspectKeys() const {
  HeldSlots::Held held;
  const Keyspace& keyspace = engine_.keyspace;
  held.keys = keyspace.size();
  if (held.keys == 0) return held;
  for (int i = 0; i < keyspace.database_count(); ++i) {
    const Database& db = keyspace.database(i);
    for (int slot = 0; db.size() > 0 && slot < db.slot_count(); ++slot) {
      if (db.slot_size(slot) > 0) held.slots.Add(static_cast<slots::Slot>(slot));
    }
  }
  return held;
}

bool OwnProposals::HoldsUnownedKeys() const {
  if (state_.map().data().nodes.size() > 1) return false;
  if (engine_.loading.active) return true;
  if (engine_.keyspace.size() == 0) return false;
  const slots::ShardInfo* shard = state_.self_shard();
  return shard == nullptr || !shard->slots.ContainsAll(InspectKeys().slots);
}

// A slot that is being fetched key by key is listed already, as in Redis.
bool OwnProposals::IsElsewhere(slots::Slot slot) const {
  const slots::ShardInfo* owner = state_.map().Owner(slot);
  return owner != nullptr && owner != state_.self_shard() &&
         state_.open_slots().Find(slot) == nullptr;
}

const slots::SlotSet& OwnProposals::FindLeftoverSlots() {
  leftover_ = InspectKeys().slots;
  leftover_ = ElsewhereAmong(leftover_);
  has_leftover_ = !leftover_.empty();
  return leftover_;
}

std::optional<slots::SlotSet> OwnProposals::LeftoverSlots() const {
  if (!has_leftover_) return std::nullopt;
  return ElsewhereAmong(leftover_);
}

slots::SlotSet OwnProposals::ElsewhereAmong(const slots::SlotSet& slots) const {
  slots::SlotSet elsewhere;
  slots.ForEach([&](slots::Slot slot) {
    if (IsElsewhere(slot)) elsewhere.Add(slot);
  });
  return elsewhere;
}

}  // namespace slotmesh::node

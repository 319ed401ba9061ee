#include "node/cluster/policy/lost_shard.h"

#include <limits>
#include <optional>
#include <string>
#include <utility>

#include "node/cluster/link/copy_state.h"
#include "node/cluster/link/peers.h"
#include "node/cluster/link/promotion.h"
#include "node/cluster/policy/count_keys.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

using Step = std::optional<ledger::Change>;

// Refusals that one run tolerates. The ledger refuses an entry if the map changed under it.
constexpr int kRefusalsMax = 8;

absl::Status CheckLost(const ClusterPicture& picture, const slots::NodeId& self, uint64_t own_keys,
                       const slots::ShardInfo& shard) {
  const std::string name = NameOf(*picture.map, shard.primary);
  if (!IsDead(picture, shard.primary)) {
    return absl::FailedPreconditionError(
        StrCat(name, " is not marked as failed, so its shard is not given up. 'slotmesh ",
               "remove-node ", name, "' moves its keys to the other shards first"));
  }
  if (shard.slots.empty()) return absl::OkStatus();
  for (const slots::NodeId& id : shard.replicas) {
    if (IsDead(picture, id)) continue;
    const PeerHealth* peer = FindPeer(picture, id);
    // A replica counts its keys only while it has no offset, so no count means that it may have
    // data.
    std::optional<uint64_t> keys = peer == nullptr ? std::nullopt : peer->held_keys;
    if (id == self) keys = own_keys;
    if (keys.has_value() && CopyStateOf({.shard_keys = *keys}) == CopyState::kNone) continue;
    const std::string replica = NameOf(*picture.map, id);
    return absl::FailedPreconditionError(
        StrCat("the replica ", replica, " is alive and can take over from ", name,
               ". If it does not by itself, run 'slotmesh failover ", replica,
               " --force --accept-data-loss=recent-writes'"));
  }
  return absl::OkStatus();
}

// The live shard with the fewest replicas. Shards with slots come first. Null if there is none.
const slots::ShardInfo* NewHome(const ClusterPicture& picture) {
  const auto rank = [](const slots::ShardInfo& shard) {
    return std::pair(shard.slots.empty(), shard.replicas.size());
  };
  const slots::ShardInfo* best = nullptr;
  for (const slots::ShardInfo& shard : picture.map->data().shards) {
    if (IsDead(picture, shard.primary)) continue;
    if (best == nullptr || rank(shard) < rank(*best)) best = &shard;
  }
  return best;
}

Step FreeSlots(const ClusterPicture& picture, const slots::ShardInfo& shard) {
  const ledger::View& decided = *picture.decided;
  for (const ledger::MovePlan& move : decided.moves) {
    if (move.source.shard != shard.id && move.target.shard != shard.id) continue;
    return ledger::MoveAborted{move.plan, "one of its shards was given up"};
  }
  const slots::ShardInfo* importer = nullptr;
  slots::SlotSet imported;
  for (const ledger::OpenedSlot& open : decided.opened) {
    if (open.importing_from.is_zero() || !shard.slots.Contains(open.slot)) continue;
    if (importer == nullptr) importer = decided.FindShard(open.shard);
    if (importer->id == open.shard) imported.Add(open.slot);
  }
  if (importer != nullptr) {
    return ledger::SlotsReassigned{imported, shard.id, shard.epoch, importer->id, importer->epoch};
  }
  const slots::SlotSet hash_slots = shard.slots.HashSlots();
  if (!hash_slots.empty()) return ledger::SlotsUnassigned{shard.id, shard.epoch, hash_slots};
  const slots::ShardInfo* home = NewHome(picture);
  if (shard.slots.empty() || home == nullptr) return std::nullopt;
  return ledger::SlotsReassigned{shard.slots, shard.id, shard.epoch, home->id, home->epoch};
}

Step FreeReplicas(const ClusterPicture& picture, const slots::ShardInfo& shard) {
  const ledger::View& decided = *picture.decided;
  for (const slots::NodeId& id : shard.replicas) {
    if (IsDead(picture, id)) return ledger::MemberLeft{{id, decided.BootOf(id)}, /*forget=*/true};
  }
  if (shard.replicas.empty()) return std::nullopt;
  const ledger::NodeBoot replica{shard.replicas.front(), decided.BootOf(shard.replicas.front())};
  const slots::ShardInfo* home = NewHome(picture);
  // The cluster needs one live primary to which the slots can go.
  if (home == nullptr) return PromoteWithLoss(decided, shard, replica);
  return ledger::ReplicaAssigned{replica, home->id, home->epoch};
}

// A replica that has had no full sync yet may still hold the keys of its former shard.
uint64_t OwnShardKeys(const ClusterState& state, const Engine& engine) {
  const slots::ShardInfo* const shard = state.self_shard();
  return shard == nullptr ? 0 : CountKeys(engine.keyspace, shard->slots);
}

void Continue(ClusterState& state, const Engine& engine, const slots::NodeId& node,
              int refusals_left, ControlLink::Done done) {
  const uint64_t own_keys =
      engine.loading.active ? std::numeric_limits<uint64_t>::max() : OwnShardKeys(state, engine);
  absl::StatusOr<Step> step = NextStepToGiveUp(state.picture(), state.self_id(), own_keys, node);
  if (!step.ok() || !step->has_value()) return done(step.status());
  state.link().Propose(**std::move(step), [&state, &engine, node, refusals_left,
                                           done = std::move(done)](const absl::Status& status) {
    state.Refresh();
    if (status.ok()) return Continue(state, engine, node, refusals_left, done);
    if (absl::IsUnavailable(status) || refusals_left == 0) return done(status);
    Continue(state, engine, node, refusals_left - 1, done);
  });
}

}  // namespace

absl::StatusOr<Step> NextStepToGiveUp(const ClusterPicture& picture, const slots::NodeId& self,
                                      uint64_t own_keys, const slots::NodeId& node) {
  const slots::ShardInfo* shard = picture.map->ShardOf(node);
  if (shard == nullptr || shard->primary != node) return Step();
  if (shard->slots.empty() && shard->replicas.empty()) return Step();
  if (!picture.has_majority) {
    return absl::FailedPreconditionError(
        "no majority of the voters is reachable. Start the missing voters, or run 'slotmesh "
        "recover-quorum' if they are lost for good");
  }
  RETURN_IF_ERROR(CheckLost(picture, self, own_keys, *shard));
  Step step = FreeSlots(picture, *shard);
  return step.has_value() ? step : FreeReplicas(picture, *shard);
}

void GiveUpShard(ClusterState& state, const Engine& engine, const slots::NodeId& node,
                 ControlLink::Done done) {
  Continue(state, engine, node, kRefusalsMax, std::move(done));
}

}  // namespace slotmesh::node

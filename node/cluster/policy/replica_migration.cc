#include "node/cluster/policy/replica_migration.h"

#include <algorithm>
#include <tuple>
#include <vector>

namespace slotmesh::node {
namespace {

using IsUp = absl::FunctionRef<bool(const slots::NodeId&)>;

// The live replicas without cluster-replica-no-failover. One with it may be the shard's only copy
// at a second site, so it stays. It cannot replace its primary, so the barrier ignores it.
std::vector<slots::NodeId> MovableReplicas(const slots::SlotMap& map, const slots::ShardInfo& shard,
                                           IsUp is_up) {
  std::vector<slots::NodeId> movable = shard.replicas;
  std::erase_if(movable, [&](const slots::NodeId& id) {
    return !is_up(id) || map.FindNode(id)->labels.no_failover;
  });
  return movable;
}

// A live primary with slots that had replicas, all of which are gone.
bool IsOrphaned(const slots::ShardInfo& shard, IsUp is_up) {
  return !shard.slots.empty() && !shard.replicas.empty() && is_up(shard.primary) &&
         std::ranges::none_of(shard.replicas, is_up);
}

// Of all that could go, the one that does.
std::optional<slots::NodeId> WhoGoes(const slots::SlotMap& map, const slots::ShardInfo& orphan,
                                     const slots::Machines& machines, IsUp is_up) {
  const auto machine_of = [&](const slots::NodeId& id) { return machines.Of(*map.FindNode(id)); };
  std::vector<std::tuple<int64_t, bool, bool, slots::NodeId>> ranked;
  for (const slots::ShardInfo& shard : map.data().shards) {
    if (!is_up(shard.primary)) continue;
    const std::vector<slots::NodeId> movable = MovableReplicas(map, shard, is_up);
    const auto is_apart = [&](const slots::NodeId& id) {
      return machine_of(id) != machine_of(shard.primary);
    };
    for (const slots::NodeId& id : movable) {
      const bool is_last_apart = is_apart(id) && std::ranges::count_if(movable, is_apart) == 1;
      ranked.emplace_back(-std::ssize(movable), is_last_apart,
                          machine_of(id) == machine_of(orphan.primary), id);
    }
  }
  if (ranked.empty()) return std::nullopt;
  return std::get<slots::NodeId>(std::ranges::min(ranked));
}

}  // namespace

std::optional<ledger::ReplicaAssigned> ReplicaMigration::Step(const slots::SlotMap& map,
                                                              const ledger::NodeBoot& self,
                                                              IsUp is_up, const Settings& settings,
                                                              int64_t now_ms) {
  const slots::ShardInfo* own = map.ShardOf(self.node);
  const bool spare = own != nullptr && own->primary != self.node && is_up(own->primary) &&
                     std::ssize(MovableReplicas(map, *own, is_up)) > settings.barrier;
  const std::vector<slots::ShardInfo>& shards = map.data().shards;
  const auto is_orphaned = [&](const slots::ShardInfo& one) { return IsOrphaned(one, is_up); };
  const auto orphan =
      settings.allowed && spare ? std::ranges::find_if(shards, is_orphaned) : shards.end();
  if (orphan == shards.end()) {
    orphan_.reset();
    return std::nullopt;
  }
  if (orphan_ != orphan->id) {
    orphan_ = orphan->id;
    orphaned_since_ms_ = now_ms;
  }
  if (now_ms - orphaned_since_ms_ < kOrphanedMillis || now_ms < next_ms_) return std::nullopt;
  if (WhoGoes(map, *orphan, settings.machines, is_up) != self.node) return std::nullopt;
  next_ms_ = now_ms + kRetryMillis;
  return ledger::ReplicaAssigned{self, orphan->id, orphan->epoch};
}

}  // namespace slotmesh::node

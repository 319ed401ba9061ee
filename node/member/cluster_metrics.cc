#include "node/member/cluster_metrics.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "node/cluster/link/control_link.h"

namespace slotmesh::node {
namespace {

uint64_t CountPeers(const ClusterPicture& picture, gossip::State state) {
  return std::count_if(picture.peers.begin(), picture.peers.end(),
                       [state](const PeerHealth& peer) { return peer.state == state; });
}

uint64_t CountRedirects(const ServerStats& stats) {
  uint64_t redirects = 0;
  for (const char* code : {"MOVED", "ASK"}) {
    const auto found = stats.errors.find(code);
    if (found != stats.errors.end()) redirects += found->second;
  }
  return redirects;
}

// Returns nothing unless this node is a primary with slots.
std::optional<admin::ShardMetrics> GatherShard(const Engine& engine, const ClusterState& state) {
  if (!engine.role->ServesSlots()) return std::nullopt;
  return admin::ShardMetrics{
      .members = state.self_shard()->replicas.size() + 1,
      .in_sync_copies = engine.role->InSyncCopies(),
  };
}

admin::RelayMetrics GatherRelay(const RelayStats& relay) {
  return {
      .requests = relay.totals.requests,
      .closed_in_doubt = relay.totals.closed_in_doubt,
      .closed_unserved = relay.totals.closed_unserved,
      .links = relay.open_links,
      .waiting_clients = relay.waiting_clients,
      .longest_wait_seconds = static_cast<double>(relay.longest_wait_ms) / 1e3,
  };
}

}  // namespace

admin::ClusterMetrics GatherClusterMetrics(const Engine& engine, const ClusterState& state,
                                           const MigrationHistory& history, bus::TransportStats bus,
                                           const RelayStats& relay, const DiskCondition& disk,
                                           std::vector<admin::Finding> findings) {
  const ClusterPicture& picture = state.picture();
  const slots::SlotMapData& map = picture.map->data();
  const MigrationTotals& moved = history.totals();
  return {
      .ok = state.ok(),
      .findings = std::move(findings),
      .nodes_online = CountPeers(picture, gossip::State::kAlive) + 1,  // Includes this node.
      .nodes_suspected = CountPeers(picture, gossip::State::kSuspect),
      .nodes_failed = CountPeers(picture, gossip::State::kDead),
      .shards = map.shards.size(),
      .slots_assigned = picture.map->assigned_slots(),
      .slots_owned = state.IsPrimary() ? state.self_shard()->slots.HashSlots().count() : 0,
      .shard = GatherShard(engine, state),
      .current_epoch = map.current_epoch,
      .map_sequence = map.version.sequence,
      .holds_lease = state.HasLease(engine.clock.MonotonicNanos()),
      .redirects = CountRedirects(engine.stats),
      .ledger_term = picture.ledger_term,
      .ledger_index = picture.ledger_index,
      .ledger_applied_index = picture.ledger_index,
      .ledger_leader = picture.leader == state.self_id(),
      .ledger_voter = state.self() != nullptr && state.self()->voter,
      .ledger_elections = picture.ledger_elections,
      .disk_sync_seconds = absl::ToDoubleSeconds(disk.sync_time),
      .disk_free_bytes = disk.space.value_or(DiskSpace()).free_bytes,
      .migrations_running = history.running(),
      .migrations_committed = moved.exports_succeeded,
      .migrations_aborted = moved.exports_failed,
      .migration_keys_sent = moved.keys_sent,
      .migration_bytes_sent = moved.bytes_sent,
      .migration_keys_received = moved.keys_received,
      .migration_bytes_received = moved.bytes_received,
      .fence = admin::SnapshotOf(moved.fence),
      .bus = std::move(bus),
      .relay = GatherRelay(relay),
  };
}

}  // namespace slotmesh::node

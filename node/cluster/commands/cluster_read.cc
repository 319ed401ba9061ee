// CLUSTER subcommands that read this node's own state.
#include <algorithm>
#include <string>

#include "absl/strings/str_format.h"
#include "node/cluster/commands/cluster_family.h"
#include "node/cluster/commands/cluster_migrations.h"
#include "node/cluster/migration/migration_history.h"
#include "node/cluster/migration/migration_manager.h"
#include "node/cluster/pubsub/forwarder.h"
#include "node/resp/errors.h"
#include "node/resp/numbers.h"
#include "slots/base/strings.h"
#include "slots/hash_slot.h"

namespace slotmesh::node::cluster_commands {
namespace {

constexpr std::string_view kInvalidSlot = "ERR Invalid or out of range slot";

// A sum for each state in which this node sees others.
struct ByState {
  uint64_t alive = 0;
  uint64_t suspect = 0;
  uint64_t dead = 0;

  uint64_t all() const { return alive + suspect + dead; }
  void Add(gossip::State state, uint64_t count) {
    switch (state) {
      case gossip::State::kAlive:
        alive += count;
        break;
      case gossip::State::kSuspect:
        suspect += count;
        break;
      case gossip::State::kDead:
        dead += count;
        break;
    }
  }
};

struct Health {
  ByState slots;      // By the state of their primary.
  ByState nodes;      // Without this one.
  ByState primaries;  // Those of them that own slots.
};

Health HealthOf(const ClusterState& state) {
  Health health;
  for (const PeerHealth& peer : state.picture().peers) health.nodes.Add(peer.state, 1);
  for (const slots::ShardInfo& shard : state.picture().Shown().data().shards) {
    const int hash_slots = shard.slots.HashSlots().count();
    if (hash_slots == 0) continue;
    const PeerHealth* peer = state.FindPeer(shard.primary);
    const gossip::State seen = peer == nullptr ? gossip::State::kAlive : peer->state;
    health.slots.Add(seen, static_cast<uint64_t>(hash_slots));
    health.primaries.Add(seen, 1);
  }
  return health;
}

// The fields of the bus between nodes.
std::string BusFields(const ClusterFamily& family, const ClusterPicture& picture,
                      uint64_t overflows) {
  const PubSubForwarder::Stats forwarder =
      family.forwarder == nullptr ? PubSubForwarder::Stats() : family.forwarder->stats();
  const auto messages = [](std::string_view way, uint64_t pings, uint64_t meets, uint64_t publish) {
    return StrCat("cluster_stats_messages_ping_", way, ":", pings,
                  "\r\ncluster_stats_messages_meet_", way, ":", meets,
                  "\r\ncluster_stats_messages_publish_", way, ":", publish,
                  "\r\ncluster_stats_messages_", way, ":", pings + meets + publish, "\r\n");
  };
  bus::KindCounters all;
  bus::KindCounters published;
  if (family.bus_stats != nullptr) {
    const bus::TransportStats stats = family.bus_stats();
    for (const bus::KindCounters& kind : stats.kinds) {
      all.bytes_sent += kind.bytes_sent;
      all.bytes_received += kind.bytes_received;
    }
    published = stats.kinds[static_cast<size_t>(bus::FrameKind::kPubSub)];
  }
  return StrCat(
      messages("sent", picture.messages_sent, picture.meets_sent, forwarder.sent),
      messages("received", picture.messages_received, picture.meets_received, forwarder.received),
      "cluster_stats_bytes_sent:", all.bytes_sent,
      "\r\ncluster_stats_bytes_received:", all.bytes_received,
      "\r\ncluster_stats_pubsub_bytes_sent:", published.bytes_sent,
      "\r\ncluster_stats_pubsub_bytes_received:", published.bytes_received,
      "\r\ntotal_cluster_links_buffer_limit_exceeded:", overflows,
      "\r\ncluster_stats_messages_publish_spared:", forwarder.spared,
      "\r\ncluster_stats_messages_publish_lost:", forwarder.lost, "\r\n");
}

std::string ModuleFields(std::string_view way, const ServerStats::ModuleTraffic& traffic) {
  return StrCat("cluster_stats_messages_module_", way, ":", traffic.messages,
                "\r\ncluster_stats_module_bytes_", way, ":", traffic.bytes, "\r\n");
}

// Those of Redis by which programs wait until CLUSTER MIGRATION has ended. The keys of a slot that
// has left are gone at once: no trim ever runs.
std::string MigrationFields(const MigrationHistory* history) {
  const auto runs = [](const MigrationRecord& record) {
    return !HasEnded(record.stage) && MovesHashSlots(record);
  };
  const bool idle = history == nullptr || history->running() == 0;
  return StrCat(
      "cluster_slot_migration_active_tasks:",
      idle ? 0 : std::count_if(history->records().begin(), history->records().end(), runs),
      "\r\ncluster_slot_migration_active_trim_running:0\r\n");
}

}  // namespace

ClusterState* StateOrRefuse(CommandContext& ctx) {
  ClusterState* state = ctx.family<ClusterFamily>().state;
  if (state == nullptr) ctx.reply().Error(errors::kClusterDisabled);
  return state;
}

std::optional<slots::Slot> ParseSlot(CommandContext& ctx, std::string_view word) {
  const std::optional<int64_t> slot = ParseInt64(word);
  if (!slot.has_value() || *slot < 0 || *slot >= slots::kSlotCount) {
    ctx.reply().Error(kInvalidSlot);
    return std::nullopt;
  }
  return static_cast<slots::Slot>(*slot);
}

// The fields of Valkey in its order, as programs look for "cluster_state:ok" at the beginning; then
// slotmesh's own.
void Info(CommandContext& ctx, Args) {
  const ClusterState* state = StateOrRefuse(ctx);
  if (state == nullptr) return;
  const slots::SlotMap& map = state->picture().Shown();
  const Health health = HealthOf(*state);
  const slots::ShardInfo* shard = map.ShardOf(state->self_id());
  std::string text = StrCat("cluster_state:", state->ok() ? "ok" : "fail",
                            "\r\ncluster_slots_assigned:", map.assigned_slots(),
                            "\r\ncluster_slots_ok:", health.slots.alive,
                            "\r\ncluster_slots_pfail:", health.slots.suspect,
                            "\r\ncluster_slots_fail:", health.slots.dead,
                            "\r\ncluster_nodes_pfail:", health.nodes.suspect,
                            "\r\ncluster_nodes_fail:", health.nodes.dead,
                            "\r\ncluster_voting_nodes_pfail:", health.primaries.suspect,
                            "\r\ncluster_voting_nodes_fail:", health.primaries.dead);
  text += StrCat(
      "\r\ncluster_known_nodes:", std::max<size_t>(1, map.data().nodes.size()),
      "\r\ncluster_size:", health.primaries.all(),
      "\r\ncluster_current_epoch:", map.data().current_epoch,
      "\r\ncluster_my_epoch:", shard == nullptr ? 0 : shard->epoch, "\r\n",
      BusFields(ctx.family<ClusterFamily>(), state->picture(), ctx.engine().stats.bus_overflows),
      ModuleFields("sent", ctx.engine().stats.module_sent),
      ModuleFields("received", ctx.engine().stats.module_received),
      MigrationFields(ctx.family<ClusterFamily>().migrations), "cluster_enabled:1\r\n");
  if (const auto& fields = ctx.family<ClusterFamily>().health_fields) text += fields();
  ctx.reply().Verbatim("txt", text);
}

void MyId(CommandContext& ctx, Args) {
  ClusterState* state = StateOrRefuse(ctx);
  if (state != nullptr) ctx.reply().Bulk(state->link().self().ToHex());
}

void MyShardId(CommandContext& ctx, Args) {
  ClusterState* state = StateOrRefuse(ctx);
  if (state == nullptr) return;
  const slots::ShardInfo* shard = state->picture().Shown().ShardOf(state->self_id());
  ctx.reply().Bulk((shard == nullptr ? slots::ShardId() : shard->id).ToHex());
}

void KeySlot(CommandContext& ctx, Args args) {
  if (StateOrRefuse(ctx) != nullptr) ctx.reply().Integer(slots::HashSlot(args[2]));
}

void CountKeysInSlot(CommandContext& ctx, Args args) {
  if (StateOrRefuse(ctx) == nullptr) return;
  const std::optional<int64_t> slot = ParseInt64(args[2]);
  if (!slot.has_value()) return ctx.reply().Error(errors::kNotInteger);
  if (*slot < 0 || *slot >= slots::kSlotCount) return ctx.reply().Error("Invalid slot");
  uint64_t keys = ctx.db().slot_size(static_cast<int>(*slot));
  // As in Valkey, the count shows a move's progress on the target and its replicas.
  if (const MigrationManager* moves = ctx.family<ClusterFamily>().running_moves) {
    keys += moves->CountStagedKeys(ctx.db().index(), static_cast<slots::Slot>(*slot));
  }
  ctx.reply().Integer(static_cast<int64_t>(keys));
}

void GetKeysInSlot(CommandContext& ctx, Args args) {
  const ClusterState* const state = StateOrRefuse(ctx);
  if (state == nullptr) return;
  // SAFETY 55. The row has the peers' flags, which do not say that it lists keys.
  if (state->picture().remembered != nullptr) return ctx.reply().Error(errors::kClusterDown);
  const std::optional<int64_t> slot = ParseInt64(args[2]);
  const std::optional<int64_t> count = ParseInt64(args[3]);
  if (!slot.has_value() || !count.has_value()) return ctx.reply().Error(errors::kNotInteger);
  if (*slot < 0 || *slot >= slots::kSlotCount || *count < 0) {
    return ctx.reply().Error("Invalid slot or number of keys");
  }
  Reply::Deferred length = ctx.reply().DeferArray();
  size_t found = 0;
  ctx.db().KeysInSlot(static_cast<int>(*slot), static_cast<size_t>(*count), ctx.now_ms(),
                      [&](const Entry& entry) {
                        ctx.reply().Bulk(entry.key());
                        ++found;
                      });
  ctx.reply().Finish(length, found);
}

void CountFailureReports(CommandContext& ctx, Args args) {
  ClusterState* state = StateOrRefuse(ctx);
  if (state == nullptr) return;
  const std::optional<slots::NodeId> id = slots::NodeId::FromHex(args[2]);
  if (!id.has_value() || state->map().FindNode(*id) == nullptr) {
    return ctx.reply().Error(StrCat("Unknown node ", args[2]));
  }
  const PeerHealth* peer = state->FindPeer(*id);
  ctx.reply().Integer(peer != nullptr && peer->state != gossip::State::kAlive ? 1 : 0);
}

constexpr std::string_view kClusterHelp[] = {
    "CLUSTER <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
    "ADDSLOTS <slot> [<slot> ...]",
    "    Give unowned slots to this node.",
    "ADDSLOTSRANGE <start> <end> [<start> <end> ...]",
    "    The same for ranges.",
    "BUMPEPOCH",
    "    Raise this shard's configuration epoch above all others.",
    "CANCELSLOTMIGRATIONS",
    "    Stop the atomic slot moves that this node sends.",
    "COUNT-FAILURE-REPORTS <node-id>",
    "    Whether the node is taken for failing.",
    "COUNTKEYSINSLOT <slot>",
    "    Number of keys in a slot.",
    "DELSLOTS <slot> [<slot> ...]",
    "    Leave slots without an owner.",
    "DELSLOTSRANGE <start> <end> [<start> <end> ...]",
    "    The same for ranges.",
    "FAILOVER [FORCE|TAKEOVER] [ACCEPT-DATA-LOSS]",
    "    Make this replica take over from its primary.",
    "FLUSHSLOT <slot> [ASYNC|SYNC]",
    "    Remove all keys of a slot from this node.",
    "FLUSHSLOTS",
    "    Leave all of this node's slots without an owner.",
    "FORGET <node-id> [ACCEPT-DATA-LOSS]",
    "    Take a member out of the cluster. ACCEPT-DATA-LOSS frees the slots of a dead shard.",
    "GETKEYSINSLOT <slot> <count>",
    "    Keys of a slot.",
    "GETSLOTMIGRATIONS",
    "    Atomic slot moves that run or have run on this node.",
    "INFO",
    "    State of the cluster.",
    "KEYSLOT <key>",
    "    The slot of a key.",
    "LINKS",
    "    This node's connections to others.",
    "MEET <ip> <port> [<bus-port>]",
    "    Join this node's cluster and the one at that address.",
    "MIGRATESLOTS SLOTSRANGE <start> <end> [<start> <end> ...] NODE <node-id> [...]",
    "    Move slots with their keys to another primary, atomically.",
    "MIGRATION (IMPORT <start> <end> [...]|CANCEL (ID <id>|ALL)|STATUS (ID <id>|ALL))",
    "    Move slots to this node atomically, or stop or show such moves.",
    "MYID",
    "    This node's id.",
    "MYSHARDID",
    "    This node's shard's id.",
    "NODES",
    "    All members, a line each.",
    "REPLICAS <node-id>",
    "    Replicas of a primary.",
    "REPLICATE (<node-id>|NO ONE)",
    "    Make this node a replica of a primary, or an empty primary again.",
    "RESET [HARD|SOFT]",
    "    Leave the cluster.",
    "SAVECONFIG",
    "    Write the cluster's state to disk.",
    "SET-CONFIG-EPOCH <epoch>",
    "    Set the epoch of a node that is alone.",
    "SETSLOT <slot> (IMPORTING <node-id>|MIGRATING <node-id>|STABLE|NODE <node-id>)",
    "    Change a slot's state or owner.",
    "SHARDS",
    "    Slots and nodes of each shard.",
    "SLOT-STATS (SLOTSRANGE <start> <end>|ORDERBY <metric> [LIMIT <count>] [ASC|DESC])",
    "    Keys of slots, and what the slots cost in time, traffic and memory.",
    "SLOTS",
    "    Ranges of slots with their nodes.",
    "HELP",
    "    Prints this help.",
};

void Help(CommandContext& ctx, Args) {
  ctx.reply().Array(std::size(kClusterHelp));
  for (const std::string_view line : kClusterHelp) ctx.reply().Simple(line);
}

}  // namespace slotmesh::node::cluster_commands

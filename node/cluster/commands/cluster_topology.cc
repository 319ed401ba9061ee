// CLUSTER subcommands that describe members and slots. A restarted node that has not reached a
// majority describes the map that it remembers.
#include <optional>
#include <string>
#include <vector>

#include "node/cluster/commands/cluster_family.h"
#include "node/resp/errors.h"
#include "slots/base/strings.h"
#include "slots/redirect.h"

namespace slotmesh::node::cluster_commands {
namespace {

using slots::NodeInfo;
using slots::ShardInfo;

slots::EndpointType Endpoints(CommandContext& ctx) {
  return static_cast<slots::EndpointType>(ctx.engine().config.cluster_preferred_endpoint_type);
}

gossip::State GossipStateOf(const ClusterState& state, const slots::NodeId& node) {
  const PeerHealth* peer = state.FindPeer(node);
  return peer == nullptr ? gossip::State::kAlive : peer->state;
}

std::string NodeFlags(const ClusterState& state, const NodeInfo& node, bool primary) {
  std::string flags = node.id == state.self_id() ? "myself," : "";
  absl::StrAppend(&flags, primary ? "master" : "slave");
  switch (GossipStateOf(state, node.id)) {
    case gossip::State::kAlive:
      break;
    case gossip::State::kSuspect:
      absl::StrAppend(&flags, ",fail?");
      break;
    case gossip::State::kDead:
      absl::StrAppend(&flags, ",fail");
      break;
  }
  if (node.labels.no_failover) absl::StrAppend(&flags, ",nofailover");
  return flags;
}

void AppendSlots(const ShardInfo& shard, std::string* line) {
  for (const slots::SlotRange& range : shard.slots.HashSlots().Ranges()) {
    absl::StrAppend(line, " ", range.first);
    if (range.last != range.first) absl::StrAppend(line, "-", range.last);
  }
}

void AppendOpenSlots(const ClusterState& state, std::string* line) {
  for (const auto& [slot, open] : state.open_slots().all()) {
    if (!open.migrating_to.is_zero()) {
      absl::StrAppend(line, " [", slot, "->-", open.migrating_to.ToHex(), "]");
    } else {
      absl::StrAppend(line, " [", slot, "-<-", open.importing_from.ToHex(), "]");
    }
  }
}

// A node alone that announces no address knows only where its bus listens, which is usually
// loopback. Like Valkey, it then shows an empty host, which means "the host that you connected to".
std::optional<NodeInfo> WithoutHost(CommandContext& ctx, const ClusterState& state) {
  const std::vector<NodeInfo>& members = state.picture().Shown().data().nodes;
  const bool alone = members.size() == 1 && members[0].id == state.self_id();
  if (!alone || !ctx.engine().config.cluster_announce_ip.empty()) return std::nullopt;
  NodeInfo self = state.own_info();
  self.ip.clear();
  return self;
}

// CLUSTER NODES and CLUSTER SHARDS keep the host for clients that reach the node there, because
// scripts read it.
std::optional<NodeInfo> WithoutUselessHost(CommandContext& ctx, const ClusterState& state) {
  std::optional<NodeInfo> self = WithoutHost(ctx, state);
  if (!self.has_value()) return self;
  const std::string& local = ctx.client().local_address;
  const std::string& ip = state.own_info().ip;
  const bool reaches = local.empty() || local.ends_with(":0") ||  // A Unix socket has port 0.
                       local.starts_with(StrCat(ip, ":")) ||
                       local.starts_with(StrCat("[", ip, "]"));
  if (reaches) self.reset();
  return self;
}

// One line of CLUSTER NODES, without its newline.
std::string NodeLine(CommandContext& ctx, const ClusterState& state, const NodeInfo& member) {
  const slots::IpFamily family = FamilyOf(ctx.client());
  const bool tls = ctx.client().tls;
  const std::optional<NodeInfo> lone = WithoutUselessHost(ctx, state);
  const NodeInfo& node = lone.has_value() ? *lone : state.Shown(member);
  const ShardInfo* shard = state.picture().Shown().ShardOf(node.id);
  const bool primary = shard == nullptr || shard->primary == node.id;
  const PeerHealth* peer = state.FindPeer(node.id);
  // Clients avoid a disconnected node, so the lack of a stream that nobody needs does not count.
  const bool connected = peer == nullptr || peer->connected ||
                         (peer->on_demand && peer->state == gossip::State::kAlive);
  std::string line = StrCat(node.id.ToHex(), " ", slots::ClientIp(node, family), ":",
                            slots::RedirectPort(node, tls), "@", node.bus_port);
  if (!node.hostname.empty()) absl::StrAppend(&line, ",", node.hostname);
  absl::StrAppend(
      &line, " ", NodeFlags(state, node, primary), " ",
      primary || shard == nullptr ? "-" : shard->primary.ToHex(), " ",
      peer == nullptr ? 0 : peer->ping_sent_ms, " ", peer == nullptr ? 0 : peer->pong_received_ms,
      " ", shard == nullptr ? 0 : shard->epoch, " ", connected ? "connected" : "disconnected");
  if (primary && shard != nullptr) AppendSlots(*shard, &line);
  if (node.id == state.self_id()) AppendOpenSlots(state, &line);
  return line;
}

// The metadata that the preferred endpoint leaves out: the other names of the node.
// It also holds the zone.
void WriteMetadata(CommandContext& ctx, const NodeInfo& node) {
  Reply& reply = ctx.reply();
  const slots::EndpointType type = Endpoints(ctx);
  const bool ip = type != slots::EndpointType::kIp;
  const bool hostname = type != slots::EndpointType::kHostname && !node.hostname.empty();
  const bool zone = !node.zone.empty();
  reply.Map((ip ? 1 : 0) + (hostname ? 1 : 0) + (zone ? 1 : 0));
  if (ip) {
    reply.Bulk("ip");
    reply.Bulk(slots::ClientIp(node, FamilyOf(ctx.client())));
  }
  if (hostname) {
    reply.Bulk("hostname");
    reply.Bulk(node.hostname);
  }
  if (zone) {
    reply.Bulk("availability-zone");
    reply.Bulk(node.zone);
  }
}

void WriteEndpoint(CommandContext& ctx, const NodeInfo& node) {
  const slots::EndpointType type = Endpoints(ctx);
  if (type == slots::EndpointType::kUnknown) return ctx.reply().Null();
  ctx.reply().Bulk(slots::RedirectHost(node, type, FamilyOf(ctx.client())));
}

void WriteSlotsNode(CommandContext& ctx, const ClusterState& state, const NodeInfo& member) {
  const std::optional<NodeInfo> lone = WithoutHost(ctx, state);
  const NodeInfo& node = lone.has_value() ? *lone : state.Shown(member);
  ctx.reply().Array(4);
  WriteEndpoint(ctx, node);
  ctx.reply().Integer(slots::RedirectPort(node, ctx.client().tls));
  ctx.reply().Bulk(node.id.ToHex());
  WriteMetadata(ctx, node);
}

// A replica gossips offset 0 until it has its primary's data.
bool LacksCopy(const ClusterState& state, const slots::NodeId& replica) {
  const PeerHealth* peer = state.FindPeer(replica);
  return peer != nullptr && peer->replication_offset == 0;
}

// A shard's members that a client may use, the primary first; replicas that are down are left out.
std::vector<const NodeInfo*> UsableMembers(const ClusterState& state, const ShardInfo& shard) {
  std::vector<const NodeInfo*> members;
  if (const NodeInfo* primary = state.picture().Shown().FindNode(shard.primary))
    members.push_back(primary);
  for (const slots::NodeId& replica : shard.replicas) {
    const NodeInfo* node = state.picture().Shown().FindNode(replica);
    if (node == nullptr || !state.IsUp(replica) || LacksCopy(state, replica)) continue;
    members.push_back(node);
  }
  return members;
}

// Clients send no reads to a node that is "loading".
std::string_view NodeHealthOf(CommandContext& ctx, const ClusterState& state,
                              const ShardInfo& shard, const slots::NodeId& node) {
  if (node == state.self_id() && ctx.engine().loading.active) return "loading";
  if (!state.IsUp(node)) return "fail";
  // Without a majority nobody declares a member dead.
  const bool remembered = state.picture().remembered != nullptr;
  if (remembered && GossipStateOf(state, node) != gossip::State::kAlive) return "fail";
  return node != shard.primary && LacksCopy(state, node) ? "loading" : "online";
}

void WriteShardNode(CommandContext& ctx, const ClusterState& state, const ShardInfo& shard,
                    const NodeInfo& member) {
  const std::optional<NodeInfo> lone = WithoutUselessHost(ctx, state);
  const NodeInfo& node = lone.has_value() ? *lone : state.Shown(member);
  Reply& reply = ctx.reply();
  const PeerHealth* peer = state.FindPeer(node.id);
  const bool hostname = !node.hostname.empty();
  const bool zone = !node.zone.empty();
  reply.Map(6 + (hostname ? 1 : 0) + (zone ? 1 : 0) + (node.port != 0 ? 1 : 0) +
            (node.tls_port != 0 ? 1 : 0));
  reply.Bulk("id");
  reply.Bulk(node.id.ToHex());
  if (node.port != 0) {
    reply.Bulk("port");
    reply.Integer(slots::RedirectPort(node, /*tls=*/false));
  }
  if (node.tls_port != 0) {
    reply.Bulk("tls-port");
    reply.Integer(slots::RedirectPort(node, /*tls=*/true));
  }
  reply.Bulk("ip");
  reply.Bulk(slots::ClientIp(node, FamilyOf(ctx.client())));
  reply.Bulk("endpoint");
  WriteEndpoint(ctx, node);
  if (hostname) {
    reply.Bulk("hostname");
    reply.Bulk(node.hostname);
  }
  reply.Bulk("role");
  reply.Bulk(shard.primary == node.id ? "master" : "replica");
  reply.Bulk("replication-offset");
  reply.Integer(peer == nullptr ? static_cast<int64_t>(ctx.engine().journal.offset())
                                : static_cast<int64_t>(peer->replication_offset));
  reply.Bulk("health");
  reply.Bulk(NodeHealthOf(ctx, state, shard, node.id));
  if (zone) {
    reply.Bulk("availability-zone");
    reply.Bulk(node.zone);
  }
}

std::vector<const NodeInfo*> AllMembers(const slots::SlotMap& map, const ShardInfo& shard) {
  std::vector<const NodeInfo*> members;
  for (const NodeInfo& node : map.data().nodes) {
    if (node.shard == shard.id) members.push_back(&node);
  }
  return members;
}

}  // namespace

void Nodes(CommandContext& ctx, Args) {
  const ClusterState* state = StateOrRefuse(ctx);
  if (state == nullptr) return;
  std::string text;
  const slots::SlotMap& map = state->picture().Shown();
  if (map.FindNode(state->self_id()) == nullptr) {
    absl::StrAppend(&text, NodeLine(ctx, *state, state->own_info()), "\n");
  }
  for (const NodeInfo& node : map.data().nodes) {
    absl::StrAppend(&text, NodeLine(ctx, *state, node), "\n");
  }
  ctx.reply().Verbatim("txt", text);
}

void Slots(CommandContext& ctx, Args) {
  const ClusterState* state = StateOrRefuse(ctx);
  if (state == nullptr) return;
  const ClusterPicture& picture = state->picture();
  const std::vector<ServedRange>& served = ctx.family<ClusterFamily>().served_ranges.Of(
      picture.remembered != nullptr ? picture.remembered : picture.map);
  ctx.reply().Array(served.size());
  for (const ServedRange& part : served) {
    const std::vector<const NodeInfo*> members = UsableMembers(*state, *part.shard);
    ctx.reply().Array(2 + members.size());
    ctx.reply().Integer(part.range.first);
    ctx.reply().Integer(part.range.last);
    for (const NodeInfo* node : members) WriteSlotsNode(ctx, *state, *node);
  }
}

void Shards(CommandContext& ctx, Args) {
  const ClusterState* state = StateOrRefuse(ctx);
  if (state == nullptr) return;
  Reply& reply = ctx.reply();
  reply.Array(state->picture().Shown().data().shards.size());
  for (const ShardInfo& shard : state->picture().Shown().data().shards) {
    reply.Map(2);
    reply.Bulk("slots");
    const std::vector<slots::SlotRange> ranges = shard.slots.HashSlots().Ranges();
    reply.Array(ranges.size() * 2);
    for (const slots::SlotRange& range : ranges) {
      reply.Integer(range.first);
      reply.Integer(range.last);
    }
    reply.Bulk("nodes");
    const std::vector<const NodeInfo*> members = AllMembers(state->picture().Shown(), shard);
    reply.Array(members.size());
    for (const NodeInfo* node : members) WriteShardNode(ctx, *state, shard, *node);
  }
}

// One stream carries both directions, which are shown as two links, as Valkey has them.
void Links(CommandContext& ctx, Args) {
  const ClusterState* state = StateOrRefuse(ctx);
  if (state == nullptr) return;
  const auto& bus_stats = ctx.family<ClusterFamily>().bus_stats;
  bus::TransportStats stats = bus_stats == nullptr ? bus::TransportStats() : bus_stats();
  Reply& reply = ctx.reply();
  Reply::Deferred length = reply.DeferArray();
  size_t count = 0;
  for (const PeerHealth& peer : state->picture().peers) {
    if (!peer.connected) continue;
    for (const std::string_view direction : {"to", "from"}) {
      const auto queued =
          static_cast<int64_t>(direction == "to" ? stats.queued_bytes[peer.node] : 0);
      ++count;
      reply.Map(6);
      reply.Bulk("direction");
      reply.Bulk(direction);
      reply.Bulk("node");
      reply.Bulk(peer.node.ToHex());
      reply.Bulk("create-time");
      reply.Integer(peer.connected_since_ms);
      reply.Bulk("events");
      reply.Bulk("rw");
      reply.Bulk("send-buffer-allocated");
      reply.Integer(queued);
      reply.Bulk("send-buffer-used");
      reply.Integer(queued);
    }
  }
  reply.Finish(length, count);
}

void Replicas(CommandContext& ctx, Args args) {
  const ClusterState* state = StateOrRefuse(ctx);
  if (state == nullptr) return;
  const std::optional<slots::NodeId> id = slots::NodeId::FromHex(args[2]);
  const ShardInfo* shard = id.has_value() ? state->picture().Shown().ShardOf(*id) : nullptr;
  if (!id.has_value() || state->picture().Shown().FindNode(*id) == nullptr) {
    return ctx.reply().Error(StrCat("Unknown node ", args[2]));
  }
  if (shard == nullptr || shard->primary != *id) {
    return ctx.reply().Error("The specified node is not a master");
  }
  ctx.reply().Array(shard->replicas.size());
  for (const slots::NodeId& replica : shard->replicas) {
    const NodeInfo* node = state->picture().Shown().FindNode(replica);
    ctx.reply().Bulk(node == nullptr ? "" : NodeLine(ctx, *state, *node));
  }
}

}  // namespace slotmesh::node::cluster_commands

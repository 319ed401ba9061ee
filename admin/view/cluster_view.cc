#include "admin/view/cluster_view.h"

#include <algorithm>

#include "slots/base/host_port.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {

std::string_view NameOf(NodeHealth health) {
  switch (health) {
    case NodeHealth::kOnline:
      return "online";
    case NodeHealth::kSuspected:
      return "suspected";
    case NodeHealth::kFailed:
      return "failed";
    case NodeHealth::kJoining:
      return "joining";
    case NodeHealth::kUnreachable:
      return "unreachable";
  }
  return "unknown";
}

std::string_view NameOf(NodeRole role) {
  constexpr std::string_view kNames[] = {"none", "primary", "replica", "arbiter"};
  return kNames[static_cast<size_t>(role)];
}

absl::Status CheckRole(const std::string& member, NodeRole role, const std::string& expected) {
  if (expected.empty() || expected == NameOf(role)) return absl::OkStatus();
  return absl::FailedPreconditionError(
      StrCat("the role of ", member, " is ", NameOf(role), ", and not ", expected));
}

std::string_view NameOf(LinkState link) {
  constexpr std::string_view kNames[] = {"", "up", "syncing", "down"};
  return kNames[static_cast<size_t>(link)];
}

std::string AddressOf(const slots::NodeInfo& node) {
  const uint16_t port = node.port != 0 ? node.port : node.tls_port;
  if (port == 0) return node.id.ToHex();
  return JoinHostPort(node.ip, port);
}

bool SharesAddress(const slots::SlotMap& map, const slots::NodeInfo& node) {
  return std::ranges::any_of(map.data().nodes, [&](const slots::NodeInfo& other) {
    return other.port == node.port && other.tls_port == node.tls_port && other.ip == node.ip &&
           other.id != node.id;
  });
}

std::string UniqueName(const slots::SlotMap& map, const slots::NodeInfo& node) {
  return SharesAddress(map, node) ? node.id.ToHex() : AddressOf(node);
}

const NodeState& ClusterView::StateOf(const slots::NodeId& id) const {
  static const NodeState kUnknown;
  const auto found = std::lower_bound(
      nodes.begin(), nodes.end(), id,
      [](const NodeState& state, const slots::NodeId& wanted) { return state.id < wanted; });
  return found != nodes.end() && found->id == id ? *found : kUnknown;
}

const NodeState* ClusterView::ReportedLeader() const {
  const NodeState* leader = nullptr;
  uint64_t term = 0;
  for (const NodeState& state : nodes) {
    if (state.health != NodeHealth::kOnline || !state.report.has_value()) continue;
    if (state.report->leader_term <= term) continue;
    term = state.report->leader_term;
    leader = &state;
  }
  return leader;
}

const slots::WholeDatabase* ClusterView::FindDatabase(slots::Slot slot) const {
  const auto found = std::ranges::lower_bound(databases, slot, {}, &slots::WholeDatabase::slot);
  return found != databases.end() && found->slot == slot ? &*found : nullptr;
}

const slots::WholeDatabase* ClusterView::FindDatabase(const slots::DatabaseName& name) const {
  const auto found = std::ranges::find(databases, name, &slots::WholeDatabase::name);
  return found == databases.end() ? nullptr : &*found;
}

bool ClusterView::IsSynced(const slots::ShardInfo& shard) const {
  return std::binary_search(synced_shards.begin(), synced_shards.end(), shard.id);
}

bool ClusterView::LacksSyncedWrites(const slots::ShardInfo& shard,
                                    const slots::NodeId& replica) const {
  return IsSynced(shard) &&
         !std::binary_search(shard.in_sync.begin(), shard.in_sync.end(), replica);
}

LinkState ClusterView::LinkOf(const slots::NodeId& replica) const {
  const NodeState& state = StateOf(replica);
  if (state.health != NodeHealth::kOnline) return LinkState::kUnknown;
  if (state.report.has_value()) {
    if (state.report->Has(Symptom::kLinkDown)) return LinkState::kDown;
    if (state.report->Has(Symptom::kLinkSyncing)) return LinkState::kSyncing;
    if (state.report->Has(Symptom::kLoading)) return LinkState::kUnknown;
  }
  if (const slots::ShardInfo* const shard = map->ShardOf(replica)) {
    const std::optional<HealthReport>& primary = StateOf(shard->primary).report;
    if (primary.has_value() && std::ranges::contains(primary->silent_replicas, replica)) {
      return LinkState::kDown;
    }
  }
  // A replica that has restarted without a majority has neither a link nor a symptom.
  return state.report.has_value() && state.replication_offset > 0 ? LinkState::kUp
                                                                  : LinkState::kUnknown;
}

CopyState ClusterView::CopyOf(const slots::NodeId& replica) const {
  const NodeState& state = StateOf(replica);
  const slots::ShardInfo* const shard = map->ShardOf(replica);
  if (shard == nullptr || state.health != NodeHealth::kOnline) return CopyState::kNone;
  // A replica that loads data, or runs an older release, reports only the number of all its keys.
  const uint64_t all_keys = state.report.has_value() ? state.report->keys : 0;
  return node::CopyStateOf({.offset = state.replication_offset,
                            .shard_keys = state.shard_keys.value_or(all_keys),
                            .lacks_synced_writes = LacksSyncedWrites(*shard, replica)});
}

uint64_t ClusterView::LagOf(const slots::NodeId& replica) const {
  const slots::ShardInfo* const shard = map->ShardOf(replica);
  if (shard == nullptr) return 0;
  // A node with a copy reports an offset of at least 1, even if nothing was ever written.
  const uint64_t copied = std::max<uint64_t>(StateOf(replica).replication_offset, 1);
  return std::max(StateOf(shard->primary).replication_offset, copied) - copied;
}

std::optional<uint32_t> ClusterView::BackupAgeSeconds() const {
  std::optional<uint32_t> highest;
  for (const slots::ShardInfo& shard : map->data().shards) {
    const NodeState& primary = StateOf(shard.primary);
    if (shard.slots.empty() || !primary.report) continue;
    if (!primary.report->backup_age_seconds) return std::nullopt;  // A moment needs all shards.
    const bool silent = primary.health != NodeHealth::kOnline;
    const auto since = static_cast<uint32_t>(silent ? absl::ToInt64Seconds(primary.heard_ago) : 0);
    highest = std::max(highest.value_or(0), *primary.report->backup_age_seconds + since);
  }
  return highest;
}

bool Shows(const ClusterView& view, const slots::NodeId& id, Symptom symptom) {
  const NodeState& state = view.StateOf(id);
  return state.health == NodeHealth::kOnline && state.report.has_value() &&
         state.report->Has(symptom);
}

}  // namespace slotmesh::admin

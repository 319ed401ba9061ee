#include "admin/session/choose.h"

#include <algorithm>
#include <tuple>

#include "admin/rpc/wire_enums.h"
#include "slots/base/host_port.h"

namespace slotmesh::admin {

uint32_t ClientPort(const wire::Node& node) {
  return node.port() != 0 ? node.port() : node.tls_port();
}

std::string AddressText(const wire::Node& node) {
  if (ClientPort(node) == 0) return node.id();
  return JoinHostPort(node.host(), ClientPort(node));
}

absl::StatusOr<const wire::Node*> FindMember(const wire::ClusterStatus& status,
                                             const std::string& name, const ResolveHost& resolve) {
  std::vector<MemberNames> members;
  for (const wire::Node& node : status.nodes()) {
    members.push_back({.id = node.id(),
                       .shard = IsPrimary(node) ? node.shard() : "",
                       .ip = node.host(),
                       .hostname = node.hostname(),
                       .port = static_cast<uint16_t>(node.port()),
                       .tls_port = static_cast<uint16_t>(node.tls_port())});
  }
  const absl::StatusOr<size_t> index = FindNamed(members, name, resolve);
  if (!index.ok()) return index.status();
  return &status.nodes(static_cast<int>(*index));
}

const wire::Node* FindById(const wire::ClusterStatus& status, const std::string& id) {
  for (const wire::Node& node : status.nodes()) {
    if (node.id() == id) return &node;
  }
  return nullptr;
}

const wire::Node* SelfOf(const wire::ClusterStatus& status) {
  const auto self = std::ranges::find_if(status.nodes(), &wire::Node::myself);
  return self == status.nodes().end() ? nullptr : &*self;
}

std::vector<const wire::Node*> SortedByAddress(const wire::ClusterStatus& status) {
  std::vector<const wire::Node*> nodes;
  for (const wire::Node& node : status.nodes()) nodes.push_back(&node);
  std::stable_sort(nodes.begin(), nodes.end(), [](const wire::Node* a, const wire::Node* b) {
    return std::make_pair(a->host(), ClientPort(*a)) < std::make_pair(b->host(), ClientPort(*b));
  });
  return nodes;
}

const wire::Node* PrimaryOf(const wire::ClusterStatus& status, const std::string& shard) {
  for (const wire::Node& node : status.nodes()) {
    if (node.shard() == shard && IsPrimary(node)) return &node;
  }
  return nullptr;
}

std::string PrimaryIdOf(const wire::ClusterStatus& status, const wire::Node& node) {
  if (!IsReplica(node)) return "";
  const wire::Node* primary = FindById(status, node.primary());
  if (primary == nullptr) primary = PrimaryOf(status, node.shard());  // Older nodes omit the field.
  return primary == nullptr ? "" : primary->id();
}

const wire::Node* BestReplica(const wire::ClusterStatus& status, const std::string& shard,
                              absl::FunctionRef<bool(const wire::Node&)> is_candidate) {
  const auto rank = [](const wire::Node& node) {
    return std::tuple(CopyOf(node), !node.lacks_synced_writes(), LinkOf(node) == LinkState::kUp,
                      !node.no_failover(), node.replication_offset(), node.kept_offset(),
                      node.shard_keys());
  };
  const wire::Node* best = nullptr;
  for (const wire::Node& node : status.nodes()) {
    const bool able = node.shard() == shard && IsReplica(node) && IsOnline(node) &&
                      CopyOf(node) != CopyState::kNone;
    if (!able || node.lacks_module() || !is_candidate(node)) continue;
    if (best == nullptr || rank(node) > rank(*best)) best = &node;
  }
  return best;
}

std::vector<std::string> RestartOrder(const wire::ClusterStatus& status) {
  std::vector<const wire::Node*> nodes;
  for (const wire::Node& node : status.nodes()) nodes.push_back(&node);
  const auto place = [](const wire::Node* node) {
    const bool has_shard = IsPrimary(*node) || IsReplica(*node);
    return std::make_tuple(has_shard ? node->shard() : "", IsPrimary(*node), node->id());
  };
  std::sort(nodes.begin(), nodes.end(),
            [&](const wire::Node* a, const wire::Node* b) { return place(a) < place(b); });
  std::vector<std::string> ids;
  for (const wire::Node* node : nodes) ids.push_back(node->id());
  return ids;
}

}  // namespace slotmesh::admin

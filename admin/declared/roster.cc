#include "admin/declared/roster.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "admin/diagnosis/shard_health.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

constexpr uint32_t kNoLimit = UINT32_MAX;

uint32_t LimitOf(const NodeState& state) {
  const bool set = state.report.has_value() && state.report->ordinal_limit != 0;
  return set ? state.report->ordinal_limit : kNoLimit;
}

// A live member's limit applies to all members, so the first stop hook reveals the whole
// scale-down. A dead member's limit may be out of date, and applies only to that member.
Member::Fate FateOf(const slots::NodeInfo& node, const NodeState& state, uint32_t live_limit,
                    const std::set<std::string_view>& live_names) {
  if (node.hostname.empty()) return Member::Fate::kStays;
  const std::string_view name = NameIn(node.hostname);
  const bool failed = state.health == NodeHealth::kFailed;
  if (failed && live_names.contains(name)) return Member::Fate::kReplaced;
  const std::optional<uint32_t> ordinal = OrdinalOf(name);
  const bool beyond = ordinal.has_value() && *ordinal >= std::min(live_limit, LimitOf(state));
  return beyond && !node.arbiter ? Member::Fate::kLeaves : Member::Fate::kStays;
}

std::vector<Member> Classify(const ClusterView& view) {
  uint32_t live_limit = kNoLimit;
  std::set<std::string_view> live_names;
  for (const slots::NodeInfo& node : view.map->data().nodes) {
    const NodeState& state = view.StateOf(node.id);
    if (state.health != NodeHealth::kOnline || !state.report.has_value()) continue;
    live_limit = std::min(live_limit, LimitOf(state));
    live_names.insert(NameIn(node.hostname));
  }
  std::vector<Member> members;
  for (const slots::NodeInfo& node : view.map->data().nodes) {
    const NodeState& state = view.StateOf(node.id);
    const slots::ShardInfo* const shard = view.map->FindShard(node.shard);
    const bool online = state.health == NodeHealth::kOnline;
    members.push_back({.node = &node,
                       .place = PlaceOf(view, node),
                       .fate = FateOf(node, state, live_limit, live_names),
                       .online = online,
                       .reports_limit = online && LimitOf(state) != kNoLimit,
                       .primary = shard != nullptr && shard->primary == node.id,
                       .has_data = HasShardData(view, node.id)});
  }
  std::sort(members.begin(), members.end(), [](const Member& a, const Member& b) {
    return std::tie(a.node->hostname, a.node->id) < std::tie(b.node->hostname, b.node->id);
  });
  return members;
}

}  // namespace

Risk RiskWith(const Member& member, const MemberList& group) {
  std::vector<Place> others;
  for (const Member* other : group) {
    if (other != &member) others.push_back(other->place);
  }
  return AddedRisk(std::move(others), member.place);
}

bool Group::complete() const {
  return std::all_of(staying.begin(), staying.end(), [](const Member* m) { return m->has_data; });
}

Roster::Roster(const Declaration& declared, const ClusterView& view) : members_(Classify(view)) {
  for (const Member& primary : members_) {
    if (primary.stays() && !primary.node->arbiter) ++staying_;
    if (!primary.primary) continue;
    Group group{.shard = view.map->FindShard(primary.node->shard), .primary = &primary};
    for (const Member& member : members_) {
      if (member.node->shard != group.shard->id) continue;
      if (!member.primary) group.replicas.push_back(&member);
      if (member.stays()) group.staying.push_back(&member);
    }
    const bool whole = declared.replicas == 0 && primary.stays();
    if (whole || !group.shard->slots.empty() || !group.replicas.empty()) {
      groups_.push_back(std::move(group));
    } else if (primary.stays() && primary.has_data) {
      spares_.push_back(&primary);
    }
  }
}

const Group* Roster::GroupOf(const Member& member) const {
  const auto found = std::find_if(groups_.begin(), groups_.end(), [&](const Group& group) {
    return group.shard->id == member.node->shard;
  });
  return found == groups_.end() ? nullptr : &*found;
}

}  // namespace slotmesh::admin

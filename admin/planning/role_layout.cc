#include "admin/planning/role_layout.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "slots/encoding.h"

namespace slotmesh::admin {
namespace {

// The change of a shard's risk if its copy at `index` were at `place`.
Risk ChangeOfRisk(std::vector<Place>& copies, size_t index, const Place& place) {
  const Risk before = RiskOf(copies);
  const Place original = std::exchange(copies[index], place);
  const Risk after = RiskOf(copies);
  copies[index] = original;
  return after - before;
}

}  // namespace

Place PlaceOf(const ClusterView& view, const slots::NodeInfo& member) {
  // A new member's label reaches the ledger only after its shard, and may follow its first report.
  const std::optional<HealthReport>& report = view.StateOf(member.id).report;
  return {.machine = view.machines.Of(member),
          .zone = member.zone.empty() ? 0 : slots::Checksum(member.zone),
          .standby =
              member.labels.no_failover || (report.has_value() && report->Has(Symptom::kStandby))};
}

Risk RiskOfPair(const Place& a, const Place& b) {
  return (a.machine == b.machine ? kRiskOfSharedMachine : 0) +
         (a.standby && b.standby ? kRiskOfTwoStandbys : 0) +
         (a.zone != 0 && a.zone == b.zone ? kRiskOfSharedZone : 0);
}

Risk RiskOf(absl::Span<const Place> copies) {
  Risk risk = 0;
  bool one_machine = copies.size() > 1;
  for (size_t i = 1; i < copies.size(); ++i) {
    one_machine = one_machine && copies[i].machine == copies[0].machine;
    for (size_t j = 0; j < i; ++j) risk += RiskOfPair(copies[i], copies[j]);
  }
  return risk + (one_machine ? kRiskOfOneMachine : 0);
}

Risk AddedRisk(std::vector<Place> copies, const Place& added) {
  const Risk before = RiskOf(copies);
  copies.push_back(added);
  return RiskOf(copies) - before;
}

RoleLayout RoleLayout::Of(const ClusterView& view) {
  const std::vector<slots::NodeInfo>& nodes = view.map->data().nodes;
  const auto index_of = [&](const slots::NodeId& id) -> size_t {
    return view.map->FindNode(id) - nodes.data();
  };
  RoleLayout layout;
  for (const slots::NodeInfo& node : nodes) layout.places.push_back(PlaceOf(view, node));
  for (const slots::ShardInfo& shard : view.map->data().shards) {
    if (shard.primary.is_zero()) continue;
    ShardMembers copies{.members = {index_of(shard.primary)}, .has_slots = !shard.slots.empty()};
    for (const slots::NodeId& replica : shard.replicas) copies.members.push_back(index_of(replica));
    layout.shards.push_back(std::move(copies));
  }
  // A dry run draws other ids than the real run, and must show the same plan.
  std::ranges::stable_sort(layout.shards, {}, [&](const ShardMembers& shard) {
    const slots::NodeInfo& primary = nodes[shard.members.front()];
    return std::tie(primary.bus_port, primary.ip);
  });
  return layout;
}

std::vector<Place> RoleLayout::PlacesOf(size_t shard) const {
  std::vector<Place> result;
  for (const size_t member : shards[shard].members) result.push_back(places[member]);
  return result;
}

std::optional<size_t> RoleLayout::SuccessorIn(size_t shard) const {
  const std::vector<size_t>& members = shards[shard].members;
  for (size_t i = 1; i < members.size() && !shards[shard].keeps_primary; ++i) {
    if (!places[members[i]].standby) return members[i];
  }
  return std::nullopt;
}

bool RoleLayout::CanLeave(size_t shard, size_t member) const {
  const ShardMembers& copies = shards[shard];
  if (member != copies.members.front() || SuccessorIn(shard).has_value()) return true;
  return copies.members.size() == 1 && !copies.has_slots && !copies.keeps_primary;
}

std::optional<Exchange> RoleLayout::BestExchange(
    size_t shard, absl::FunctionRef<bool(size_t)> may_partner) const {
  std::vector<Place> own = PlacesOf(shard);
  if (RiskOf(own) == 0) return std::nullopt;
  std::optional<Exchange> best;
  std::tuple<Risk, bool, int> lowest;
  for (size_t partner = 0; partner < shards.size(); ++partner) {
    if (partner == shard || !may_partner(partner)) continue;
    std::vector<Place> other = PlacesOf(partner);
    for (size_t i = 0; i < own.size(); ++i) {
      for (size_t j = 0; j < other.size(); ++j) {
        const Exchange::Side first{shard, shards[shard].members[i]};
        const Exchange::Side second{partner, shards[partner].members[j]};
        if (own[i] == other[j] || !CanLeave(shard, first.member) ||
            !CanLeave(partner, second.member)) {
          continue;
        }
        const Risk change = ChangeOfRisk(own, i, other[j]) + ChangeOfRisk(other, j, own[i]);
        const int hand_overs = (i == 0 ? 1 : 0) + (j == 0 ? 1 : 0);
        const std::tuple cost(change, shards[partner].has_slots, hand_overs);
        if (change >= 0 || (best.has_value() && cost >= lowest)) continue;
        lowest = cost;
        best = Exchange{first, second, -change};
      }
    }
  }
  return best;
}

std::vector<slots::ShardId> ShardsToSeparate(const ClusterView& view) {
  // Slots without an owner are an outage, which any shard may end.
  if (view.map->assigned_slots() < slots::kSlotCount) return {};
  const RoleLayout layout = RoleLayout::Of(view);
  std::vector<slots::ShardId> found;
  for (size_t i = 0; i < layout.shards.size(); ++i) {
    if (layout.shards[i].has_slots || RiskOf(layout.PlacesOf(i)) < kRiskOfSharedMachine) continue;
    const std::optional<Exchange> exchange = layout.BestExchange(i);
    if (!exchange.has_value() || !exchange->separates_machines()) continue;
    found.push_back(view.map->data().nodes[layout.shards[i].members.front()].shard);
  }
  return found;
}

}  // namespace slotmesh::admin

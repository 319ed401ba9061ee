#include "slots/ledger/voter_placement.h"

#include <algorithm>
#include <functional>
#include <limits>
#include <map>
#include <string>
#include <string_view>

namespace slotmesh::ledger {

VoterPlacement::VoterPlacement(const slots::SlotMapData& map, const slots::Machines& machines,
                               const Nodes& candidates, size_t wanted) {
  Nodes primaries;
  for (const slots::ShardInfo& shard : map.shards) {
    if (!shard.slots.empty()) primaries.insert(shard.primary);
  }
  std::array<std::map<std::string, size_t>, kDomains> indexes;
  for (const slots::NodeInfo& node : map.nodes) {
    if (!candidates.contains(node.id)) continue;
    // A member without a shard shares its data with nobody.
    const std::string_view shard = node.shard.is_zero() ? node.id.bytes() : node.shard.bytes();
    const std::string machine = std::to_string(machines.Of(node));
    const std::array<std::string_view, kDomains> names = {node.zone, machine, shard};
    Candidate candidate{
        .id = node.id, .arbiter = node.arbiter, .primary = primaries.contains(node.id)};
    for (size_t kind = 0; kind < kDomains; ++kind) {
      candidate.domain[kind] =
          indexes[kind].emplace(names[kind], indexes[kind].size()).first->second;
    }
    candidates_.push_back(candidate);
  }
  for (size_t kind = 0; kind < kDomains; ++kind) no_voters_[kind].resize(indexes[kind].size());
  const Counts members = Count(candidates);
  const int minority = (static_cast<int>(wanted) - 1) / 2;
  for (const Domain kind : {kZone, kMachine}) {
    size_t places = 0;
    for (const int count : members[kind]) places += static_cast<size_t>(std::min(count, minority));
    limit_[kind] = places >= wanted ? minority : std::numeric_limits<int>::max();
  }
}

void VoterPlacement::Add(Counts& counts, const Candidate& candidate, int votes) {
  for (size_t kind = 0; kind < kDomains; ++kind) counts[kind][candidate.domain[kind]] += votes;
}

VoterPlacement::Counts VoterPlacement::Count(const Nodes& voters) const {
  Counts counts = no_voters_;
  for (const Candidate& candidate : candidates_) {
    if (voters.contains(candidate.id)) Add(counts, candidate, 1);
  }
  return counts;
}

VoterPlacement::Cost VoterPlacement::CostOfAdding(const Counts& counts,
                                                  const Candidate& candidate) const {
  const auto beside = [&](Domain kind) { return counts[kind][candidate.domain[kind]]; };
  const auto exceeds = [&](Domain kind) { return beside(kind) >= limit_[kind] ? 1 : 0; };
  return {exceeds(kZone),
          exceeds(kMachine),
          candidate.arbiter ? 0 : 1,
          candidate.primary ? 0 : 1,
          beside(kZone),
          beside(kMachine),
          beside(kShard)};
}

VoterPlacement::Choice VoterPlacement::Cheapest(const Counts& counts, const Nodes& voters) const {
  Choice best;
  for (const Candidate& candidate : candidates_) {
    const Cost cost = CostOfAdding(counts, candidate);
    if (best.candidate != nullptr && cost >= best.cost) continue;
    if (!voters.contains(candidate.id)) best = {&candidate, cost};
  }
  return best;
}

std::optional<slots::NodeId> VoterPlacement::BestAddition(const Nodes& voters) const {
  const Choice best = Cheapest(Count(voters), voters);
  return best.candidate == nullptr ? std::nullopt : std::optional(best.candidate->id);
}

std::optional<slots::NodeId> VoterPlacement::BestRemoval(const Nodes& voters,
                                                         const slots::NodeId& leader) const {
  Counts counts = Count(voters);
  Choice worst;
  for (const Candidate& voter : candidates_) {
    if (!voters.contains(voter.id)) continue;
    Add(counts, voter, -1);
    const Cost cost = CostOfAdding(counts, voter);
    Add(counts, voter, 1);
    const bool is_worse = worst.candidate == nullptr || cost > worst.cost;
    if (is_worse || (cost == worst.cost && voter.id != leader)) worst = {&voter, cost};
  }
  return worst.candidate == nullptr ? std::nullopt : std::optional(worst.candidate->id);
}

std::optional<slots::NodeId> VoterPlacement::BestReplacement(const Nodes& voters) const {
  Counts counts = Count(voters);
  Choice best;  // Its cost is the change of the set's cost.
  for (const Candidate& voter : candidates_) {
    if (!voters.contains(voter.id)) continue;
    Add(counts, voter, -1);
    Choice other = Cheapest(counts, voters);
    const Cost saved = CostOfAdding(counts, voter);
    Add(counts, voter, 1);
    if (other.candidate == nullptr) return std::nullopt;
    std::transform(other.cost.begin(), other.cost.end(), saved.begin(), other.cost.begin(),
                   std::minus<>());
    if (other.cost < best.cost) best = other;
  }
  return best.candidate == nullptr ? std::nullopt : std::optional(best.candidate->id);
}

}  // namespace slotmesh::ledger

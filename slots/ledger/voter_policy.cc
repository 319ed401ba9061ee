#include "slots/ledger/voter_policy.h"

#include <algorithm>
#include <optional>

#include "slots/ledger/voter_placement.h"

namespace slotmesh::ledger {
namespace {

// The ledger survives the loss of any two members with this many voters.
constexpr size_t kVotersUsual = 5;

bool IsMember(const VoterFacts& facts, const NodeId& node) {
  return std::any_of(facts.map->nodes.begin(), facts.map->nodes.end(),
                     [&node](const slots::NodeInfo& info) { return info.id == node; });
}

// Alive, and (as far as it is known) still on the disk that it had.
bool Answers(const VoterFacts& facts, const Server& server) {
  const auto told = facts.servers.find(server.node);
  if (told != facts.servers.end() && told->second != server.id) return false;
  return facts.alive.count(server.node) > 0;
}

// And a member to stay.
bool IsGood(const VoterFacts& facts, const Server& server) {
  return Answers(facts, server) && facts.leaving.count(server.node) == 0 &&
         IsMember(facts, server.node);
}

// The change, unless it could not be committed: by those of the next voters who are there.
VoterStep StepTo(const VoterFacts& facts, Configuration next) {
  const auto there = std::ranges::count_if(next.voters, [&facts](const Server& voter) {
    return Answers(facts, voter) && !facts.lagging.contains(voter.id);
  });
  if (static_cast<size_t>(there) < next.majority()) return KeepVoters{};
  return ChangeVoters{std::move(next)};
}

Configuration Without(const Configuration& configuration, ServerId id) {
  Configuration next = configuration;
  const auto is_it = [id](const Server& server) { return server.id == id; };
  std::erase_if(next.voters, is_it);
  std::erase_if(next.learners, is_it);
  return next;
}

void Insert(std::vector<Server>& list, const Server& server) {
  list.insert(std::upper_bound(list.begin(), list.end(), server), server);
}

// The nodes of those `servers` that are good.
VoterPlacement::Nodes GoodNodes(const VoterFacts& facts, const std::vector<Server>& servers) {
  VoterPlacement::Nodes nodes;
  for (const Server& server : servers) {
    if (IsGood(facts, server)) nodes.insert(server.node);
  }
  return nodes;
}

VoterStep AddLearner(const VoterFacts& facts, const NodeId& node) {
  const auto server = facts.servers.find(node);
  if (server == facts.servers.end()) return InviteNode{node};
  Configuration next = *facts.configuration;
  Insert(next.learners, {server->second, node});
  return StepTo(facts, std::move(next));
}

// Gives the first learner a vote, once `together` learners have caught up.
VoterStep PromoteLearner(const VoterFacts& facts, size_t together) {
  const Configuration& now = *facts.configuration;
  const auto caught_up = [&](const Server& learner) {
    return facts.caught_up.contains(learner.id);
  };
  if (now.learners.size() != together || !std::ranges::all_of(now.learners, caught_up)) {
    return KeepVoters{};
  }
  Configuration next = Without(now, now.learners.front().id);
  Insert(next.voters, now.learners.front());
  return StepTo(facts, std::move(next));
}

// The voter that loses its vote. Null if all keep theirs.
const Server* Superfluous(const VoterFacts& facts, const VoterPlacement& placement, size_t wanted) {
  const std::vector<Server>& voters = facts.configuration->voters;
  if (voters.size() == 1) return nullptr;
  const bool too_many = voters.size() > wanted;
  for (const Server& voter : voters) {
    const bool leaves = facts.leaving.contains(voter.node) || !IsMember(facts, voter.node);
    if (leaves || (too_many && !IsGood(facts, voter))) return &voter;
  }
  if (!too_many) return nullptr;
  const std::optional<NodeId> node = placement.BestRemoval(GoodNodes(facts, voters), facts.leader);
  return node.has_value() ? &*std::ranges::find(voters, *node, &Server::node) : nullptr;
}

}  // namespace

size_t WantedVoters(const slots::SlotMapData& map, size_t members, size_t fixed_voters) {
  const auto primaries = static_cast<size_t>(std::ranges::count_if(
      map.shards, [](const slots::ShardInfo& shard) { return !shard.slots.empty(); }));
  const auto arbiters =
      static_cast<size_t>(std::ranges::count(map.nodes, true, &slots::NodeInfo::arbiter));
  size_t wanted = std::max(kVotersUsual, primaries | 1);
  if (primaries > 1) wanted = std::min(wanted, 2 * (primaries + arbiters) - 1);
  wanted = std::min({fixed_voters != 0 ? fixed_voters : wanted, members, kVotersMax});
  return wanted == 0 ? 0 : (wanted - 1) | 1;
}

VoterStep NextVoterStep(const VoterFacts& facts) {
  const Configuration& now = *facts.configuration;
  for (const Server& learner : now.learners) {
    if (!IsGood(facts, learner)) return StepTo(facts, Without(now, learner.id));
  }
  size_t members = 0;
  VoterPlacement::Nodes candidates;
  for (const slots::NodeInfo& node : facts.map->nodes) {
    if (facts.leaving.contains(node.id)) continue;
    ++members;
    if (facts.alive.contains(node.id)) candidates.insert(node.id);
  }
  const size_t wanted = WantedVoters(*facts.map, members, facts.fixed_voters);
  const VoterPlacement placement(*facts.map, facts.machines, candidates, wanted);
  VoterPlacement::Nodes taken = GoodNodes(facts, now.voters);
  const size_t good = taken.size();
  const bool whole = good == now.voters.size();
  // A new voter is added before the old one is removed, so the number is one too high for a moment.
  const std::optional<NodeId> better =
      whole && good == wanted ? placement.BestReplacement(taken) : std::nullopt;
  size_t missing = better.has_value() ? 1 : wanted - std::min(wanted, good);
  if (now.voters.size() > wanted) missing = 0;
  const size_t together = std::min<size_t>(missing, whole && good % 2 == 1 ? 2 : 1);
  if (now.learners.size() > together) return StepTo(facts, Without(now, now.learners.back().id));
  if (now.learners.size() < together) {
    taken.merge(GoodNodes(facts, now.learners));
    const std::optional<NodeId> node = better.has_value() ? better : placement.BestAddition(taken);
    if (node.has_value()) return AddLearner(facts, *node);
  }
  if (!now.learners.empty()) return PromoteLearner(facts, together);
  const Server* const voter = Superfluous(facts, placement, wanted);
  return voter == nullptr ? KeepVoters{} : StepTo(facts, Without(now, voter->id));
}

}  // namespace slotmesh::ledger

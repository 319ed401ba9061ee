#include "admin/declared/member_placement.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>
#include <vector>

#include "admin/planning/role_plan.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

using Kind = LayoutStep::Kind;

// A member that could join another shard.
struct Candidate {
  const Member* member = nullptr;
  const Group* from = nullptr;  // Null for a spare.
};

int Surplus(const Declaration& declared, const Group& group) {
  const bool alive = std::all_of(group.staying.begin(), group.staying.end(),
                                 [](const Member* member) { return member->online; });
  if (!alive || !group.serves()) return 0;
  return std::max(0, static_cast<int>(group.staying.size()) - declared.shard_size());
}

std::vector<Candidate> SurplusMembers(const Declaration& declared, const Roster& roster) {
  std::vector<Candidate> candidates;
  for (const Group& group : roster.groups()) {
    if (Surplus(declared, group) == 0) continue;
    for (const Member* member : group.staying) candidates.push_back({member, &group});
  }
  return candidates;
}

// Lower is better. Among equal risks a spare is cheapest, and a primary needs a hand-over first.
std::tuple<Risk, bool, bool> CostOf(const Candidate& candidate, const MemberList& target) {
  const Member& member = *candidate.member;
  if (candidate.from == nullptr) return {RiskWith(member, target), false, false};
  return {RiskWith(member, target) - RiskWith(member, candidate.from->staying), true,
          member.primary};
}

// The step that must precede the candidate's move. Absent if it can move now.
std::optional<LayoutStep> Release(const Candidate& candidate) {
  if (candidate.from == nullptr) return std::nullopt;
  if (!candidate.from->complete()) {
    return WaitStep(
        StrCat("a replica of ", candidate.from->primary->node->hostname, " is taking its copy"));
  }
  if (candidate.member->primary) return HandOver(*candidate.from);
  return std::nullopt;
}

LayoutStep Replicate(const Member& member, const Group& group) {
  return {.kind = Kind::kReplicate,
          .text = StrCat("making ", member.node->hostname, " a replica of ",
                         group.primary->node->hostname),
          .replicas = {{member.node->id, group.shard->id}}};
}

// If `spare` fits badly into `target`, it can join another shard and free a member that fits
// better. That shard never has fewer copies than before. Each exchange lowers the total risk.
std::optional<LayoutStep> JoinElsewhere(const Declaration& declared, const Roster& roster,
                                        const Member& spare, const MemberList& target) {
  Risk lowest = RiskWith(spare, target);
  if (lowest <= 0 || !SurplusMembers(declared, roster).empty()) return std::nullopt;
  const Group* best = nullptr;
  for (const Group& group : roster.groups()) {
    const bool full = std::cmp_equal(group.staying.size(), declared.shard_size());
    if (!full || !group.serves() || !group.complete()) continue;
    MemberList enlarged = group.staying;
    enlarged.push_back(&spare);
    for (const Member* freed : group.staying) {
      const Risk risk =
          RiskWith(spare, group.staying) - RiskWith(*freed, enlarged) + RiskWith(*freed, target);
      if (risk >= lowest) continue;
      lowest = risk;
      best = &group;
    }
  }
  if (best == nullptr) return std::nullopt;
  return Replicate(spare, *best);
}

// REQUIRES: the spares are enough for one shard.
LayoutStep GroupSpares(const Declaration& declared, const Roster& roster) {
  // The first spares become the primaries, so those on machines with few primaries go first.
  std::map<slots::MachineId, int> primaries;
  for (const Group& group : roster.groups()) ++primaries[group.primary->place.machine];
  MemberList spares = roster.spares();
  std::ranges::stable_sort(spares, {},
                           [&](const Member* spare) { return primaries[spare->place.machine]; });
  std::vector<Founder> nodes;
  for (const Member* spare : spares) nodes.push_back({spare->place});
  const auto shards = PlanFirstRoles(nodes, declared.replicas);
  if (!shards.ok()) return WaitStep(std::string(shards.status().message()));
  LayoutStep step{.kind = Kind::kReplicate,
                  .text = StrCat("building ", Counted(shards->size(), "shard"), " of ",
                                 spares.size(), " new members")};
  for (const ShardMembers& shard : *shards) {
    for (size_t i = 1; i < shard.members.size(); ++i) {
      step.replicas.emplace_back(spares[shard.members[i]]->node->id,
                                 spares[shard.members.front()]->node->shard);
    }
  }
  return step;
}

}  // namespace

LayoutStep HandOver(const Group& group) {
  const std::string& primary = group.primary->node->hostname;
  for (const Member* member : group.staying) {
    if (member->primary || !member->has_data) continue;
    return NodeStep(Kind::kPromote, *member->node,
                    StrCat("promoting ", member->node->hostname, " in place of ", primary));
  }
  return WaitStep(StrCat("no replica has the data of ", primary, " yet"));
}

std::optional<LayoutStep> FillShard(const Declaration& declared, const Roster& roster) {
  std::vector<Candidate> candidates = SurplusMembers(declared, roster);
  for (const Member* spare : roster.spares()) candidates.push_back({spare});
  const Group* target = nullptr;
  Candidate best;
  const auto rank = [](const Group& group, const Candidate& candidate) {
    return std::tuple(group.shard->slots.empty(), group.staying.size(),
                      CostOf(candidate, group.staying));
  };
  for (const Group& group : roster.groups()) {
    if (!group.serves() || std::cmp_greater_equal(group.staying.size(), declared.shard_size())) {
      continue;
    }
    for (const Candidate& candidate : candidates) {
      if (target != nullptr && rank(group, candidate) >= rank(*target, best)) continue;
      target = &group;
      best = candidate;
    }
  }
  if (target == nullptr) return std::nullopt;
  if (std::optional<LayoutStep> first = Release(best)) return first;
  // An exchange delays the new copy, so a shard that has a single copy does not wait for one.
  const auto copies = std::count_if(target->replicas.begin(), target->replicas.end(),
                                    [](const Member* replica) { return replica->has_data; });
  if (best.from == nullptr && copies > 0) {
    if (auto step = JoinElsewhere(declared, roster, *best.member, target->staying)) return step;
  }
  return Replicate(*best.member, *target);
}

std::optional<LayoutStep> BuildShards(const Declaration& declared, const Roster& roster) {
  const MemberList& spares = roster.spares();
  if (std::cmp_greater_equal(spares.size(), declared.shard_size())) {
    return GroupSpares(declared, roster);
  }
  int available = static_cast<int>(spares.size());
  for (const Group& group : roster.groups()) available += Surplus(declared, group);
  if (available < declared.shard_size()) return std::nullopt;
  const std::vector<Candidate> candidates = SurplusMembers(declared, roster);
  const Candidate& best = *std::min_element(candidates.begin(), candidates.end(),
                                            [&](const Candidate& a, const Candidate& b) {
                                              return CostOf(a, spares) < CostOf(b, spares);
                                            });
  if (std::optional<LayoutStep> first = Release(best)) return first;
  return NodeStep(
      Kind::kDetach, *best.member->node,
      StrCat("taking the extra replica ", best.member->node->hostname, " for a new shard"));
}

std::optional<LayoutStep> PlaceSpare(const Roster& roster) {
  const std::vector<Group>& groups = roster.groups();
  if (roster.spares().empty() || groups.empty()) return std::nullopt;
  const Member& spare = *roster.spares().front();
  const auto rank = [&](const Group& group) {
    return std::pair(group.staying.size(), RiskWith(spare, group.staying));
  };
  const auto by_rank = [&](const Group& a, const Group& b) { return rank(a) < rank(b); };
  return Replicate(spare, *std::min_element(groups.begin(), groups.end(), by_rank));
}

std::optional<LayoutStep> SeparateNewShard(const ClusterView& view, const Roster& roster) {
  const RoleLayout layout = RoleLayout::Of(view);
  const auto member_at = [&](size_t index) -> const Member& {
    return *std::ranges::find(roster.members(), &view.map->data().nodes[index], &Member::node);
  };
  for (size_t shard = 0; shard < layout.shards.size(); ++shard) {
    if (layout.shards[shard].has_slots) continue;
    const std::optional<Exchange> exchange = layout.BestExchange(shard);
    if (!exchange.has_value()) continue;
    const Member& leaver = member_at(exchange->first.member);
    const Group* const target = roster.GroupOf(member_at(exchange->second.member));
    if (target == nullptr) continue;
    // This step is half of the exchange, and FillShard() completes it only if it leaves a gap. Two
    // new shards would otherwise pass an extra member back and forth.
    const bool has_extra = roster.GroupOf(leaver)->replicas.size() > target->replicas.size();
    if (has_extra && target->shard->slots.empty()) continue;
    return leaver.primary ? HandOver(*roster.GroupOf(leaver)) : Replicate(leaver, *target);
  }
  return std::nullopt;
}

}  // namespace slotmesh::admin

#include "admin/declared/member_placement.h"

#include <algorithm>
#include <tuple>
#include <utility>
#include <vector>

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
std::tuple<int, bool, bool> CostOf(const Candidate& candidate, const MemberList& target) {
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
std::optional<LayoutStep> Exchange(const Declaration& declared, const Roster& roster,
                                   const Member& spare, const MemberList& target) {
  int lowest = RiskWith(spare, target);
  if (lowest == 0 || !SurplusMembers(declared, roster).empty()) return std::nullopt;
  MemberList others = target;
  std::erase(others, &spare);
  const Group* best = nullptr;
  for (const Group& group : roster.groups()) {
    const bool full = std::cmp_equal(group.staying.size(), declared.shard_size());
    if (!full || !group.serves() || !group.complete()) continue;
    MemberList enlarged = group.staying;
    enlarged.push_back(&spare);
    for (const Member* freed : group.staying) {
      const int risk =
          RiskWith(spare, group.staying) - RiskWith(*freed, enlarged) + RiskWith(*freed, others);
      if (risk >= lowest) continue;
      lowest = risk;
      best = &group;
    }
  }
  if (best == nullptr) return std::nullopt;
  return Replicate(spare, *best);
}

// REQUIRES: the spares are enough for one shard.
LayoutStep GroupSpares(const Declaration& declared, const MemberList& spares) {
  std::vector<Host> hosts;
  for (const Member* spare : spares) hosts.push_back(spare->host);
  const absl::StatusOr<Placement> placement = PlanPlacement(hosts, declared.replicas);
  if (!placement.ok()) return WaitStep(std::string(placement.status().message()));
  LayoutStep step{.kind = Kind::kReplicate,
                  .text = StrCat("building ", Counted(placement->primaries.size(), "shard"), " of ",
                                 spares.size(), " new members")};
  for (size_t i = 0; i < spares.size(); ++i) {
    const Member* const primary = spares[placement->primary_of[i]];
    if (primary != spares[i]) step.replicas.emplace_back(spares[i]->node->id, primary->node->shard);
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
    if (auto step = Exchange(declared, roster, *best.member, target->staying)) return step;
  }
  return Replicate(*best.member, *target);
}

std::optional<LayoutStep> BuildShards(const Declaration& declared, const Roster& roster) {
  const MemberList& spares = roster.spares();
  if (std::cmp_equal(spares.size(), declared.shard_size())) {
    for (const Member* spare : spares) {
      if (auto step = Exchange(declared, roster, *spare, spares)) return step;
    }
  }
  if (std::cmp_greater_equal(spares.size(), declared.shard_size())) {
    return GroupSpares(declared, spares);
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

}  // namespace slotmesh::admin

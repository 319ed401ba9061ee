#include "admin/declared/layout.h"

#include <algorithm>
#include <optional>
#include <string>
#include <tuple>

#include "admin/declared/member_placement.h"
#include "admin/declared/roster.h"
#include "admin/operations/operations.h"
#include "admin/view/voters.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

using Kind = LayoutStep::Kind;
using MaybeStep = std::optional<LayoutStep>;

struct Facts {
  const Declaration& declared;
  const ClusterView& view;
  const Roster& roster;
  bool members_settled = false;  // No member has joined for kSpareWait.
  bool owners_settled = false;   // No slot has changed its primary for kRedirectTime.
};

const std::string& NameOf(const Member& member) { return member.node->hostname; }

int FullShards(const Facts& facts) { return facts.roster.staying() / facts.declared.shard_size(); }

bool AnyLeaves(const Roster& roster) {
  return std::any_of(roster.members().begin(), roster.members().end(),
                     [](const Member& member) { return member.fate == Member::Fate::kLeaves; });
}

MaybeStep AwaitNewcomers(const Facts& facts) {
  for (const Member& member : facts.roster.members()) {
    const bool placed = member.node->arbiter || !member.node->shard.is_zero();
    const bool heard = facts.view.StateOf(member.node->id).report.has_value();
    if (member.online && !(placed && heard)) return WaitStep(StrCat(NameOf(member), " is joining"));
  }
  return std::nullopt;
}

MaybeStep AwaitPrimaries(const Facts& facts) {
  for (const Group& group : facts.roster.groups()) {
    if (!group.serves()) return WaitStep(StrCat(NameOf(*group.primary), " does not serve"));
  }
  return std::nullopt;
}

MaybeStep AwaitCopies(const Facts& facts) {
  for (const Member& member : facts.roster.members()) {
    const std::vector<std::string>& lacked = facts.view.StateOf(member.node->id).lacked_modules;
    if (!lacked.empty()) {
      return WaitStep(StrCat(NameOf(member), " lacks the required module ", lacked.front()));
    }
    if (member.has_data || member.node->arbiter) continue;
    return WaitStep(
        StrCat(NameOf(member), member.online ? " is taking its copy" : " does not answer"));
  }
  return std::nullopt;
}

LayoutStep Remove(const Member& member) {
  const bool replaced = member.fate == Member::Fate::kReplaced;
  return NodeStep(
      Kind::kRemove, *member.node,
      replaced ? StrCat("removing the former ", NameOf(member), ", node ", member.node->id.ToHex())
               : StrCat("removing ", NameOf(member)));
}

// Takes one replica out of a shard without slots. Absent if only dead replicas that stay are left.
MaybeStep Dissolve(const Group& group) {
  for (const Member* replica : group.replicas) {
    if (!replica->online && !replica->stays()) return Remove(*replica);
    if (!replica->online) continue;
    return NodeStep(Kind::kDetach, *replica->node,
                    StrCat("taking ", NameOf(*replica), " out of a shard without slots"));
  }
  return std::nullopt;
}

// A replaced primary of slots stays until a replica has taken over, or an operator removes it.
MaybeStep RemoveReplaced(const Facts& facts) {
  for (const Member& member : facts.roster.members()) {
    if (member.fate != Member::Fate::kReplaced) continue;
    const Group* const group = facts.roster.GroupOf(member);
    if (group == nullptr || !member.primary) return Remove(member);
    if (!group->shard->slots.empty()) continue;
    if (MaybeStep step = Dissolve(*group)) return step;
  }
  return std::nullopt;
}

// The first kSlotsPerMove slots of `move`. Other work can then run between two moves.
LayoutStep MovePart(const ClusterView& view, const Move& move) {
  const auto primary_of = [&](const slots::ShardId& shard) {
    return view.map->PrimaryOf(*view.map->FindShard(shard))->hostname;
  };
  return {.kind = Kind::kRunPlan,
          .text = StrCat("moving slots from ", primary_of(move.from), " to ", primary_of(move.to)),
          .plan = {CutMove(move).front()}};
}

// The moves that give each of `owners` an even share, and all other shards nothing.
Plan PlanShares(const ClusterView& view, const std::vector<const Group*>& owners) {
  absl::flat_hash_map<slots::ShardId, double> weights;
  for (const slots::ShardInfo& shard : view.map->data().shards) weights[shard.id] = 0;
  for (const Group* group : owners) weights[group->shard->id] = 1;
  return PlanRebalance(*view.map, weights, kEvenPercent).value_or(Plan());
}

LayoutStep DrainDatabases(const Group& group, const std::vector<const Group*>& receivers) {
  LayoutStep step = NodeStep(Kind::kDrainDatabases, *group.primary->node,
                             StrCat("moving the databases of ", NameOf(*group.primary)));
  for (const Group* receiver : receivers) step.receivers.push_back(receiver->shard->id);
  return step;
}

// Only a scale-down takes the cluster below its declared number of primaries.
MaybeStep Shrink(const Facts& facts) {
  const int least = AnyLeaves(facts.roster) ? 1 : facts.declared.primaries;
  const int wanted = std::max(FullShards(facts), least);
  if (std::cmp_less_equal(facts.roster.groups().size(), wanted)) return std::nullopt;
  std::vector<const Group*> kept;
  for (const Group& group : facts.roster.groups()) kept.push_back(&group);
  // Draining and dissolving only lower a shard's rank, so the same shard is chosen again.
  const auto rank = [&](const Group* group) {
    const int staying = static_cast<int>(group->staying.size());
    return std::tuple(std::min(staying, facts.declared.shard_size()), group->shard->slots.count(),
                      group->shard->id);
  };
  std::sort(kept.begin(), kept.end(), [&](auto* a, auto* b) { return rank(a) > rank(b); });
  const Group& extra = *kept.back();
  kept.resize(wanted);
  if (extra.shard->slots.empty()) {
    return Dissolve(extra).value_or(
        WaitStep(StrCat("a replica of ", NameOf(*extra.primary), " does not answer")));
  }
  if (MaybeStep wait = AwaitPrimaries(facts)) return wait;
  for (const Move& move : PlanShares(facts.view, kept)) {
    if (move.from == extra.shard->id) return MovePart(facts.view, move);
  }
  if (extra.shard->slots.HashSlots().empty()) return DrainDatabases(extra, kept);
  return WaitStep(StrCat("no shard can take the slots of ", NameOf(*extra.primary)));
}

MaybeStep PlaceMembers(const Facts& facts) {
  if (MaybeStep step = FillShard(facts.declared, facts.roster)) return step;
  const std::vector<Group>& groups = facts.roster.groups();
  // The spares are reserved for a shard that lacks members but cannot take one now.
  const bool reserved = std::any_of(groups.begin(), groups.end(), [&](const Group& group) {
    return std::cmp_less(group.staying.size(), facts.declared.shard_size());
  });
  return reserved ? std::nullopt : BuildShards(facts.declared, facts.roster);
}

// The next step for one leaving member. Its copy is kept until the members that stay have theirs.
LayoutStep Retire(const Facts& facts, const Member& member) {
  const Group* const group = facts.roster.GroupOf(member);
  if (group != nullptr && !group->serves()) {
    return WaitStep(StrCat(NameOf(*group->primary), " does not serve"));
  }
  if (group != nullptr && member.primary) return HandOver(*group);
  if (!member.online) return Remove(member);
  if (group != nullptr && (!group->primary->stays() || !group->complete())) {
    return WaitStep(StrCat("the shard of ", NameOf(member), " still needs its copy"));
  }
  return facts.owners_settled ? Remove(member) : WaitStep("clients are learning the new layout");
}

// Only the members that run a stop hook report the scale-down, so they are removed last.
MaybeStep RetireLeavers(const Facts& facts) {
  MaybeStep wait;
  for (const bool reporters : {false, true}) {
    const bool others_remain = wait.has_value();
    for (const Member& member : facts.roster.members()) {
      if (member.fate != Member::Fate::kLeaves || member.reports_limit != reporters) continue;
      LayoutStep step = Retire(facts, member);
      if (step.kind == Kind::kRemove && others_remain) continue;
      if (step.kind != Kind::kWait) return step;
      if (!wait.has_value()) wait = std::move(step);
    }
  }
  return wait;
}

MaybeStep PlaceLeftOver(const Facts& facts) {
  if (facts.roster.spares().empty()) return std::nullopt;
  if (MaybeStep wait = AwaitPrimaries(facts)) return wait;
  if (!facts.members_settled) return WaitStep("more members may be joining");
  return PlaceSpare(facts.roster);
}

MaybeStep Separate(const Facts& facts) {
  const MaybeStep step = SeparateNewShard(facts.view, facts.roster);
  if (!step.has_value()) return std::nullopt;
  return AwaitCopies(facts).value_or(*step);
}

// The first slots wait for all copies and voters, so that the cluster survives a failure at once.
LayoutStep AssignFirstSlots(const Facts& facts) {
  if (MaybeStep wait = AwaitCopies(facts)) return *wait;
  const std::vector<slots::NodeInfo>& nodes = facts.view.map->data().nodes;
  const auto voters =
      std::count_if(nodes.begin(), nodes.end(), [](const auto& node) { return node.voter; });
  if (std::cmp_less(voters, WantedVoters(facts.view, nodes.size()))) {
    return WaitStep("the ledger is adding voters");
  }
  const std::vector<Group>& groups = facts.roster.groups();
  const auto shares = PlanCreate(static_cast<int>(groups.size()));
  if (!shares.ok()) return WaitStep(std::string(shares.status().message()));
  LayoutStep step{.kind = Kind::kRunPlan,
                  .text = StrCat("forming the cluster with ", Counted(groups.size(), "shard"))};
  for (size_t i = 0; i < groups.size(); ++i) {
    step.plan.push_back({.from = {}, .to = groups[i].shard->id, .slots = (*shares)[i]});
  }
  return step;
}

// An interrupted forming leaves a shard without slots. Other slots without an owner are the work
// of an operator, who also assigns them.
MaybeStep AssignSlots(const Facts& facts) {
  const int assigned = facts.view.map->assigned_slots();
  if (assigned == 0) return AssignFirstSlots(facts);
  if (assigned == slots::kSlotCount) return std::nullopt;
  const std::vector<Group>& groups = facts.roster.groups();
  if (std::none_of(groups.begin(), groups.end(),
                   [](const Group& group) { return group.shard->slots.empty(); })) {
    return WaitStep("some slots have no owner; slotmesh rebalance assigns them");
  }
  return AwaitPrimaries(facts).value_or(
      LayoutStep{.kind = Kind::kRebalance, .text = "assigning the slots that have no owner"});
}

MaybeStep EvenOut(const Facts& facts) {
  if (!facts.declared.auto_rebalance) return std::nullopt;
  std::vector<const Group*> all;
  for (const Group& group : facts.roster.groups()) all.push_back(&group);
  const Plan plan = PlanShares(facts.view, all);
  const bool any_new =
      std::ranges::any_of(all, [](const Group* one) { return one->shard->slots.empty(); });
  if (plan.empty() || (facts.declared.balances_load && !any_new)) return std::nullopt;
  if (MaybeStep wait = AwaitCopies(facts)) return wait;
  // Only a new shard receives databases, so a database stays where an operator has put it until the
  // cluster changes its size. The step also gives slots to a new shard, so it is not repeated.
  LayoutStep spread{.kind = Kind::kSpreadDatabases, .text = "moving databases to the new shards"};
  for (const Move& move : plan) {
    const bool is_new = facts.view.map->FindShard(move.to)->slots.empty();
    if (is_new && facts.declared.balances_load) spread.plan.push_back(move);
    if (!is_new || std::ranges::contains(spread.receivers, move.to)) continue;
    spread.receivers.push_back(move.to);
    if (!facts.declared.balances_load) spread.plan.push_back(CutMove(move).front());
  }
  if (facts.declared.balances_load) {
    spread.text = "giving the new shards their share";
    return spread.plan.empty() ? std::nullopt : MaybeStep(spread);
  }
  const bool spreads = !facts.view.databases.empty() && !spread.receivers.empty();
  return spreads ? spread : MovePart(facts.view, plan.front());
}

}  // namespace

void LayoutPlanner::Observe(const slots::SlotMap& map, absl::Time now) {
  std::vector<slots::NodeId> members;
  for (const slots::NodeInfo& node : map.data().nodes) members.push_back(node.id);
  if (!std::includes(members_.begin(), members_.end(), members.begin(), members.end())) {
    joined_at_ = now;
  }
  members_ = std::move(members);
  std::vector<std::pair<slots::NodeId, int>> owners;
  for (const slots::ShardInfo& shard : map.data().shards) {
    if (!shard.slots.empty()) owners.emplace_back(shard.primary, shard.slots.count());
  }
  if (std::exchange(owners_, owners) != owners) owners_since_ = now;
}

LayoutStep LayoutPlanner::Step(const Declaration& declared, const ClusterView& view, bool may_form,
                               absl::Time now) {
  Observe(*view.map, now);
  const Roster roster(declared, view);
  const Facts facts{.declared = declared,
                    .view = view,
                    .roster = roster,
                    .members_settled = now - joined_at_ >= kSpareWait,
                    .owners_settled = now - owners_since_ >= kRedirectTime};
  if (view.map->assigned_slots() < slots::kSlotCount && !facts.owners_settled) {
    return WaitStep("an operator may be assigning slots");
  }
  if (MaybeStep step = RemoveReplaced(facts)) return *std::move(step);
  if (view.map->assigned_slots() == 0 && !may_form) return WaitStep("the cluster may not form yet");
  if (!view.moves.empty() || !view.open_slots.empty()) return WaitStep("slots are moving");
  for (const auto rule : {AwaitNewcomers, Shrink, PlaceMembers, RetireLeavers, PlaceLeftOver,
                          Separate, AssignSlots, EvenOut}) {
    if (MaybeStep step = rule(facts)) return *std::move(step);
  }
  return {};
}

}  // namespace slotmesh::admin

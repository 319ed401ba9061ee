#include "admin/operations/role_runner.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "admin/diagnosis/shard_health.h"
#include "admin/operations/copy_guard.h"
#include "admin/operations/eviction_guard.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

// A reason not to change roles now.
struct Unrest {
  std::string text;
  bool is_fault = true;  // False if it ends by itself.
};

std::optional<Unrest> UnrestOf(const ClusterView& view, const slots::NodeInfo& member) {
  const NodeState& state = view.StateOf(member.id);
  const bool is_online = state.health == NodeHealth::kOnline;
  const std::string name = is_online ? AddressOf(member) : UniqueName(*view.map, member);
  if (!is_online)
    return Unrest{StrCat(name, " does not answer. Start it, or run: slotmesh remove-node ", name)};
  if (!state.lacked_modules.empty())
    return Unrest{StrCat(name, " lacks the required module ", state.lacked_modules.front())};
  if (!state.report.has_value()) return Unrest{StrCat(name, " has not reported its machine")};
  if (HasShardData(view, member.id)) return std::nullopt;
  const std::string obstacle = ObstacleToCopy(view, member.id);
  if (!obstacle.empty()) return Unrest{StrCat(name, " lacks its data, because ", obstacle)};
  return Unrest{StrCat(name, " is taking its copy"), /*is_fault=*/false};
}

// Prefers a fault.
std::optional<Unrest> FindUnrest(const ClusterView& view,
                                 absl::FunctionRef<bool(const slots::NodeInfo&)> concerned) {
  if (!view.ledger.has_majority) return Unrest{"no majority of the voters is reachable"};
  if (view.map->assigned_slots() == 0)
    return Unrest{"the cluster has no slots. Run slotmesh create"};
  if (!view.open_slots.empty()) return Unrest{"slots are moving key by key"};
  std::optional<Unrest> found;
  if (!view.moves.empty()) found = Unrest{"slots are moving", view.moves.front().stalled};
  for (const slots::NodeInfo& member : view.map->data().nodes) {
    if (found.has_value() && found->is_fault) break;
    if (member.arbiter || !concerned(member)) continue;
    if (std::optional<Unrest> own = UnrestOf(view, member)) found = std::move(own);
  }
  return found;
}

// A cluster without any replica is taken to be designed that way.
void WarnOfSingleCopies(const ClusterView& view, const RoleLayout& layout,
                        const OperationEnvironment& environment) {
  const auto has_replica = [](const ShardMembers& shard) { return shard.members.size() > 1; };
  if (std::ranges::none_of(layout.shards, has_replica)) return;
  const auto name_of = [&](const ShardMembers& shard) {
    return AddressOf(view.map->data().nodes[shard.members.front()]);
  };
  std::vector<std::string> spares;
  for (const ShardMembers& shard : layout.shards) {
    if (!shard.has_slots && !has_replica(shard)) spares.push_back(name_of(shard));
  }
  for (const ShardMembers& shard : layout.shards) {
    if (!shard.has_slots || has_replica(shard)) continue;
    const std::string name = name_of(shard);
    std::string remedy = "Add one, or dissolve its shard: slotmesh drain " + name;
    if (!spares.empty()) {
      remedy = StrCat("To use a spare member: slotmesh add-node ", spares.back(), " --replica-of ",
                      name);
      spares.pop_back();
    }
    environment.Report(Phase::kRisk,
                       StrCat("warning: ", name, " is left without a replica. ", remedy));
  }
}

bool EveryMember(const slots::NodeInfo&) { return true; }

}  // namespace

absl::Status RoleRunner::AwaitRest() { return AwaitRestOf(EveryMember, kDoubtTimeout); }

absl::Status RoleRunner::AwaitRestOf(Filter concerned, absl::Duration patience) {
  absl::Time reported = environment_.now();
  absl::Time faultless = reported;
  std::string fault;
  const auto is_over = [&](const ClusterView& view) {
    const std::optional<Unrest> unrest = FindUnrest(view, concerned);
    fault = unrest.has_value() && unrest->is_fault ? unrest->text : "";
    if (!unrest.has_value()) return true;
    const absl::Time now = environment_.now();
    if (fault.empty()) faultless = now;
    if (now - faultless >= patience) return true;
    if (now - reported >= kReportWaitEvery) {
      reported = now;
      environment_.Report(Phase::kCopy, "waiting, because " + unrest->text);
    }
    return false;
  };
  RETURN_IF_ERROR(
      AwaitEffect(control_, environment_, "the wait for the copies", is_over, kCopyTimeout));
  if (fault.empty()) return absl::OkStatus();
  return absl::FailedPreconditionError("no role can change now: " + fault);
}

// Tells the operator about the copies that the plan leaves together.
absl::Status RoleRunner::CheckRemainder(const ClusterView& view, const RoleLayout& result,
                                        const RoleGoal& goal) {
  constexpr char kRemedy[] =
      "no node is free to stand in while replicas change places. Add an empty node, or accept that "
      "a shard lacks one copy meanwhile: slotmesh rebalance --roles --allow-fewer-copies";
  bool could_improve = false;
  size_t on_one_machine = 0;
  for (size_t i = 0; i < result.shards.size(); ++i) {
    const bool confined = RiskOf(result.PlacesOf(i)) >= kRiskOfOneMachine;
    const bool separable = result.BestExchange(i).has_value();
    could_improve |= separable;
    on_one_machine += confined ? 1 : 0;
    if (!confined || !separable || goal.replicas.has_value()) continue;
    const slots::NodeInfo& primary = view.map->data().nodes[result.shards[i].members.front()];
    return absl::FailedPreconditionError(StrCat("all copies in the shard of ", AddressOf(primary),
                                                " share one machine, and ", kRemedy));
  }
  if (could_improve) {
    environment_.Report(Phase::kRisk,
                        StrCat("warning: some copies could be further apart, but ", kRemedy));
  } else if (on_one_machine > 0) {
    environment_.Report(
        Phase::kRisk,
        StrCat("warning: the copies of ", Counted(on_one_machine, "shard"),
               " stay on one machine, because the other machines have too few nodes"));
  }
  return absl::OkStatus();
}

absl::Status RoleRunner::CheckHasNoKeys(const slots::NodeInfo& member) {
  ASSIGN_OR_RETURN(const Holdings holdings, control_.HoldingsOf(member.id));
  if (holdings.keys == 0) return absl::OkStatus();
  return absl::FailedPreconditionError(StrCat(
      AddressOf(member), " holds ", Counted(holdings.keys, "key"),
      " of slots that it does not own, and a replica discards its own keys. Save or remove them"));
}

absl::Status RoleRunner::Perform(RoleStep::Kind kind, const slots::NodeInfo& member,
                                 const slots::NodeInfo& primary) {
  ASSIGN_OR_RETURN(const ClusterView view, control_.View());
  const slots::ShardInfo* const own = view.map->ShardOf(member.id);
  const slots::ShardInfo* const other = view.map->ShardOf(primary.id);
  if (own == nullptr || other == nullptr || other->primary != primary.id)
    return absl::AbortedError("the roles have changed meanwhile. Run the command again");
  const bool needs_copies = kind == RoleStep::Kind::kPromote || !own->slots.empty();
  const auto in_shard = [&](const slots::NodeInfo& node) {
    return needs_copies && node.shard == own->id;
  };
  RETURN_IF_ERROR(AwaitRestOf(in_shard, kSettleTimeout));
  if (own->primary == member.id) RETURN_IF_ERROR(CheckHasNoKeys(member));
  const std::string name = AddressOf(member);
  absl::Status asked;
  switch (kind) {
    case RoleStep::Kind::kReplicate:
      environment_.Report(Phase::kReplicas,
                          StrCat("making ", name, " a replica of ", AddressOf(primary)));
      asked = GuardedAssign(control_, environment_, member.id, other->id);
      break;
    case RoleStep::Kind::kDetach:
      environment_.Report(Phase::kReplicas, StrCat("making ", name, " a primary without slots"));
      asked = GuardedDetach(control_, environment_, member);
      break;
    case RoleStep::Kind::kPromote:
      RETURN_IF_ERROR(EvictionGuard(control_, environment_).CheckPromotion(member.id));
      RETURN_IF_ERROR(AwaitOldLeases(control_, environment_));
      environment_.Report(Phase::kFailover, StrCat(name, " takes over from ", AddressOf(primary)));
      asked = control_.PromoteMember(member, cause_);
      break;
  }
  if (!asked.ok() && !absl::IsDeadlineExceeded(asked)) return Prefixed(asked, name + ": ");
  const slots::NodeId& expected = kind == RoleStep::Kind::kReplicate ? primary.id : member.id;
  const auto is_done = [&](const ClusterView& now) {
    const slots::ShardInfo* const shard = now.map->ShardOf(member.id);
    return shard != nullptr && shard->primary == expected;
  };
  return AwaitView(control_, environment_, "the change of " + name, is_done, kFailoverTimeout);
}

absl::StatusOr<size_t> RoleRunner::Run(const RoleGoal& goal) {
  ASSIGN_OR_RETURN(const ClusterView view, control_.View());
  const RolePlan plan = PlanRoles(RoleLayout::Of(view), goal);
  RETURN_IF_ERROR(CheckRemainder(view, plan.result, goal));
  WarnOfSingleCopies(view, plan.result, environment_);
  const std::vector<slots::NodeInfo>& members = view.map->data().nodes;
  for (const RoleStep& step : plan.steps)
    RETURN_IF_ERROR(Perform(step.kind, members[step.member], members[step.primary]));
  RETURN_IF_ERROR(AwaitRestOf(EveryMember, kSettleTimeout));
  return plan.steps.size();
}

}  // namespace slotmesh::admin

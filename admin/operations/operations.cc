#include "admin/operations/operations.h"

#include <algorithm>
#include <cstdint>
#include <tuple>
#include <utility>

#include "absl/types/span.h"
#include "admin/diagnosis/check.h"
#include "admin/diagnosis/shard_health.h"
#include "admin/operations/join_node.h"
#include "admin/operations/load_planner.h"
#include "admin/view/voters.h"
#include "slots/base/host_port.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/cluster_size.h"
#include "slots/database_text.h"

namespace slotmesh::admin {
namespace {

using slots::NodeId;
using slots::NodeInfo;
using slots::ShardId;
using slots::ShardInfo;
using slots::SlotMap;
using slots::SlotSet;

// Joins that run at the same time. The ledger takes 16 open proposals of one node.
constexpr size_t kJoinsAtOnce = 12;

// Every replica has said that it has its primary's data.
bool AllHaveCopies(const ClusterView& view) {
  return std::all_of(view.nodes.begin(), view.nodes.end(), [&](const NodeState& node) {
    const ShardInfo* const shard = view.map->ShardOf(node.id);
    return shard == nullptr || shard->primary == node.id || node.replication_offset > 0;
  });
}

// A member names its machine in its report, which the oldest release does not send.
bool AllPlacesAreKnown(const ClusterView& view) {
  return std::ranges::all_of(view.nodes, [](const NodeState& node) {
    return node.report.has_value() || node.older_protocol;
  });
}

// A node that was started from the files of another server owns the slots of its keys.
bool OwnsSlots(const SlotMap& map, const NodeInfo& node) {
  const ShardInfo* const shard = map.FindShard(node.shard);
  return shard != nullptr && shard->primary == node.id && !shard->slots.empty();
}

// Each shard that a primary leads owns slots.
bool AllHaveSlots(const SlotMap& map) {
  const std::vector<ShardInfo>& shards = map.data().shards;
  return std::all_of(shards.begin(), shards.end(), [](const ShardInfo& shard) {
    return shard.primary.is_zero() || !shard.slots.empty();
  });
}

// REQUIRES: all slots have an owner.
absl::Status CheckFormedAsAsked(const ClusterView& view, int replicas) {
  const auto& shards = view.map->data().shards;
  size_t fewest = SIZE_MAX;
  for (const ShardInfo& shard : shards) fewest = std::min(fewest, shard.replicas.size());
  if (std::cmp_less(fewest, replicas)) {
    return absl::FailedPreconditionError(
        StrCat("the cluster is formed already, but with ", Counted(shards.size(), "shard"),
               ", of which one has ", Counted(fewest, "replica"), " instead of ", replicas,
               ". create changes no formed cluster: use slotmesh drain and slotmesh add-node "
               "--replica-of"));
  }
  if (view.ok) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "the cluster is formed already, but does not serve; slotmesh check shows what to do");
}

// Asks the serving primaries for slots without an owner of which they hold keys.
absl::Status FindHeldSlots(ClusterControl& control, const SlotMap& map, RebalanceScope* scope) {
  for (const ShardInfo& shard : map.data().shards) {
    if (scope->down.contains(shard.id)) continue;
    const absl::StatusOr<Holdings> holdings = control.HoldingsOf(shard.primary);
    if (absl::IsUnimplemented(holdings.status())) continue;
    if (!holdings.ok()) {
      return Prefixed(holdings.status(),
                      StrCat("cannot ask ", AddressOf(*map.FindNode(shard.primary)),
                             " for its keys in slots without an owner: "));
    }
    scope->held[shard.id] = holdings->unowned_slots;
  }
  return absl::OkStatus();
}

void WarnOfAutoBalancer(const ClusterView& view, const OperationEnvironment& environment) {
  if (!view.balances_load) return;
  environment.Report(Phase::kRisk,
                     "warning: cluster-auto-rebalance knows no weights, and may undo this");
}

}  // namespace

std::string ToText(const NodeAddress& address) { return JoinHostPort(address.host, address.port); }

// The first node joins alone. The cluster is no bare node after that, so all others come to it.
absl::Status Operations::JoinAll(const std::vector<NodeAddress>& nodes) {
  for (size_t done = 0; done < nodes.size();) {
    const size_t size = done > 0 && slots::IsLargeCluster(nodes.size() + 1) ? kJoinsAtOnce : 1;
    const absl::Span<const NodeAddress> batch = absl::MakeSpan(nodes).subspan(done, size);
    done += batch.size();
    for (const NodeAddress& node : batch) {
      environment_.Report(Phase::kJoin, StrCat("joining ", ToText(node)));
      if (size > 1) BeginJoin(control_, node);
    }
    const auto all_are_in = [done](const ClusterView& now) {
      return now.map->data().nodes.size() > done;
    };
    if (size > 1 && WaitUntil("the joining", all_are_in, kStepTimeout).ok()) continue;
    // Only a single join tells which node fails, and why.
    for (const NodeAddress& node : batch) {
      if (auto status = JoinNode(control_, environment_, node); !status.ok()) return status;
    }
  }
  return absl::OkStatus();
}

absl::Status Operations::CloseBus() {
  const absl::Status status = control_.CloseBus(kSettleTimeout);
  if (status.ok()) return status;
  const std::string open = "the cluster's bus is still open to callers without a password. ";
  if (!absl::IsUnimplemented(status)) return Prefixed(status, open);
  environment_.Report(Phase::kSecret, absl::StrCat("warning: ", open, status.message()));
  return absl::OkStatus();
}

absl::StatusOr<Operations::Parts> Operations::DealOut(const std::vector<NodeAddress>& order,
                                                      int replicas) {
  if (replicas > 0)
    RETURN_IF_ERROR(WaitUntil("the wait for the members' machines", &AllPlacesAreKnown));
  const absl::StatusOr<ClusterView> view = control_.View();
  if (!view.ok()) return view.status();
  Parts parts{.nodes = view->map->data().nodes};
  // In the order the user gave; who is not found by its address comes last. The asked node is
  // first, but for nodes that have data: those cannot become replicas.
  const auto place = [&](const NodeInfo& node) -> size_t {
    if (node.id == view->myself || OwnsSlots(*view->map, node)) return 0;
    for (size_t i = 0; i < order.size(); ++i) {
      if (HasAddress(node, order[i])) return i + 1;
    }
    return order.size() + 1;
  };
  std::stable_sort(
      parts.nodes.begin(), parts.nodes.end(), [&](const NodeInfo& a, const NodeInfo& b) {
        return std::make_tuple(place(a), a.ip, a.port) < std::make_tuple(place(b), b.ip, b.port);
      });
  std::vector<Founder> founders;
  std::erase_if(parts.nodes, [](const NodeInfo& node) { return node.arbiter; });
  for (const NodeInfo& node : parts.nodes) {
    const bool has_data =
        OwnsSlots(*view->map, node) || (replicas > 0 && HoldsDatabases(*view, node.id));
    founders.push_back({PlaceOf(*view, node), has_data});
  }
  ASSIGN_OR_RETURN(parts.shards, PlanFirstRoles(founders, replicas));
  return parts;
}

// Forming never takes a replica from a shard with slots, so it needs no guard for the last copy.
absl::Status Operations::AssignReplicas(const Parts& parts) {
  ASSIGN_OR_RETURN(const ClusterView view, control_.View());
  std::vector<std::pair<slots::NodeId, ShardId>> assignments;
  for (const ShardMembers& shard : parts.shards) {
    for (size_t i = 1; i < shard.members.size(); ++i)
      assignments.emplace_back(parts.nodes[shard.members[i]].id,
                               parts.nodes[shard.members[0]].shard);
  }
  for (const auto& [node, shard] : assignments) {
    const ShardInfo* const own = view.map->ShardOf(node);
    if (own == nullptr || own->id == shard || own->slots.empty()) continue;
    return absl::FailedPreconditionError(StrCat(
        AddressOf(*view.map->FindNode(node)),
        " has a role in a formed cluster, which create does not change: use slotmesh add-node"));
  }
  return control_.AssignReplicas(assignments, kStepTimeout);
}

// Slots that somebody has already stay there.
absl::Status Operations::AssignEvenly(const Parts& parts) {
  const absl::StatusOr<ClusterView> view = control_.View();
  if (!view.ok()) return view.status();
  std::vector<size_t> primaries;
  for (const ShardMembers& shard : parts.shards) primaries.push_back(shard.members.front());
  std::sort(primaries.begin(), primaries.end());
  std::vector<SlotSet> owned;
  for (const size_t primary : primaries) {
    const ShardInfo* const shard = view->map->FindShard(parts.nodes[primary].shard);
    owned.push_back(shard == nullptr ? SlotSet() : shard->slots);
  }
  const absl::StatusOr<std::vector<SlotSet>> shares = PlanCreateAround(owned);
  if (!shares.ok()) return shares.status();
  std::vector<std::pair<ShardId, SlotSet>> assignments;
  for (size_t i = 0; i < primaries.size(); ++i) {
    assignments.emplace_back(parts.nodes[primaries[i]].shard, (*shares)[i]);
  }
  return control_.AssignSlots(assignments, kStepTimeout);
}

absl::Status Operations::Form(const std::vector<NodeAddress>& others, int replicas) {
  const absl::StatusOr<ClusterView> view = control_.View();
  if (!view.ok()) return view.status();
  const size_t members = others.size() + 1;
  const int assigned = view->map->assigned_slots();
  const size_t known = view->map->data().nodes.size();
  if (assigned == slots::kSlotCount && known == members && AllHaveSlots(*view->map)) {
    RETURN_IF_ERROR(CheckFormedAsAsked(*view, replicas));
    if (auto status = CloseBus(); !status.ok()) return status;
    environment_.Report(Phase::kDone, "the cluster is formed already", true);
    return absl::OkStatus();
  }
  // A node alone brings the slots of its keys along.
  if (assigned != 0 && known != 1 && known != members) {
    return absl::FailedPreconditionError(
        StrCat("the node already belongs to a cluster that owns ", assigned,
               " slots: add nodes to it with slotmesh add-node, or start with fresh nodes"));
  }
  if (auto status = JoinAll(others); !status.ok()) return status;
  environment_.Report(Phase::kSettle, "waiting until all members know each other");
  auto status = WaitUntil("the joining", [&](const ClusterView& now) {
    // A node that joins just after its start creates its shard only afterwards.
    const std::vector<NodeInfo>& nodes = now.map->data().nodes;
    return nodes.size() >= members &&
           std::all_of(nodes.begin(), nodes.end(),
                       [](const NodeInfo& node) { return node.arbiter || !node.shard.is_zero(); });
  });
  if (!status.ok()) return status;
  if (status = CloseBus(); !status.ok()) return status;
  const absl::StatusOr<Parts> parts = DealOut(others, replicas);
  if (!parts.ok()) return parts.status();
  const size_t primaries = parts->shards.size();
  const size_t replicas_made = parts->nodes.size() - primaries;
  if (replicas_made > 0) {
    environment_.Report(Phase::kReplicas, StrCat("assigning ", Counted(replicas_made, "replica")));
    if (status = AssignReplicas(*parts); !status.ok()) return status;
  }
  if (status = AssignSlots(*parts); !status.ok()) return status;
  // A node that is alone keeps its bus open until it has slots.
  if (status = others.empty() ? CloseBus() : absl::OkStatus(); !status.ok()) return status;
  // Until the voters have settled, one node's failure could stop the cluster.
  status = AwaitEffect(
      control_, environment_, "the forming",
      [](const ClusterView& now) { return now.ok && VotersHaveSettled(now); }, kSettleTimeout);
  if (!status.ok()) return status;
  if (replicas_made > 0) {
    environment_.Report(Phase::kCopy, "waiting until the replicas have copies");
    RETURN_IF_ERROR(
        AwaitEffect(control_, environment_, "the copying", &AllHaveCopies, kSettleTimeout));
    RETURN_IF_ERROR(AwaitInSync(control_, environment_, parts->nodes));
  }
  const std::string with =
      replicas_made == 0 ? "" : StrCat(" and ", Counted(replicas_made, "replica"));
  environment_.Report(
      Phase::kDone,
      StrCat("the cluster of ", primaries, primaries == 1 ? " primary" : " primaries", with,
             " serves all ", slots::kSlotCount, " slots"),
      true);
  return absl::OkStatus();
}

absl::Status Operations::AssignSlots(const Parts& parts) {
  const absl::StatusOr<ClusterView> before = control_.View();
  if (!before.ok()) return before.status();
  const int owned = before->map->assigned_slots();
  const size_t primaries = parts.shards.size();
  if (owned < slots::kSlotCount) {
    environment_.Report(Phase::kAssign,
                        StrCat("dealing ", slots::kSlotCount - owned, " slots out to ", primaries,
                               primaries == 1 ? " primary" : " primaries"));
    if (auto status = AssignEvenly(parts); !status.ok()) return status;
  }
  if (owned == 0 || primaries == 1) return absl::OkStatus();
  environment_.Report(Phase::kAssign,
                      StrCat(owned, " slots are owned already, with their keys: sharing them out"));
  auto status = WaitUntil("the assigning of slots", [](const ClusterView& now) { return now.ok; });
  return status.ok() ? Rebalance({}, kEvenPercent, /*dry_run=*/false) : status;
}

absl::StatusOr<ClusterView> Operations::SettledView() {
  const auto is_settled = [](const ClusterView& now) {
    const std::vector<ShardInfo>& shards = now.map->data().shards;
    return std::all_of(shards.begin(), shards.end(), [&](const ShardInfo& shard) {
      const PrimaryHealth health = HealthOfPrimary(now, shard);
      return health == PrimaryHealth::kServing || health == PrimaryHealth::kDown;
    });
  };
  const absl::Status status = WaitUntil("the wait for the primaries", is_settled, kDoubtTimeout);
  if (absl::IsCancelled(status)) return status;
  return control_.View();
}

absl::Status Operations::Reshard(const std::string& to, int slots,
                                 const std::vector<std::string>& from, bool dry_run) {
  const absl::StatusOr<ClusterView> view = SettledView();
  if (!view.ok()) return view.status();
  const absl::StatusOr<ShardId> target = FindReceivingShard(*view, to);
  if (!target.ok()) return target.status();
  std::vector<ShardId> sources;
  for (const std::string& name : from) {
    const absl::StatusOr<ShardId> source = FindServingShard(*view, name);
    if (!source.ok()) return source.status();
    sources.push_back(*source);
  }
  const DownShards down = from.empty() ? SkipDownShards(*view, environment_) : DownShards();
  const absl::StatusOr<Plan> plan = PlanReshard(*view->map, *target, slots, sources, down);
  return plan.ok() ? RunPlan(*plan, dry_run) : plan.status();
}

absl::Status Operations::MoveSlots(const std::string& to, const SlotSet& named) {
  ASSIGN_OR_RETURN(const ClusterView view, SettledView());
  ASSIGN_OR_RETURN(const ShardId target, FindReceivingShard(view, to));
  ASSIGN_OR_RETURN(const Plan plan, PlanNamedSlots(*view.map, target, named));
  for (const Move& move : plan)
    RETURN_IF_ERROR(CheckServing(view, *view.map->FindShard(move.from)));
  return RunPlan(plan, /*dry_run=*/false);
}

absl::Status Operations::Rebalance(const NamedWeights& weights, double threshold_percent,
                                   bool dry_run) {
  const absl::StatusOr<ClusterView> view = SettledView();
  if (!view.ok()) return view.status();
  WarnOfAutoBalancer(*view, environment_);
  const SlotMap& map = *view->map;
  const absl::StatusOr<ShardWeights> by_shard = FindWeights(map, weights);
  if (!by_shard.ok()) return by_shard.status();
  // A fresh node that is alone waits for slotmesh create.
  const bool formed = map.assigned_slots() > 0 || map.data().nodes.size() > 1;
  RebalanceScope scope{.down = SkipUnfitShards(*view, environment_, EmptiedShards(*by_shard)),
                       .assigns_unowned = formed};
  if (formed && map.assigned_slots() < slots::kSlotCount) {
    if (auto status = FindHeldSlots(control_, map, &scope); !status.ok()) return status;
  }
  absl::StatusOr<Plan> plan;
  if (view->databases.empty()) {
    plan = PlanRebalance(map, *by_shard, threshold_percent, scope);
  } else {
    absl::StatusOr<ClusterLoad> load = MeasureLoad(*view);
    if (!load.ok()) return load.status();
    std::erase_if(*load, [&](const ShardLoad& one) { return scope.down.contains(one.shard); });
    plan = PlanRebalanceByBytes(map, *load, *by_shard, threshold_percent, scope);
  }
  return plan.ok() ? RunPlan(*plan, dry_run) : plan.status();
}

absl::Status Operations::RebalanceByLoad(const NamedWeights& weights, const LoadGoal& goal,
                                         bool dry_run) {
  const absl::StatusOr<ClusterView> view = SettledView();
  if (!view.ok()) return view.status();
  const absl::StatusOr<ShardWeights> by_shard = FindWeights(*view->map, weights);
  if (!by_shard.ok()) return by_shard.status();
  WarnOfAutoBalancer(*view, environment_);
  const absl::StatusOr<Plan> plan =
      LoadPlanner(control_, environment_, *view).PlanAndReport(goal, *by_shard);
  return plan.ok() ? RunPlan(*plan, dry_run) : plan.status();
}

}  // namespace slotmesh::admin

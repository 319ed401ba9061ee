// What happens to single members: they join, give their slots away, leave, take over.
#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "admin/diagnosis/check.h"
#include "admin/diagnosis/shard_health.h"
#include "admin/operations/copy_guard.h"
#include "admin/operations/eviction_guard.h"
#include "admin/operations/join_node.h"
#include "admin/operations/operations.h"
#include "admin/operations/role_runner.h"
#include "admin/operations/stranded_guard.h"
#include "admin/view/byte_text.h"
#include "admin/view/stand_in.h"
#include "admin/view/voters.h"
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

// A client can create a database on a shard while it is being drained.
constexpr int kDrainPassesMax = 3;
constexpr absl::Duration kLastUploadTimeout = absl::Seconds(15);

bool IsPrimary(const ShardInfo* shard, const NodeId& node) {
  return shard != nullptr && shard->primary == node;
}

// The shard with slots that has the fewest replicas. Shards whose primary serves come first. Among
// equals, `replica` shares least with its copies. Null if the replica's own shard is the only one.
const ShardInfo* NeediestShard(const ClusterView& view, const NodeInfo& replica) {
  const auto rank = [&](const ShardInfo& shard) {
    std::vector<Place> copies;
    if (const NodeInfo* const primary = view.map->PrimaryOf(shard))
      copies.push_back(PlaceOf(view, *primary));
    for (const NodeId& id : shard.replicas)
      copies.push_back(PlaceOf(view, *view.map->FindNode(id)));
    return std::tuple(HealthOfPrimary(view, shard) != PrimaryHealth::kServing,
                      shard.replicas.size(), AddedRisk(copies, PlaceOf(view, replica)));
  };
  const ShardInfo* neediest = nullptr;
  for (const ShardInfo& shard : view.map->data().shards) {
    if (shard.id == replica.shard || shard.slots.empty()) continue;
    if (neediest == nullptr || rank(shard) < rank(*neediest)) neediest = &shard;
  }
  return neediest;
}

// The replica with the best copy. Null if none has one.
const NodeInfo* FindCopy(const ClusterView& view, const ShardInfo& shard) {
  if (const std::optional<NodeId> best = BestCopy(view, shard)) return view.map->FindNode(*best);
  // A replica that still loads its files has a copy too.
  const auto loading = std::ranges::find_if(
      shard.replicas, [&](const NodeId& id) { return view.CopyOf(id) != CopyState::kNone; });
  return loading == shard.replicas.end() ? nullptr : view.map->FindNode(*loading);
}

// The error for a shard whose slots cannot move, because its primary does not serve.
absl::Status CannotDrain(const ClusterView& view, const ShardInfo& shard) {
  const std::string name = AddressOf(*view.map->FindNode(shard.primary));
  const std::string why = WhyNotServing(view, shard);
  if (!view.ledger.has_majority) {
    return absl::FailedPreconditionError(StrCat(
        why, ", and no majority of the voters is reachable; slotmesh check shows what to do"));
  }
  if (const NodeInfo* const replica = FindCopy(view, shard)) {
    return absl::FailedPreconditionError(StrCat(
        why, ". Its replica ", AddressOf(*replica),
        " has a copy and must take over first. If it does not by itself, run: slotmesh failover ",
        AddressOf(*replica), " --force",
        view.CopyOf(replica->id) == CopyState::kCurrent ? ""
                                                        : " " + ConsentTo(Loss::kRecentWrites)));
  }
  if (const NodeInfo* const keeper = FindRetainedCopy(view, shard)) {
    return absl::FailedPreconditionError(
        StrCat(why, ", and ", AddressOf(*keeper),
               " may retain a copy of its shard; slotmesh check shows how to bring that back"));
  }
  if (HealthOfPrimary(view, shard) == PrimaryHealth::kRestarted) {
    return absl::FailedPreconditionError(StrCat(why, ", so its ", slots::DescribeOwned(shard.slots),
                                                " cannot move; slotmesh check shows why"));
  }
  return absl::FailedPreconditionError(StrCat(
      why, ". Its shard has ", DescribeKeys(view, shard), " in ", slots::DescribeOwned(shard.slots),
      ", and no replica with a copy is reachable. Start the node again. If it is lost "
      "for good, discard those keys with: slotmesh remove-node ",
      name, " ", ConsentTo(Loss::kDeadShard)));
}

// A retained copy ends with its shard (node/cluster/policy/former_copy.h).
absl::Status CheckNoCopyIsRetained(const ClusterView& view, const ShardInfo& shard,
                                   const OperationEnvironment& environment) {
  const NodeInfo* const keeper = FindRetainedCopy(view, shard);
  if (keeper == nullptr || shard.slots.empty()) return absl::OkStatus();
  return environment.Permit(
      Loss::kLastCopy,
      AddressOf(*keeper) + " may retain a copy of that shard, which it discards with the shard",
      "To keep it, follow slotmesh check; to discard it");
}

// Waits for LeaderIsSteady(), unless a hand-over would fail anyway. After kDoubtTimeout, it only
// waits for the leases.
absl::Status AwaitSteadyLeader(ClusterControl& control, const OperationEnvironment& environment) {
  const auto is_over = [&](const ClusterView& view) {
    const ShardInfo* const shard = view.map->ShardOf(view.myself);
    return !view.ledger.has_majority || shard == nullptr || !CheckServing(view, *shard).ok() ||
           LeaderIsSteady(view);
  };
  const absl::Status status =
      AwaitEffect(control, environment, "the wait for the leader", is_over, kDoubtTimeout);
  return absl::IsDeadlineExceeded(status) ? AwaitOldLeases(control, environment) : status;
}

std::string DescribeGrowth(const slots::SlotMapData& map) {
  const auto empty =
      std::ranges::count_if(map.shards, [](const ShardInfo& shard) { return shard.slots.empty(); });
  const std::string next =
      StrCat(", with ", Counted(empty, "shard"), " without slots (next: slotmesh rebalance)");
  return StrCat("the cluster has ", map.nodes.size(), " members", empty == 0 ? "" : next);
}

bool IsUnreachable(PrimaryHealth health) {
  return health == PrimaryHealth::kDown || health == PrimaryHealth::kSuspected;
}

void WarnOfLastReplica(const slots::SlotMap& map, const slots::NodeId& leaving,
                       const OperationEnvironment& environment) {
  const slots::ShardInfo* const shard = map.ShardOf(leaving);
  if (shard == nullptr || shard->slots.empty() || shard->replicas != std::vector{leaving}) return;
  environment.Report(Phase::kRisk, StrCat("warning: ", PrimaryAddress(map, shard->id),
                                          " is left without a replica"));
}

// A former primary's spool may have the only record of its last writes. A member that does not
// answer cannot upload them, so nothing waits for it.
absl::Status AwaitUploads(ClusterControl& control, const OperationEnvironment& environment,
                          const NodeInfo& leaving) {
  const auto records = [](const NodeState& member) {
    return member.report.has_value() && member.report->backup_age_seconds.has_value();
  };
  const auto is_over = [&](const ClusterView& view) {
    return std::ranges::none_of(view.nodes, records) ||
           view.StateOf(leaving.id).health != NodeHealth::kOnline ||
           !control.HoldingsOf(leaving.id).value_or(Holdings()).backup_pending;
  };
  absl::Status status = AwaitView(control, environment, "the upload", is_over, kLastUploadTimeout);
  if (!absl::IsDeadlineExceeded(status)) return status;
  const std::string name = AddressOf(leaving);
  return environment.Permit(
      Loss::kBackupGap, StrCat("the backup has not stored the last writes of ", name),
      StrCat("It stays a member. Check the repository, and run slotmesh remove-node ", name,
             ". To accept a gap in the backup"));
}

// Refuses to take over from a running primary while this replica's link to it is broken.
absl::Status CheckLinkForFailover(ClusterControl& control, const OperationEnvironment& environment,
                                  const ClusterView& view, bool force) {
  const ShardInfo* const shard = view.map->ShardOf(view.myself);
  const uint64_t offset = view.StateOf(view.myself).replication_offset;
  const bool is_unlinked = Shows(view, view.myself, Symptom::kLinkSyncing) ||
                           Shows(view, view.myself, Symptom::kLinkDown);
  // The failover itself refuses a replica without an offset.
  if (shard == nullptr || offset == 0 || !is_unlinked ||
      HealthOfPrimary(view, *shard) != PrimaryHealth::kServing) {
    return absl::OkStatus();
  }
  const absl::StatusOr<Holdings> primary = control.HoldingsOf(shard->primary);
  if (!CanStandIn(primary, {.shard = shard->id, .boot = shard->primary_boot, .is_primary = true}))
    return absl::OkStatus();
  const std::string name = AddressOf(*view.map->FindNode(view.myself));
  const std::string fault = StrCat("the primary ", PrimaryAddress(*view.map, shard->id),
                                   " runs, but ", name, " has no link to it");
  const std::string repair =
      StrCat("Repair the link, whose error is in slotmesh logs --node ", name);
  if (!force) return absl::FailedPreconditionError(StrCat(fault, ". ", repair));
  // An older release does not report its offset, and gossip is a moment behind.
  uint64_t written = view.StateOf(shard->primary).replication_offset;
  if (primary.ok() && primary->copy.has_value()) written = primary->copy->offset;
  // Synced writes wait for a member of the in-sync set, so it lacks no acknowledged one.
  const bool is_in_sync = view.IsSynced(*shard) && !view.LacksSyncedWrites(*shard, view.myself);
  if (written <= offset || is_in_sync) return absl::OkStatus();
  return environment.Permit(
      Loss::kRecentWrites,
      StrCat(fault, ", and lacks its last ", HumanBytes(written - offset), " of writes"),
      repair + "; to discard those writes");
}

// The other replicas copy the one that is promoted, so a forced failover can replace newer data.
absl::Status CheckOutdatedCopy(const OperationEnvironment& environment, const ClusterView& view) {
  const ShardInfo* const shard = view.map->ShardOf(view.myself);
  if (shard == nullptr || !view.ledger.has_majority ||
      view.CopyOf(view.myself) != CopyState::kOutdated) {
    return absl::OkStatus();
  }
  const std::string name = AddressOf(*view.map->FindNode(view.myself));
  if (const NodeId best = BestCopy(view, *shard, view.myself).value_or(view.myself);
      best != view.myself) {
    const std::string better = AddressOf(*view.map->FindNode(best));
    RETURN_IF_ERROR(environment.Permit(
        Loss::kLastCopy, StrCat("the data of ", name, " would replace the newer copy of ", better),
        StrCat("Promote ", better, " instead; to discard its copy")));
  }
  // The failover itself refuses a replica that is only outside the in-sync set, or still loads.
  const std::optional<uint64_t> keys = view.StateOf(view.myself).shard_keys;
  if (!keys.has_value()) return absl::OkStatus();
  std::string fault = StrCat(name, " has only ", Counted(*keys, "key"),
                             " from an earlier time, and may lack writes");
  const NodeState& primary = view.StateOf(shard->primary);
  if (primary.health == NodeHealth::kOnline && primary.report.has_value() &&
      primary.report->keys > 0) {
    fault += StrCat(". They would replace the ", Counted(primary.report->keys, "key"),
                    " of its running primary ", PrimaryAddress(*view.map, shard->id));
  }
  return environment.Permit(Loss::kRecentWrites, fault, "To serve that copy");
}

// Runs the guards of this replica's promotion, and waits until a hand-over can begin.
absl::Status PrepareFailover(ClusterControl& control, const OperationEnvironment& environment,
                             const ClusterView& view, bool force) {
  RETURN_IF_ERROR(CheckLinkForFailover(control, environment, view, force));
  if (force) RETURN_IF_ERROR(CheckOutdatedCopy(environment, view));
  RETURN_IF_ERROR(EvictionGuard(control, environment).CheckPromotion(view.myself));
  return force ? absl::OkStatus() : AwaitSteadyLeader(control, environment);
}

absl::Status RequestFailover(ClusterControl& control, const OperationEnvironment& environment,
                             bool force) {
  environment.Report(Phase::kFailover, force ? "taking over" : "asking the primary to step down");
  if (!force) return control.Failover(false, false, kStepTimeout);
  // Without the primary's consent, the ledger first waits for the end of its lease.
  const absl::Duration lease = control.OwnFailoverState().value_or(FailoverState()).node_timeout;
  if (lease > kReportWaitEvery) {
    environment.Report(Phase::kFailover,
                       StrCat("waiting up to ", absl::FormatDuration(lease),
                              " (cluster-node-timeout) for the end of the primary's lease"));
  }
  return control.Failover(true, environment.accepted.Has(Loss::kRecentWrites),
                          kStepTimeout + lease);
}

// True for the map of a removed member, which shows it as the primary of a cluster of its own.
bool IsAloneWithoutSlots(const slots::SlotMap& map) {
  const auto is_empty = [](const ShardInfo& shard) { return shard.slots.empty(); };
  return map.data().nodes.size() == 1 && std::ranges::all_of(map.data().shards, is_empty);
}

}  // namespace

absl::Status Operations::AddNode(const NodeAddress& node, const std::string& replica_of) {
  const absl::StatusOr<ClusterView> before = control_.View();
  if (!before.ok()) return before.status();
  std::optional<ShardId> shard;
  if (!replica_of.empty()) {
    ASSIGN_OR_RETURN(shard, FindShard(*before->map, replica_of));
  }
  ASSIGN_OR_RETURN(const NodeInfo joined, AdmitNode(control_, environment_, node));
  if (auto status = CloseBus(); !status.ok()) return status;
  if (!shard.has_value()) {
    const ShardInfo* const own = before->map->ShardOf(joined.id);
    const bool has_work = joined.arbiter || (own != nullptr && !own->slots.empty());
    const char* const next = has_work ? "" : "; it owns no slots yet (next: slotmesh rebalance)";
    environment_.Report(Phase::kDone, StrCat(ToText(node), " is a member", next), true);
    return absl::OkStatus();
  }
  if (!environment_.accepted.Has(Loss::kNodeKeys) && before->map->FindNode(joined.id) != nullptr)
    RETURN_IF_ERROR(CheckHasNoOwnKeys(joined.id));
  environment_.Report(Phase::kReplicas, "making it a replica");
  RETURN_IF_ERROR(GuardedAssign(control_, environment_, joined.id, *shard));
  if (joined.shard != *shard) WarnOfLastReplica(*before->map, joined.id, environment_);
  RETURN_IF_ERROR(AwaitCopy(joined.id, *shard));
  RETURN_IF_ERROR(AwaitInSync(control_, environment_, {joined}));
  environment_.Report(Phase::kDone, StrCat(ToText(node), " is a replica and has a copy"), true);
  return absl::OkStatus();
}

absl::Status Operations::AddNodes(const std::vector<NodeAddress>& nodes,
                                  std::optional<size_t> replicas) {
  RoleRunner roles(control_, environment_, "slotmesh add-node");
  if (replicas.has_value()) RETURN_IF_ERROR(roles.AwaitRest());
  for (const NodeAddress& node : nodes)
    RETURN_IF_ERROR(AdmitNode(control_, environment_, node).status());
  RETURN_IF_ERROR(CloseBus());
  if (replicas.has_value()) {
    RETURN_IF_ERROR(roles.AwaitRest());
    RETURN_IF_ERROR(roles.Run({.replicas = replicas, .evens_all_primaries = false}).status());
  }
  ASSIGN_OR_RETURN(const ClusterView view, control_.View());
  environment_.Report(Phase::kDone, DescribeGrowth(view.map->data()), true);
  return absl::OkStatus();
}

absl::Status Operations::RebalanceRoles(bool allow_fewer_copies) {
  RoleRunner roles(control_, environment_, "slotmesh rebalance --roles");
  RETURN_IF_ERROR(roles.AwaitRest());
  ASSIGN_OR_RETURN(const size_t steps, roles.Run({.allows_fewer_copies = allow_fewer_copies}));
  environment_.Report(Phase::kDone,
                      steps == 0 ? "no role needs to change"
                                 : StrCat("changed the roles in ", Counted(steps, "step")),
                      true);
  return absl::OkStatus();
}

absl::Status Operations::AwaitCopy(const NodeId& node, const ShardId& shard) {
  environment_.Report(Phase::kCopy, "waiting until it has a copy");
  const absl::Time start = environment_.now();
  absl::Time reported = start;
  absl::Time unhindered = start;
  std::string obstacle;
  bool copied = false;
  const auto is_over = [&](const ClusterView& view) {
    const ShardInfo* const own = view.map->ShardOf(node);
    copied = own != nullptr && own->id == shard && view.StateOf(node).replication_offset > 0;
    // A failure leaves the obstacle in place, and the next look tries again.
    if (environment_.accepted.Has(Loss::kLastCopy) && Shows(view, node, Symptom::kCopyRetained))
      control_.DiscardFormerCopy(node).IgnoreError();
    const absl::Time now = environment_.now();
    obstacle = ObstacleToCopy(view, node);
    if (obstacle.empty()) unhindered = now;
    if (!copied && now - reported >= kReportWaitEvery) {
      reported = now;
      environment_.Report(Phase::kCopy,
                          StrCat("no copy after ", absl::ToInt64Seconds(now - start), " s",
                                 obstacle.empty() ? "" : ", because ", obstacle));
    }
    return copied || now - unhindered >= kSettleTimeout;
  };
  const absl::Status status =
      AwaitEffect(control_, environment_, "the copying", is_over, kCopyTimeout);
  if (!status.ok() || copied) return status;
  return absl::DeadlineExceededError(StrCat("the new replica gets no copy, because ", obstacle));
}

absl::Status AwaitInSync(ClusterControl& control, const OperationEnvironment& environment,
                         const std::vector<NodeInfo>& members) {
  std::vector<std::string> lagging;
  const auto all_in_sync = [&](const ClusterView& view) {
    lagging.clear();
    for (const NodeInfo& member : members) {
      const ShardInfo* const shard = view.map->ShardOf(member.id);
      // No wait helps a replica that lacks a required module.
      if (shard == nullptr || !view.StateOf(member.id).lacked_modules.empty()) continue;
      if (view.LacksSyncedWrites(*shard, member.id)) lagging.push_back(AddressOf(member));
    }
    return lagging.empty();
  };
  const absl::Status status =
      AwaitEffect(control, environment, "the copying", all_in_sync, kSettleTimeout);
  if (!absl::IsDeadlineExceeded(status) || lagging.empty()) return status;
  for (const std::string& replica : lagging) {
    environment.Report(
        Phase::kCopy,
        StrCat("warning: ", replica, " is not in sync. It cannot take over until it catches up."));
  }
  return absl::OkStatus();
}

absl::Status Operations::CheckHasNoOwnKeys(const NodeId& node) {
  // A primary that has just been drained may still report the keys that it had.
  uint64_t keys = 0;
  const auto has_no_own_keys = [&](const ClusterView& now) {
    const ShardInfo* const own = now.map->ShardOf(node);
    const std::optional<HealthReport>& report = now.StateOf(node).report;
    const bool without_slots = IsPrimary(own, node) && own->slots.empty();
    keys = without_slots && report.has_value() ? report->keys : 0;
    // In a large cluster, the report may not have been forwarded yet.
    const bool awaited =
        without_slots && !report.has_value() && slots::IsLargeCluster(now.nodes.size());
    return keys == 0 && !awaited;
  };
  absl::Status status = WaitUntil("the wait for its report", has_no_own_keys, kDoubtTimeout);
  if (keys == 0) return status;
  return environment_.Permit(
      Loss::kNodeKeys,
      StrCat("the node holds ", Counted(keys, "key"),
             " of slots that it does not own, and a replica discards its own keys"),
      "To remove them");
}

absl::StatusOr<Plan> Operations::PlanToEmpty(const ClusterView& view, const ShardInfo& shard) {
  if (HealthOfPrimary(view, shard) != PrimaryHealth::kServing) return CannotDrain(view, shard);
  const DownShards skipped = SkipUnfitShards(view, environment_, {shard.id});
  absl::StatusOr<Plan> plan = PlanDrain(*view.map, shard.id, skipped);
  if (!plan.ok() || shard.slots.WholeSlots().empty()) return plan;
  const absl::StatusOr<ClusterLoad> load = MeasureLoad(view);
  if (!load.ok()) return load.status();
  std::vector<ShardId> receivers;
  for (const ShardLoad& other : *load) {
    if (!skipped.contains(other.shard)) receivers.push_back(other.shard);
  }
  absl::StatusOr<Plan> databases = PlanDatabaseDrain(*load, shard.id, receivers);
  if (!databases.ok()) return databases;
  plan->insert(plan->end(), databases->begin(), databases->end());
  return plan;
}

absl::Status Operations::DrainShard(const ShardId& id) {
  for (int pass = 0;; ++pass) {
    const absl::StatusOr<ClusterView> view = control_.View();
    if (!view.ok()) return view.status();
    const ShardInfo* const shard = view->map->FindShard(id);
    if (shard == nullptr || shard->slots.empty()) return absl::OkStatus();
    if (pass == kDrainPassesMax) {
      return absl::FailedPreconditionError(StrCat("the shard has gained ",
                                                  slots::DescribeOwned(shard->slots),
                                                  " while it was drained; run the command again"));
    }
    const absl::StatusOr<Plan> plan = PlanToEmpty(*view, *shard);
    if (!plan.ok()) return plan.status();
    if (auto status = RunPlan(*plan, /*dry_run=*/false); !status.ok()) return status;
  }
}

// The primary stays a member until its slots have new owners, so a repeated command finds it.
absl::Status Operations::GiveUpShard(const ClusterView& view, const ShardInfo& shard) {
  if (!shard.slots.empty() && FindCopy(view, shard) != nullptr) return CannotDrain(view, shard);
  RETURN_IF_ERROR(CheckNoCopyIsRetained(view, shard, environment_));
  const std::string keys = DescribeKeys(view, shard);
  if (auto status = control_.GiveUpShard(shard.primary, kSettleTimeout); !status.ok())
    return status;
  if (!shard.slots.empty()) {
    environment_.Report(Phase::kDiscard, StrCat("discarded the shard of ",
                                                AddressOf(*view.map->FindNode(shard.primary)), ": ",
                                                keys, " in ", slots::DescribeOwned(shard.slots)));
  }
  const absl::StatusOr<ClusterView> now = SettledView();
  if (!now.ok()) return now.status();
  for (const NodeId& id : shard.replicas) {
    if (now->map->FindNode(id) != nullptr) continue;
    environment_.Report(Phase::kRemove,
                        StrCat("removed its dead replica ", AddressOf(*view.map->FindNode(id))));
  }
  const absl::StatusOr<Plan> plan = PlanAssign(*now->map, SkipUnfitShards(*now, environment_));
  return plan.ok() ? runner_.RunAssignments(*plan).status() : plan.status();
}

absl::Status Operations::EmptyShard(const NodeInfo& node) {
  absl::Status drained;
  bool may_give_up = environment_.accepted.Has(Loss::kDeadShard);
  // The second pass handles a primary whose failure only the aborted move has shown.
  for (int pass = 0; pass < 2; ++pass) {
    const absl::StatusOr<ClusterView> view = SettledView();
    if (!view.ok()) return view.status();
    const ShardInfo* const shard = view->map->ShardOf(node.id);
    if (!IsPrimary(shard, node.id)) return absl::OkStatus();
    const bool unreachable = IsUnreachable(HealthOfPrimary(*view, *shard));
    if (unreachable && may_give_up) return GiveUpShard(*view, *shard);
    if (shard->slots.empty()) return GuardStrandedKeys(control_, environment_, *shard);
    if (pass > 0 && !unreachable) break;
    // The consent is for a primary that is dead now, and not for one that dies during its drain.
    may_give_up = may_give_up && !control_.HoldingsOf(node.id).ok();
    drained = DrainShard(shard->id);
    if (!absl::IsAborted(drained)) break;
  }
  return drained;
}

absl::Status Operations::Drain(const std::string& name) {
  const absl::StatusOr<ClusterView> view = SettledView();
  if (!view.ok()) return view.status();
  const absl::StatusOr<NodeInfo> node = FindMember(*view->map, name);
  if (!node.ok()) return node.status();
  const ShardInfo* const shard = view->map->ShardOf(node->id);
  if (IsPrimary(shard, node->id) && !shard->slots.empty()) {
    if (auto status = DrainShard(shard->id); !status.ok()) return status;
  }
  environment_.Report(Phase::kDone, StrCat(AddressOf(*node), " owns no slots"), true);
  return absl::OkStatus();
}

absl::Status Operations::DealOutReplicas(const NodeInfo& primary) {
  for (;;) {
    const absl::StatusOr<ClusterView> view = control_.View();
    if (!view.ok()) return view.status();
    const ShardInfo* const shard = view->map->ShardOf(primary.id);
    if (!IsPrimary(shard, primary.id) || shard->replicas.empty()) return absl::OkStatus();
    const NodeId replica = shard->replicas.front();
    const ShardInfo* const next = NeediestShard(*view, *view->map->FindNode(replica));
    if (next == nullptr) return absl::OkStatus();
    environment_.Report(Phase::kReplicas,
                        StrCat("giving ", AddressOf(*view->map->FindNode(replica)),
                               ", its replica, to another primary"));
    auto status = GuardedAssign(control_, environment_, replica, next->id);
    if (!status.ok()) return status;
    status = WaitUntil("the change of primary", [&](const ClusterView& now) {
      const ShardInfo* const own = now.map->ShardOf(replica);
      return own == nullptr || own->primary != primary.id;
    });
    if (!status.ok()) return status;
  }
}

absl::Status Operations::RemoveNode(const std::string& name, const std::string& expected_role) {
  const absl::StatusOr<ClusterView> view = control_.View();
  if (!view.ok()) return view.status();
  const absl::StatusOr<NodeInfo> node = FindMember(*view->map, name);
  if (!node.ok()) return node.status();
  // A replica that is promoted from now on is not drained. The ledger refuses its removal.
  const bool is_primary = IsPrimary(view->map->ShardOf(node->id), node->id);
  const NodeRole role = node->arbiter ? NodeRole::kArbiter
                        : is_primary  ? NodeRole::kPrimary
                                      : NodeRole::kReplica;
  RETURN_IF_ERROR(CheckRole(AddressOf(*node), role, expected_role));
  if (is_primary) RETURN_IF_ERROR(EmptyShard(*node));
  RETURN_IF_ERROR(AwaitUploads(control_, environment_, *node));
  if (is_primary) RETURN_IF_ERROR(DealOutReplicas(*node));
  environment_.Report(Phase::kRemove, StrCat("taking ", UniqueName(*view->map, *node), " out"));
  if (auto refused = GuardedForget(control_, environment_, node->id); !refused.ok()) {
    // The leader of a declared cluster may have removed the member first. A node that removes
    // itself may learn of that before the answer, and then begins a log of its own.
    const absl::StatusOr<ClusterView> now = control_.View();
    if (!now.ok()) return refused;
    const bool has_left = now->myself == node->id && now->map->data().nodes.size() == 1 &&
                          now->map->version().log != view->map->version().log;
    if (!has_left && now->map->FindNode(node->id) != nullptr) return refused;
  }
  WarnOfLastReplica(*view->map, node->id, environment_);
  auto status = WaitUntil("the removal", [&](const ClusterView& now) {
    return now.map->FindNode(node->id) == nullptr || now.myself == node->id;
  });
  if (!status.ok()) return status;
  environment_.Report(Phase::kDone, StrCat(UniqueName(*view->map, *node), " is no member any more"),
                      true);
  return absl::OkStatus();
}

absl::Status Operations::Failover(bool force) {
  const absl::StatusOr<ClusterView> view = control_.View();
  if (!view.ok()) return view.status();
  const NodeId self = view->myself;
  bool was_removed = false;
  const auto leads = [&](const ClusterView& now) {
    was_removed = IsAloneWithoutSlots(*now.map);
    return IsPrimary(now.map->ShardOf(self), self);
  };
  if (!leads(*view)) {
    RETURN_IF_ERROR(PrepareFailover(control_, environment_, *view, force));
    RETURN_IF_ERROR(RequestFailover(control_, environment_, force));
    RETURN_IF_ERROR(WaitUntil("the failover", leads, kFailoverTimeout));
  }
  if (was_removed) return absl::AbortedError("the node is no member of the cluster any more");
  const NodeInfo* const node = view->map->FindNode(self);
  environment_.Report(Phase::kDone,
                      StrCat(node == nullptr ? "the node" : AddressOf(*node), " is the primary"),
                      true);
  return absl::OkStatus();
}

}  // namespace slotmesh::admin

// Findings about shards: primaries that do not serve, members that are down, missing copies.
#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/str_join.h"
#include "admin/diagnosis/check_parts.h"
#include "admin/diagnosis/shard_health.h"
#include "admin/view/loss.h"
#include "admin/view/ownership_text.h"
#include "slots/base/plain_text.h"
#include "slots/base/strings.h"

namespace slotmesh::admin::check {
namespace {

using slots::NodeId;
using slots::ShardInfo;

bool HasFailed(const ClusterView& view, const NodeId& id) {
  return view.StateOf(id).health == NodeHealth::kFailed;
}

// A suffix for the advice to start a member. Voters that have missed a recovery can form a second
// cluster with their old ledger. The map does not record which members they are.
std::string_view OldLedgerWarning(const ClusterView& view) {
  const bool recovered = view.map->version().generation > 1;
  if (!recovered) return "";
  return " If a voter has been down since the quorum was recovered, first move its ledger folder "
         "and nodes.conf.map away.";
}

std::vector<NodeId> DownMembers(const ClusterView& view, const ShardInfo& shard) {
  std::vector<NodeId> down;
  if (HasFailed(view, shard.primary)) down.push_back(shard.primary);
  std::ranges::copy_if(shard.replicas, std::back_inserter(down),
                       [&](const NodeId& id) { return !IsOnline(view, id); });
  return down;
}

void AdviseFailover(const ClusterView& view, const ShardInfo& shard, const NodeId& replica,
                    Finding* finding) {
  const std::string name = Address(view, replica);
  finding->state = State::kFailoverPending;
  if (IsPromotedUnasked(view, replica)) {
    finding->advice = StrCat("Its replica ", name, " takes over within seconds.");
  } else if (!view.StateOf(replica).lacked_modules.empty()) {
    finding->advice = StrCat(
        "Its replica ", name, " is not promoted, because it lacks the required module ",
        PrintableText(view.StateOf(replica).lacked_modules.front()),
        ". A restart may lose its copy. Load the module with MODULE LOAD, or run slotmesh modules "
        "release. To see the modules");
    finding->command = Slotmesh(view, "modules");
  } else if (view.CopyOf(replica) == CopyState::kOutdated) {
    std::vector<NodeId> others = shard.replicas;
    std::erase_if(others, [&](const NodeId& id) {
      return id == replica || view.CopyOf(id) == CopyState::kNone;
    });
    // Each absent member may have a newer copy.
    const std::vector<NodeId> down = DownMembers(view, shard);
    std::vector<std::string> steps;
    if (!down.empty())
      steps.push_back(StrCat("Start ", Addresses(view, down), " again.", OldLedgerWarning(view)));
    if (!HasFailed(view, shard.primary))
      steps.push_back(StrCat("Stop ", Address(view, shard.primary),
                             ", restore its data files and start it again."));
    finding->safe_step = absl::StrJoin(steps, " ");
    finding->advice = StrCat(
        "Its replica ", name, " may lack acknowledged writes, and is not promoted automatically. ",
        others.empty() ? ""
                       : StrCat("Its data would replace that of ", Addresses(view, others), ". "),
        "If no newer copy can return, serve from this one");
    finding->command =
        Slotmesh(view, "failover", replica, "--force " + ConsentTo(Loss::kRecentWrites));
  } else {
    finding->advice = StrCat("Its replica ", name, " has cluster-replica-no-failover. Promote it");
    finding->command = Slotmesh(view, "failover", replica, "--force");
  }
}

void AdviseOnDeadShard(const ClusterView& view, const ShardInfo& shard, Finding* finding) {
  const std::vector<NodeId> down = DownMembers(view, shard);
  const bool counted = view.StateOf(shard.primary).report.has_value();
  finding->state = State::kShardDown;
  finding->cause += ", and no live replica has a copy of its data";
  finding->safe_step = StrCat("Start ", Addresses(view, down), " again.", OldLedgerWarning(view));
  finding->advice = StrCat("If the data is lost for good, give up ",
                           counted ? StrCat("the ", Counted(KeysOf(view, shard.primary), "key"),
                                            " that it last reported")
                                   : "its keys",
                           " and serve the slots empty");
  finding->command = Slotmesh(view, "remove-node", shard.primary, ConsentTo(Loss::kDeadShard));
}

// A restarted primary serves only when no replica can hold a newer copy (SAFETY 14).
void AdviseOnRestartedPrimary(const ClusterView& view, const ShardInfo& shard, Finding* finding) {
  const bool empty = Shows(view, shard.primary, Symptom::kDataMissing);
  const auto down = std::find_if(shard.replicas.begin(), shard.replicas.end(),
                                 [&](const NodeId& id) { return HasFailed(view, id); });
  finding->state = empty ? State::kDataMissing : State::kFailoverPending;
  if (down != shard.replicas.end()) {
    finding->safe_step = StrCat("Start its replica ", Address(view, *down),
                                ", which may hold a newer copy.", OldLedgerWarning(view));
    finding->advice = "If that replica is lost for good";
    finding->command = Slotmesh(view, "remove-node", *down);
  } else if (!std::ranges::all_of(shard.replicas,
                                  [&](const NodeId& id) { return IsOnline(view, id); })) {
    finding->advice = "Wait for its replicas, one of which does not answer at the moment.";
  } else if (empty) {
    finding->safe_step = "Stop the node, restore its data files and start it again.";
    finding->advice = "If the data is lost for good, serve the slots empty";
    finding->command = AskMember(view, "accept-empty", shard.primary);
  } else {
    finding->advice = "It resumes from its files within seconds.";
  }
}

// Puts a retained copy before the advice to give up data. If that copy is of another shard, its
// replica goes on retaining it. REQUIRES: the finding is destructive.
void AdviseReturnOfCopy(const ClusterView& view, const ShardInfo& shard, Finding* finding) {
  if (view.has_seen_removal) {
    finding->safe_step +=
        " If a replica of this shard was removed lately, run slotmesh check on it to see whether "
        "it retains its copy. slotmesh events lists the removed members.";
  }
  const slots::NodeInfo* const keeper = FindRetainedCopy(view, shard);
  if (keeper == nullptr) return;
  finding->advice =
      StrCat(std::exchange(finding->safe_step, ""), " Otherwise, ", AddressOf(*keeper),
             " retains the copy of a former shard, which its log names. If that is ",
             shard.id.ToHex(), ", bring it back");
  finding->command = Call(view, keeper->id, StrCat("CLUSTER REPLICATE ", shard.primary.ToHex()));
}

// A failover would make this primary discard its keys, which may be the newest copy.
Finding BarredPrimary(const ClusterView& view, const ShardInfo& shard, Finding finding) {
  finding.state = State::kDataMissing;
  finding.cause =
      StrCat(Address(view, shard.primary), " holds ", Counted(KeysOf(view, shard.primary), "key"),
             ", but the cluster does not count them as the data of its slots");
  finding.advice = "Do not fail over or delete its files. Its log names the reason";
  finding.command = AskMember(view, "logs", shard.primary);
  return finding;
}

// Returns nothing if the shard's primary serves, or is only suspected. The caller adds the
// consequence, which is costly to word for every healthy shard.
std::optional<Finding> CheckPrimary(const ClusterView& view, const ShardInfo& shard) {
  Finding finding{.severity = Severity::kError, .state = State::kShardDown, .node = shard.primary};
  if (shard.primary.is_zero()) {
    const auto& nodes = view.map->data().nodes;
    const auto member = std::ranges::find(nodes, shard.id, &slots::NodeInfo::shard);
    finding.cause = member == nodes.end()
                        ? StrCat("shard ", shard.id.ToHex(), " has no primary")
                        : StrCat("the shard of ", AddressOf(*member), " has no primary");
    finding.advice = "Start one of its nodes again.";
    return finding;
  }
  const std::string name = Address(view, shard.primary);
  const PrimaryHealth health = HealthOfPrimary(view, shard);
  const bool failed = health == PrimaryHealth::kDown;
  if (!failed && Shows(view, shard.primary, Symptom::kLoading)) {
    finding.state = State::kLoading;
    finding.cause = StrCat(name, " is loading its data");
    finding.advice = "Wait. INFO persistence on that node shows the progress.";
    return finding;
  }
  if (!failed && Shows(view, shard.primary, Symptom::kDataMissing) &&
      KeysOf(view, shard.primary) > 0) {
    return BarredPrimary(view, shard, std::move(finding));
  }
  if (failed) {
    finding.cause = StrCat(name, " has failed");
  } else if (Shows(view, shard.primary, Symptom::kDataMissing)) {
    finding.cause = StrCat(name, " came back without the data of its slots");
  } else if (health == PrimaryHealth::kRestarted) {
    finding.cause = StrCat(name, " has restarted, and its files may lack recent writes");
  } else {
    return std::nullopt;
  }
  // A live primary with its files resumes by itself, so no lossy failover is advised against it.
  const bool has_files = !failed && !Shows(view, shard.primary, Symptom::kDataMissing);
  const std::optional<NodeId> replica = BestCopy(view, shard);
  const auto loading =
      std::find_if(shard.replicas.begin(), shard.replicas.end(),
                   [&](const NodeId& id) { return Shows(view, id, Symptom::kLoading); });
  // A replica that still loads may have a newer copy than the one that an operator would promote.
  const bool may_force = !has_files && loading == shard.replicas.end();
  if (replica.has_value() && (may_force || IsPromotedUnasked(view, *replica))) {
    AdviseFailover(view, shard, *replica, &finding);
  } else if (loading != shard.replicas.end()) {
    finding.state = State::kLoading;
    finding.advice =
        StrCat("Wait until its replica ", Address(view, *loading), " has loaded its data.");
  } else if (failed) {
    AdviseOnDeadShard(view, shard, &finding);
  } else {
    AdviseOnRestartedPrimary(view, shard, &finding);
  }
  if (finding.destructive() && !has_files) AdviseReturnOfCopy(view, shard, &finding);
  return finding;
}

// REQUIRES: the member is not the failed primary of a shard with slots.
void CheckLiveness(const ClusterView& view, const NodeState& member, Findings* out) {
  if (member.health == NodeHealth::kOnline) return;
  const std::string name = Address(view, member.id);
  Finding finding{.node = member.id};
  if (member.health == NodeHealth::kJoining) {
    finding.state = State::kNodeJoining;
    finding.cause = StrCat(name, " is joining");
  } else if (member.health == NodeHealth::kSuspected) {
    finding.severity = Severity::kWarning;
    finding.state = State::kNodeSuspected;
    finding.cause = StrCat(name, " does not answer at the moment");
    finding.consequence = "It counts as failed if it stays silent for the node timeout.";
  } else {
    const ShardInfo* const shard = view.map->ShardOf(member.id);
    finding.severity = Severity::kError;
    finding.state = State::kNodeDown;
    const slots::NodeInfo* const info = view.map->FindNode(member.id);
    const bool replaced = info != nullptr && SharesAddress(*view.map, *info);
    finding.cause =
        StrCat(name, " has failed", replaced ? ", and another member has its address" : "");
    finding.consequence =
        shard == nullptr || shard->slots.empty()
            ? "It holds no slots, so no key is affected."
            : StrCat("The shard of ", Address(view, shard->primary), " has one copy less.");
    finding.safe_step =
        StrCat(replaced ? "If its directory still exists, start it at another address."
                        : "Start it again with its directory, or repair the network if it runs.",
               OldLedgerWarning(view));
    finding.advice = "If the node or its disk is lost for good";
    finding.command = Slotmesh(view, "remove-node", member.id);
  }
  out->push_back(std::move(finding));
}

void CheckLink(const ClusterView& view, const ShardInfo& shard, const NodeId& replica,
               Findings* out) {
  const LinkState link = view.LinkOf(replica);
  if (Shows(view, replica, Symptom::kCopyRetained)) {
    out->push_back(
        {.severity = Severity::kWarning,
         .state = State::kCopyRetained,
         .node = replica,
         .cause = StrCat(Address(view, replica),
                         " retains the copy of its former shard, because no member of that shard "
                         "has confirmed another"),
         .consequence =
             StrCat("It takes no copy from ", Address(view, shard.primary), " meanwhile."),
         .safe_step = "Repair the former shard.",
         .advice = "If that serves with all its keys, discard this copy",
         .command =
             Slotmesh(view, StrCat("add-node ", ShellWord(Address(view, replica)), " --replica-of"),
                      shard.primary, ConsentTo(Loss::kLastCopy))});
  } else if (link == LinkState::kUp && view.CopyOf(replica) == CopyState::kOutdated) {
    out->push_back({.state = State::kReplicaSyncing,
                    .node = replica,
                    .cause = StrCat(Address(view, replica), " is outside the in-sync set of ",
                                    Address(view, shard.primary), ", so it cannot take over yet")});
  } else if (link == LinkState::kSyncing) {
    out->push_back({.state = State::kReplicaSyncing,
                    .node = replica,
                    .cause = StrCat(Address(view, replica), " is connecting to ",
                                    Address(view, shard.primary), ", or taking a copy from it")});
  } else if (link == LinkState::kUnknown && IsOnline(view, replica) &&
             view.StateOf(replica).report.has_value()) {
    // Both ends report the link as down if this lasts for a node timeout.
    out->push_back({.state = State::kReplicaSyncing,
                    .node = replica,
                    .cause = StrCat(Address(view, replica), " does not replicate from ",
                                    Address(view, shard.primary), " yet")});
  } else if (link == LinkState::kDown) {
    out->push_back({.severity = Severity::kWarning,
                    .state = State::kReplicaLinkDown,
                    .node = replica,
                    .cause = StrCat(Address(view, replica), " cannot replicate from ",
                                    Address(view, shard.primary)),
                    .consequence = "Its copy gets older, and it may be unable to take over.",
                    .advice = "Check masterauth, TLS, and the network to the primary's client "
                              "port. The replica's log shows its attempts",
                    .command = AskMember(view, "logs", replica)});
  }
}

void CheckPace(const ClusterView& view, const NodeId& primary, Findings* out) {
  if (Shows(view, primary, Symptom::kFullSyncsRepeat)) {
    out->emplace_back(FullSyncsRepeat(Address(view, primary), AskMember(view, "logs", primary)))
        .node = primary;
  }
  if (Shows(view, primary, Symptom::kReplicaLags)) {
    out->emplace_back(
           ReplicaLagging(Address(view, primary), Call(view, primary, "INFO replication")))
        .node = primary;
  }
}

void CheckWriteMinimum(const ClusterView& view, const ShardInfo& shard, Findings* out) {
  const auto add = [&](std::string_view writes, std::string_view directive, size_t value) {
    out->push_back(
        {.severity = Severity::kError,
         .state = State::kTooFewCopies,
         .node = shard.primary,
         .cause = StrCat(Address(view, shard.primary), " has fewer up-to-date replicas than ",
                         directive, " requires"),
         .consequence =
             StrCat(writes, " to ", NameOwned(view, shard.slots), " fail with NOREPLICAS."),
         .advice = "Start or add a replica. To accept writes with fewer copies until then",
         .command = Call(view, shard.primary, StrCat("CONFIG SET ", directive, " ", value))});
  };
  if (Shows(view, shard.primary, Symptom::kTooFewInSync)) {
    // The primary's report may arrive before the map in which a dead replica has left the set.
    const size_t alive = std::count_if(shard.in_sync.begin(), shard.in_sync.end(),
                                       [&](const NodeId& id) { return IsOnline(view, id); });
    add("Synced writes", "min-in-sync", std::max<size_t>(alive, 1));
  }
  if (Shows(view, shard.primary, Symptom::kTooFewReplicas)) {
    add("Writes", "min-replicas-to-write",
        std::count_if(shard.replicas.begin(), shard.replicas.end(),
                      [&](const NodeId& id) { return view.LinkOf(id) == LinkState::kUp; }));
  }
}

// Members that can become a replica elsewhere without leaving any slot with fewer than two copies.
std::vector<NodeId> SpareMembers(const ClusterView& view) {
  std::vector<NodeId> spares;
  for (const ShardInfo& shard : view.map->data().shards) {
    // A shard without a serving primary may need each of its copies.
    if (!shard.slots.empty() && HealthOfPrimary(view, shard) != PrimaryHealth::kServing) continue;
    std::vector<NodeId> online;
    std::copy_if(shard.replicas.begin(), shard.replicas.end(), std::back_inserter(online),
                 [&](const NodeId& id) { return IsOnline(view, id); });
    if (!shard.slots.empty() && !online.empty()) online.pop_back();
    const bool idle = shard.slots.empty() && shard.replicas.empty();
    if (idle && !shard.primary.is_zero() && IsOnline(view, shard.primary)) {
      online.push_back(shard.primary);
    }
    spares.insert(spares.end(), online.begin(), online.end());
  }
  return spares;
}

Finding WithoutCopy(const ClusterView& view, const ShardInfo& shard, std::vector<NodeId>* spares) {
  const std::string name = Address(view, shard.primary);
  Finding finding{
      .severity = Severity::kWarning,
      .state = State::kShardWithoutCopy,
      .node = shard.primary,
      .cause = StrCat(name, " has no replica"),
      .consequence = StrCat("There is no second copy of ", NameOwned(view, shard.slots), "."),
      .advice = StrCat("Start an empty node NEW, and run ",
                       Slotmesh(view, "add-node NEW --replica-of", shard.primary))};
  if (spares->empty()) return finding;
  finding.advice = StrCat("Make the spare member ", Address(view, spares->back()), " its replica");
  finding.command =
      Slotmesh(view, StrCat("add-node ", ShellWord(Address(view, spares->back())), " --replica-of"),
               shard.primary);
  spares->pop_back();
  return finding;
}

}  // namespace

Finding FullSyncsRepeat(const std::string& address, const std::string& command) {
  return {.severity = Severity::kWarning,
          .state = State::kFullSyncsRepeat,
          .cause = StrCat("a replication link of ", address, " has begun at least ",
                          kFullSyncsInARowMax, " full syncs in a row"),
          .consequence = "Each sync loads the primary, and the replica cannot take over meanwhile.",
          .advice =
              "Raise client-output-buffer-limit, repl-backlog-size or repl-timeout, or write less. "
              "The logs of both ends say why the link ends",
          .command = command};
}

Finding ReplicaLagging(const std::string& address, const std::string& command) {
  return {
      .severity = Severity::kWarning,
      .state = State::kReplicaLagging,
      .cause = StrCat("a replica of ", address, " lacks writes that are at least ",
                      kReplicaLagSecondsMax, " s old"),
      .consequence = "A failover would lose those writes, and the replica may need a full sync.",
      .advice = "Check the replica's load and network. It is the one with the lowest offset",
      .command = command};
}

void CheckShards(const ClusterView& view, Findings* out) {
  const std::vector<ShardInfo>& shards = view.map->data().shards;
  // A cluster without any replica is taken to be designed that way.
  const bool replicated = std::any_of(
      shards.begin(), shards.end(), [](const ShardInfo& shard) { return !shard.replicas.empty(); });
  std::vector<NodeId> spares = SpareMembers(view);
  for (const ShardInfo& shard : shards) {
    if (shard.slots.empty()) continue;
    if (std::optional<Finding> finding = CheckPrimary(view, shard)) {
      finding->consequence = Unserved(view, shard.slots);
      out->push_back(*std::move(finding));
      continue;
    }
    if (!IsOnline(view, shard.primary)) continue;
    for (const NodeId& replica : shard.replicas) CheckLink(view, shard, replica, out);
    CheckPace(view, shard.primary, out);
    CheckWriteMinimum(view, shard, out);
    if (shard.replicas.empty() && (replicated || view.IsSynced(shard))) {
      out->push_back(WithoutCopy(view, shard, &spares));
    }
  }
  for (const NodeState& member : view.nodes) {
    const ShardInfo* const shard = view.map->ShardOf(member.id);
    const bool serves = shard != nullptr && shard->primary == member.id && !shard->slots.empty();
    if (!serves || !HasFailed(view, member.id)) CheckLiveness(view, member, out);
  }
}

}  // namespace slotmesh::admin::check

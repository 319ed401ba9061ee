// Findings about the ledger and its voters.
#include <algorithm>

#include "absl/strings/str_join.h"
#include "admin/diagnosis/check_parts.h"
#include "admin/view/voters.h"
#include "slots/base/strings.h"

namespace slotmesh::admin::check {
namespace {

using slots::NodeId;
using slots::NodeInfo;

constexpr std::string_view kFrozen =
    "Writes fail with CLUSTERDOWN. No replica can take over, and the cluster cannot change.";

struct Attendance {
  size_t voters = 0;
  size_t voters_online = 0;
  std::vector<NodeId> absent;  // Voters and other members.

  size_t majority() const { return voters / 2 + 1; }
};

Attendance TakeAttendance(const ClusterView& view) {
  Attendance attendance;
  for (const NodeInfo& node : view.map->data().nodes) {
    const bool online = IsOnline(view, node.id);
    if (!online) attendance.absent.push_back(node.id);
    attendance.voters += node.voter ? 1 : 0;
    attendance.voters_online += node.voter && online ? 1 : 0;
  }
  return attendance;
}

Finding LedgerMissing(const ClusterView& view) {
  Finding finding{
      .severity = Severity::kError,
      .state = State::kLedgerMissing,
      .node = view.myself,
      .cause = StrCat(Address(view, view.myself),
                      " belongs to a cluster, but its ledger folder is gone"),
      .consequence = "This node serves nothing until another member sends it the ledger."};
  constexpr std::string_view kRejoin = "Start the other members, and this node rejoins by itself.";
  if (view.remembered) {
    finding.safe_step = kRejoin;
    finding.advice = "Only if most voters have lost their ledger, continue from the stored maps";
    finding.command = Slotmesh(view, "recover-quorum");
  } else {
    finding.advice =
        StrCat(kRejoin, " If they are lost too, the log says how to form a new cluster");
    finding.command = Slotmesh(view, "logs");
  }
  return finding;
}

// Members that shared this node's old IP address have probably moved with it, as when a machine
// gets a new address. A wrong guess is harmless, because a seed is only a hint.
Finding AddressChanged(const ClusterView& view, const NodeInfo& before,
                       const Attendance& attendance) {
  std::vector<std::string> seeds;
  for (const NodeId& id : attendance.absent) {
    NodeInfo neighbour = *view.map->FindNode(id);
    if (neighbour.ip != before.ip || before.ip == view.own_info.ip) continue;
    neighbour.ip = view.own_info.ip;
    seeds.push_back(StrCat(AddressOf(neighbour), "@", neighbour.bus_port));
  }
  Finding finding{
      .severity = Severity::kError,
      .state = State::kAddressChanged,
      .node = view.myself,
      .cause = StrCat("this node has moved from ", AddressOf(before), " to ",
                      AddressOf(view.own_info), ", and finds no majority at the old addresses"),
      .consequence = std::string(kFrozen),
      .advice = "If the other members have moved too, set cluster-seeds to their new addresses."};
  if (!seeds.empty()) {
    finding.advice += " If they are on this host";
    finding.command =
        Call(view, view.myself,
             StrCat("CONFIG SET cluster-seeds ", ShellWord(absl::StrJoin(seeds, " "))));
  }
  return finding;
}

// A recovery beside a living majority would start a second cluster from older data.
void WithholdRecovery(const ClusterView& view, Finding* finding) {
  for (const NodeState& member : view.nodes) {
    if (member.id == view.myself || !Shows(view, member.id, Symptom::kHasMajority)) continue;
    finding->WithdrawCommand(StrCat(Address(view, member.id),
                                    " still reaches a majority. Repair the network of this node."));
    return;
  }
}

// The finding shard-down needs a current map. An operator must still learn before a recovery that
// it cannot bring these shards back.
std::string DescribeAbsentShards(const ClusterView& view) {
  const auto is_online = [&](const NodeId& id) { return IsOnline(view, id); };
  std::vector<NodeId> primaries;
  for (const slots::ShardInfo& shard : view.map->data().shards) {
    if (!shard.slots.empty() && !is_online(shard.primary) &&
        std::ranges::none_of(shard.replicas, is_online))
      primaries.push_back(shard.primary);
  }
  if (primaries.empty()) return "";
  return StrCat(" No reachable member has a copy of the keys of ", Addresses(view, primaries), ".");
}

Finding MajorityAway(const ClusterView& view, const Attendance& attendance) {
  return {.severity = Severity::kError,
          .state = State::kMajorityAway,
          .cause = StrCat("this node reaches ", attendance.voters_online, " of ", attendance.voters,
                          " voters, and a majority is ", attendance.majority()),
          .consequence = StrCat(kFrozen, DescribeAbsentShards(view)),
          .safe_step = StrCat("Start ", Addresses(view, attendance.absent),
                              " again, or repair the network to them."),
          .advice = "Only if they are lost for good",
          .command = Slotmesh(view, "recover-quorum")};
}

Finding NoLeader(const ClusterView& view, bool decides) {
  const NodeState* const leader = view.ReportedLeader();
  if (!decides && leader != nullptr && leader->id != view.myself) {
    return {.severity = Severity::kError,
            .state = State::kNoLeader,
            .cause =
                StrCat("this node does not follow the ledger's leader ", Address(view, leader->id)),
            .consequence = "Clients of this node get CLUSTERDOWN.",
            .advice = "If this lasts, check the network between the two, and read the log",
            .command = Slotmesh(view, "logs")};
  }
  return {.severity = decides ? Severity::kWarning : Severity::kError,
          .state = State::kNoLeader,
          .cause = "a majority of the voters answers, but this node knows of no leader",
          .consequence = std::string(decides ? "Changes to the cluster wait." : kFrozen),
          .advice = "An election takes a few seconds. If this lasts longer, read the log",
          .command = Slotmesh(view, "logs")};
}

void CheckReserve(const ClusterView& view, const Attendance& attendance, Findings* out) {
  Finding finding{.severity = Severity::kWarning, .state = State::kFewVoters};
  const size_t wanted = WantedVoters(view, view.map->data().nodes.size());
  if (attendance.voters_online == attendance.majority() && attendance.voters > 2) {
    finding.cause =
        StrCat("only ", attendance.voters_online, " of ", attendance.voters, " voters are alive");
    finding.consequence = "The loss of one more voter stops the cluster.";
    finding.advice = StrCat("Start or remove ", Addresses(view, attendance.absent), ".");
  } else if (attendance.voters < wanted) {
    finding.cause = StrCat("the cluster has only ", attendance.voters, " of ", wanted, " voters");
    finding.consequence = "The cluster survives fewer failures than its size allows.";
    finding.advice = attendance.absent.empty()
                         ? "Wait a few seconds. Every member must be reachable over the bus."
                         : StrCat("Only a live member can get a vote. Start or remove ",
                                  Addresses(view, attendance.absent), ".");
  } else {
    return;
  }
  out->push_back(std::move(finding));
}

}  // namespace

bool CheckLedger(const ClusterView& view, Findings* out) {
  if (view.ledger.missing) {
    out->push_back(LedgerMissing(view));
    return false;
  }
  if (view.map->data().nodes.empty()) return view.ledger.has_majority;  // The node is starting.
  const Attendance attendance = TakeAttendance(view);
  if (attendance.voters_online < attendance.majority()) {
    const NodeInfo* const before = view.map->FindNode(view.myself);
    if (before != nullptr && AddressOf(*before) != Address(view, view.myself)) {
      out->push_back(AddressChanged(view, *before, attendance));
    }
    out->push_back(MajorityAway(view, attendance));
    WithholdRecovery(view, &out->back());
    return false;
  }
  const bool decides = view.ledger.has_majority && !view.remembered;
  // A member without a vote follows the map by gossip, and need not know the leader.
  const NodeInfo* const self = view.map->FindNode(view.myself);
  if (!decides || (view.ledger.leader.is_zero() && self != nullptr && self->voter)) {
    out->push_back(NoLeader(view, decides));
  } else {
    CheckReserve(view, attendance, out);
  }
  return decides;
}

}  // namespace slotmesh::admin::check

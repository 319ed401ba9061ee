// Findings about members that run, but cannot work with each other
// (node/cluster/link/peer_fault.h).
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "admin/diagnosis/check_parts.h"
#include "slots/base/strings.h"

namespace slotmesh::admin::check {
namespace {

using node::PeerFault;
using slots::NodeId;

struct SeenFault {
  NodeId by;
  PeerFault fault;
};
using SeenFaults = std::vector<SeenFault>;

// This node's own faults, and the gravest one of each other live member.
SeenFaults FaultsOfKind(const ClusterView& view, PeerFault::Kind kind) {
  SeenFaults seen;
  for (const PeerFault& fault : view.faults) {
    if (fault.kind == kind) seen.push_back({view.myself, fault});
  }
  for (const NodeState& member : view.nodes) {
    if (member.id == view.myself || member.health != NodeHealth::kOnline) continue;
    const bool reports = member.report.has_value() && member.report->fault.has_value();
    if (reports && member.report->fault->kind == kind) {
      seen.push_back({member.id, *member.report->fault});
    }
  }
  return seen;
}

// The members that the faults concern, unless they are online and so work with the cluster.
std::vector<NodeId> Estranged(const ClusterView& view, const SeenFaults& seen) {
  std::set<NodeId> nodes;
  for (const SeenFault& one : seen) {
    if (!IsOnline(view, one.fault.node)) nodes.insert(one.fault.node);
  }
  return {nodes.begin(), nodes.end()};
}

// The other findings take `running` for lost. Their advice would discard what those members hold.
void WithdrawAdvice(const ClusterView& view, const std::vector<NodeId>& running, Findings* out) {
  const auto is_running = [&](const NodeId& id) { return std::ranges::contains(running, id); };
  std::erase_if(*out, [&](const Finding& finding) {
    return finding.state == State::kNodeDown && is_running(finding.node);
  });
  for (Finding& finding : *out) {
    const bool gives_up =
        finding.state == State::kMajorityAway || finding.state == State::kLedgerMissing ||
        finding.state == State::kShardDown || finding.state == State::kDataMissing;
    if (!gives_up && !(finding.state == State::kFailoverPending && !finding.command.empty())) {
      continue;
    }
    finding.WithdrawCommand(StrCat("Reconnect ", Addresses(view, running), " first."));
  }
}

void CheckCredentials(const ClusterView& view, Findings* out) {
  const std::vector<NodeId> nodes =
      Estranged(view, FaultsOfKind(view, PeerFault::Kind::kCredentials));
  if (nodes.empty()) return;
  WithdrawAdvice(view, nodes, out);
  out->push_back({.severity = Severity::kError,
                  .state = State::kWrongCredentials,
                  .node = nodes.size() == 1 ? nodes.front() : NodeId(),
                  .cause = StrCat(Addresses(view, nodes), nodes.size() == 1 ? " runs" : " run",
                                  " with another cluster-secret or certificate than ",
                                  Address(view, view.myself)),
                  .consequence = "The two sides treat each other as failed.",
                  .advice =
                      "Give all members the same cluster-secret, and certificates that all of them "
                      "trust. Their clocks must agree within two minutes. A node that has started "
                      "with an empty directory, or was down when the cluster got its first "
                      "password, needs slotmesh add-node."});
}

void CheckSplit(const ClusterView& view, Findings* out) {
  for (const bool recovered_here : {false, true}) {
    const PeerFault::Kind kind =
        recovered_here ? PeerFault::Kind::kEarlierGeneration : PeerFault::Kind::kLaterGeneration;
    const std::vector<NodeId> nodes = Estranged(view, FaultsOfKind(view, kind));
    if (nodes.empty()) continue;
    WithdrawAdvice(view, nodes, out);
    const std::string here = StrCat("the side of ", Address(view, view.myself));
    const std::string there = StrCat("the side of ", Addresses(view, nodes));
    out->push_back(
        {.severity = Severity::kError,
         .state = State::kClusterSplit,
         .cause = StrCat("recover-quorum ran on ", recovered_here ? here : there, ", but ",
                         recovered_here ? there : here, " has kept working"),
         .consequence = "There are two clusters, and each may have writes that the other lacks.",
         .advice = "Choose the side to give up, and stop all its members. Move their ledger folder "
                   "and nodes.conf.map away, and start them again."});
  }
}

void CheckDuplicates(const ClusterView& view, Findings* out) {
  std::map<NodeId, std::string> copies;
  for (const SeenFault& seen : FaultsOfKind(view, PeerFault::Kind::kDuplicate)) {
    copies.emplace(seen.fault.node, seen.fault.address);
  }
  for (const auto& [id, address] : copies) {
    out->push_back(
        {.severity = Severity::kWarning,
         .state = State::kDuplicateNode,
         .node = id,
         .cause = StrCat("a second process at ", address, " has the id of ", Address(view, id),
                         ", and the members refuse it"),
         .consequence = "If it restarts while the other is down, it takes that one's place.",
         .advice = StrCat("Stop the process at ", address,
                          ". Keep its directory until you know that it is the older copy.")});
  }
}

void CheckRelays(const ClusterView& view, Findings* out) {
  for (const SeenFault& seen : FaultsOfKind(view, PeerFault::Kind::kRelayFails)) {
    if (!IsOnline(view, seen.fault.node)) continue;
    // The fault outlasts a failover by a node timeout, but no request waits for a former primary.
    const slots::ShardInfo* const shard = view.map->ShardOf(seen.fault.node);
    if (shard == nullptr || shard->primary != seen.fault.node) continue;
    out->push_back(
        {.severity = Severity::kError,
         .state = State::kRelayFails,
         .node = seen.by,
         .cause = StrCat("the single port of ", Address(view, seen.by), " cannot reach ",
                         Address(view, seen.fault.node)),
         .consequence = "Its clients wait for the whole databases of that shard.",
         .advice = "Let them use another member, and check the network to that client port. The "
                   "log names the reason",
         .command = AskMember(view, "logs", seen.by)});
  }
}

void CheckLinks(const ClusterView& view, Findings* out) {
  std::set<std::pair<NodeId, NodeId>> links;
  for (const SeenFault& seen : FaultsOfKind(view, PeerFault::Kind::kLinkBroken)) {
    links.insert(std::minmax(seen.by, seen.fault.node));
  }
  for (const auto& [one, other] : links) {
    out->push_back(
        {.severity = Severity::kWarning,
         .state = State::kLinkBroken,
         .cause =
             StrCat(Addresses(view, {one, other}), " reach each other only through other members"),
         .consequence =
             "Published messages, relayed requests, slot moves and replication between them fail.",
         .advice = "Repair the network between their bus ports, in both directions."});
  }
}

}  // namespace

bool CheckOwnIdentity(const ClusterView& view, Findings* out) {
  const auto refused =
      std::ranges::find(view.faults, PeerFault::Kind::kRefusedAsDuplicate, &PeerFault::kind);
  if (refused == view.faults.end()) return true;
  const slots::NodeInfo* const original = view.map->FindNode(view.myself);
  const std::string own = AddressOf(view.own_info);
  const bool known = original != nullptr && AddressOf(*original) != own;
  out->push_back(
      {.severity = Severity::kError,
       .state = State::kDuplicateNode,
       .node = view.myself,
       .cause =
           StrCat("this process at ", own, " has the id of ",
                  known ? AddressOf(*original) : "another one", ", which the members heard first"),
       .consequence = "This process serves nothing, even if the other one stops.",
       .advice = "Stop the one with the older data. If this one is to stay, restart it then."});
  return false;
}

void CheckPeers(const ClusterView& view, Findings* out) {
  CheckCredentials(view, out);
  CheckSplit(view, out);
  CheckDuplicates(view, out);
  CheckRelays(view, out);
  CheckLinks(view, out);
}

}  // namespace slotmesh::admin::check

#include "admin/view/voters.h"

#include <algorithm>

#include "slots/ledger/voter_placement.h"
#include "slots/ledger/voter_policy.h"

namespace slotmesh::admin {

size_t WantedVoters(const ClusterView& view, size_t members) {
  return ledger::WantedVoters(view.map->data(), members, view.ledger.fixed_voters);
}

bool VotersHaveSettled(const ClusterView& view) {
  const slots::SlotMapData& map = view.map->data();
  ledger::VoterPlacement::Nodes online;
  ledger::VoterPlacement::Nodes voters;
  for (const slots::NodeInfo& node : map.nodes) {
    if (view.StateOf(node.id).health == NodeHealth::kOnline) online.insert(node.id);
    if (node.voter) voters.insert(node.id);
  }
  const size_t wanted = WantedVoters(view, map.nodes.size());
  return voters.size() == wanted && !ledger::VoterPlacement(map, view.machines, online, wanted)
                                         .BestReplacement(voters)
                                         .has_value();
}

bool LeaderIsSteady(const ClusterView& view) {
  const NodeState* const leader = view.ReportedLeader();
  // The leader of an older release reports no term.
  if (leader == nullptr) return std::ranges::any_of(view.nodes, &NodeState::older_protocol);
  const slots::NodeInfo* const member = view.map->FindNode(leader->id);
  return leader->id == view.ledger.leader && member != nullptr && member->voter &&
         leader->report.has_value() && !leader->report->Has(Symptom::kNewLeader) &&
         VotersHaveSettled(view);
}

bool LeaderAwaitsLeases(const ClusterView& view) {
  const NodeState* const leader = view.ReportedLeader();
  return leader != nullptr && leader->report.has_value() && leader->report->leader_term > 1 &&
         leader->report->Has(Symptom::kNewLeader);
}

}  // namespace slotmesh::admin

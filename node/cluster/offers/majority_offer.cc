#include "node/cluster/offers/majority_offer.h"

#include <algorithm>
#include <utility>

namespace slotmesh::node {

void MajorityOffer::AskVoters(absl::Time now, const ledger::View& view, const slots::NodeId& self,
                              Send send) {
  std::map<slots::NodeId, Voter> before = std::exchange(voters_, {});
  for (const slots::NodeInfo& node : view.map.nodes) {
    if (!node.voter || node.id == self) continue;
    Voter& voter = voters_[node.id] = before[node.id];
    if (Waits(voter) && now >= voter.ask_at) voter.open = send(node, voter.stored);
  }
}

bool MajorityOffer::OnAnswer(absl::Time now, uint64_t ask, bool stored) {
  for (auto& [node, voter] : voters_) {
    if (voter.open.ask != ask) continue;
    voter.open.ask = 0;
    if (stored) {
      voter.stored += voter.open.parts;
      OnProgress(now, now);
    } else {
      voter.ask_at = now + std::exchange(voter.pause, std::min(2 * voter.pause, kRetryMax));
    }
    return true;
  }
  return false;
}

void MajorityOffer::OnProgress(absl::Time now, absl::Time made_at) {
  if (!HasFailed(now)) deadline_ = std::max(deadline_, made_at + kTimeout);
}

bool MajorityOffer::HasMajority(const ledger::View& view, const slots::NodeId& self,
                                bool stored_here) const {
  const auto has_all = [&](const slots::NodeId& node) {
    const auto voter = voters_.find(node);
    return node == self ? stored_here : voter != voters_.end() && voter->second.stored == parts_;
  };
  return parts_ == 0 || 2 * std::ranges::count_if(view.voters, has_all) > std::ssize(view.voters);
}

absl::Time MajorityOffer::NextDeadline() const {
  absl::Time next = deadline_;
  for (const auto& [node, voter] : voters_) {
    if (Waits(voter)) next = std::min(next, voter.ask_at);
  }
  return next;
}

}  // namespace slotmesh::node

#include "node/cluster/offers/peer_fetch.h"

#include <algorithm>

#include "absl/random/distributions.h"

namespace slotmesh::node {

const slots::NodeInfo* PeerFetch::NextSource(absl::Time now, const ledger::View& view,
                                             const slots::NodeId& self, IsAlive is_alive,
                                             absl::BitGenRef random) {
  if (now < next_) return nullptr;
  next_ = now + kPatience;
  if (open_.size() >= kOpenMax) return nullptr;
  std::vector<const slots::NodeInfo*> others;
  std::vector<const slots::NodeInfo*> preferred;
  for (const slots::NodeInfo& node : view.map.nodes) {
    if (node.id == self) continue;
    others.push_back(&node);
    if ((node.voter || answers_ % 2 == 1) && is_alive(node.id)) preferred.push_back(&node);
  }
  const std::vector<const slots::NodeInfo*>& from = preferred.empty() ? others : preferred;
  return from.empty() ? nullptr : from[absl::Uniform<size_t>(random, 0, from.size())];
}

bool PeerFetch::OnAnswer(absl::Time now, uint64_t ask) {
  if (std::erase(open_, ask) == 0) return false;
  constexpr size_t kDoublingsMax = 10;
  next_ = now + std::min(kRetryMin * (1 << std::min(answers_++, kDoublingsMax)), kRetryMax);
  return true;
}

}  // namespace slotmesh::node

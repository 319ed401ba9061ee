#include "node/cluster/control/incumbents.h"

#include "gossip/bus/transport.h"

namespace slotmesh::node {

bool Incumbents::Admit(absl::Time now, const bus::Sender& sender, bool detoured) {
  if (incumbents_.size() >= bus::kPeersMax && !incumbents_.contains(sender.node)) {
    absl::erase_if(incumbents_, [now](const auto& item) { return now >= item.second.until; });
    if (incumbents_.size() >= bus::kPeersMax) return true;
  }
  Incumbent& incumbent = incumbents_[sender.node];
  if (incumbent.boot != sender.boot && now < incumbent.until) return false;
  incumbent = {.boot = sender.boot, .until = now + incumbency_, .detoured = detoured};
  return true;
}

void Incumbents::OnLinkDown(const slots::NodeId& node) {
  const auto found = incumbents_.find(node);
  if (found != incumbents_.end() && !found->second.detoured) incumbents_.erase(found);
}

}  // namespace slotmesh::node

// Look-ups of other members in a ClusterPicture. Pure functions.
#ifndef SLOTMESH_NODE_CLUSTER_LINK_PEERS_H_
#define SLOTMESH_NODE_CLUSTER_LINK_PEERS_H_

#include <algorithm>
#include <string>

#include "node/cluster/link/control_link.h"
#include "slots/base/strings.h"
#include "slots/slot_map.h"

namespace slotmesh::node {

// Null for this node itself, and for a node that is no member.
inline const PeerHealth* FindPeer(const ClusterPicture& picture, const slots::NodeId& node) {
  const auto at = std::lower_bound(
      picture.peers.begin(), picture.peers.end(), node,
      [](const PeerHealth& peer, const slots::NodeId& id) { return peer.node < id; });
  return at != picture.peers.end() && at->node == node ? &*at : nullptr;
}

// True if gossip has declared the member dead. A suspicion is not enough.
inline bool IsDead(const ClusterPicture& picture, const slots::NodeId& node) {
  const PeerHealth* peer = FindPeer(picture, node);
  return peer != nullptr && peer->state == gossip::State::kDead;
}

// The member's name in messages, as the command line accepts it. REQUIRES: it is a member.
inline std::string NameOf(const slots::SlotMap& map, const slots::NodeId& node) {
  const slots::NodeInfo& info = *map.FindNode(node);
  return StrCat(info.ip, ":", info.port != 0 ? info.port : info.tls_port);
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_LINK_PEERS_H_

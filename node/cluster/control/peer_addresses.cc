#include "node/cluster/control/peer_addresses.h"

#include <algorithm>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "slots/strings.h"

namespace slotmesh::node {

void PeerAddresses::Add(const std::vector<KnownPeer>& peers, ControlOutput* out) {
  for (const KnownPeer& peer : peers) {
    out->peers.push_back({peer.node, peer.address, true});
    std::erase_if(peers_, [&](const KnownPeer& known) { return known.node == peer.node; });
    peers_.push_back(peer);
  }
}

void PeerAddresses::Clear(ControlOutput* out) {
  for (const KnownPeer& peer : std::exchange(peers_, {})) out->removed.push_back(peer.node);
}

void PeerAddresses::OnMap(const ControlFacts& facts, ControlOutput* out) {
  if (facts.map.data().nodes.empty()) return;
  const std::vector<KnownPeer> before = std::exchange(peers_, {});
  absl::flat_hash_map<slots::NodeId, const std::string*> addresses;
  for (const KnownPeer& peer : before) addresses.emplace(peer.node, &peer.address);
  for (const slots::NodeInfo& node : facts.map.data().nodes) {
    if (node.id == facts.self) continue;
    std::string address = BusAddress(node);
    const auto moved = moved_.find(node.id);
    if (moved != moved_.end() && moved->second.from == address) address = moved->second.to;
    const auto known = addresses.find(node.id);
    if (known == addresses.end() || *known->second != address) {
      out->peers.push_back({node.id, address, IsKept(node.id)});
    }
    peers_.push_back({node.id, std::move(address)});
  }
  for (const KnownPeer& peer : before) {
    if (facts.map.FindNode(peer.node) == nullptr) out->removed.push_back(peer.node);
  }
}

void PeerAddresses::OnFound(const ControlFacts& facts, const KnownPeer& found, ControlOutput* out) {
  for (KnownPeer& peer : peers_) {
    if (peer.node != found.node || peer.address == found.address) continue;
    out->notes.push_back(StrCat("Node ", DescribeNode(facts.map, peer.node), " is at ",
                                found.address, " now, and not at ", peer.address));
    moved_[peer.node] = {peer.address, found.address};
    peer.address = found.address;
    out->peers.push_back({peer.node, peer.address, IsKept(peer.node) || !facts.has_majority});
  }
}

void PeerAddresses::Keep(std::vector<slots::NodeId> nodes, ControlOutput* out) {
  kept_ = std::move(nodes);
  for (const KnownPeer& peer : peers_) {
    out->peers.push_back({peer.node, peer.address, IsKept(peer.node)});
  }
}

bool PeerAddresses::IsKept(const slots::NodeId& node) const {
  return std::binary_search(kept_.begin(), kept_.end(), node);
}

}  // namespace slotmesh::node

#include "node/cluster/control/peer_addresses.h"

#include <algorithm>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "slots/base/strings.h"
#include "slots/cluster_size.h"

namespace slotmesh::node {

void PeerAddresses::Add(const std::vector<KnownPeer>& peers, ControlOutput* out) {
  for (const KnownPeer& peer : peers) {
    const bool keep = !slots::IsLargeCluster(peers.size()) || &peer == &peers.front();
    out->peers.push_back({peer.node, peer.address, keep});
    std::erase_if(peers_, [&](const KnownPeer& known) { return known.node == peer.node; });
    peers_.push_back(peer);
  }
}

void PeerAddresses::Clear(ControlOutput* out) {
  for (const KnownPeer& peer : std::exchange(peers_, {})) out->removed.push_back(peer.node);
  moved_.clear();
  linked_.clear();
}

std::string PeerAddresses::AddressOf(const ControlFacts& facts, const slots::NodeInfo& member) {
  std::string address = BusAddress(member);
  const auto found = moved_.find(member.id);
  if (found == moved_.end()) return address;
  Moved& moved = found->second;
  const slots::BootId boot = facts.view.BootOf(member.id);
  if (moved.boot == 0) moved.boot = boot;
  if (moved.from == address && moved.boot == boot) return moved.to;
  moved_.erase(found);
  return address;
}

void PeerAddresses::OnMap(const ControlFacts& facts, ControlOutput* out) {
  if (facts.map.data().nodes.empty()) return;
  const std::vector<KnownPeer> before = std::exchange(peers_, {});
  absl::flat_hash_map<slots::NodeId, const std::string*> addresses;
  for (const KnownPeer& peer : before) addresses.emplace(peer.node, &peer.address);
  for (const slots::NodeInfo& node : facts.map.data().nodes) {
    if (node.id == facts.self) continue;
    std::string address = AddressOf(facts, node);
    const auto known = addresses.find(node.id);
    if (known == addresses.end() || *known->second != address) {
      out->peers.push_back({node.id, address, IsKept(node.id)});
    }
    peers_.push_back({node.id, std::move(address)});
  }
  for (const KnownPeer& peer : before) {
    if (facts.map.FindNode(peer.node) != nullptr) continue;
    out->removed.push_back(peer.node);
    moved_.erase(peer.node);
    linked_.erase(peer.node);
  }
}

void PeerAddresses::OnFound(const ControlFacts& facts, const KnownPeer& found, ControlOutput* out) {
  for (KnownPeer& peer : peers_) {
    if (peer.node != found.node || peer.address == found.address) continue;
    out->notes.push_back(StrCat("Node ", DescribeNode(facts.map, peer.node), " is at ",
                                found.address, " now, and not at ", peer.address));
    Moved& moved = moved_.try_emplace(peer.node, Moved{.from = peer.address}).first->second;
    moved.to = found.address;
    moved.boot = facts.view.BootOf(peer.node);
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

void PeerAddresses::OnLink(const slots::NodeId& node, bool up) {
  if (up) {
    linked_.insert(node);
  } else {
    linked_.erase(node);
  }
}

const KnownPeer* PeerAddresses::Find(const slots::NodeId& node) const {
  const auto found = std::find_if(peers_.begin(), peers_.end(),
                                  [&](const KnownPeer& peer) { return peer.node == node; });
  return found == peers_.end() ? nullptr : &*found;
}

bool PeerAddresses::IsKept(const slots::NodeId& node) const {
  return std::binary_search(kept_.begin(), kept_.end(), node);
}

}  // namespace slotmesh::node

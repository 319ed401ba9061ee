// The bus addresses of the other members, and the members to which gossip keeps streams.
//
// The methods append changes to ControlOutput::peers and ControlOutput::removed. Thread-compatible.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_PEER_ADDRESSES_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_PEER_ADDRESSES_H_

#include <map>
#include <set>
#include <string>
#include <vector>

#include "node/cluster/control/control_facts.h"
#include "node/cluster/control/control_io.h"
#include "node/cluster/control/node_record.h"

namespace slotmesh::node {

class PeerAddresses {
 public:
  // Adds or replaces these peers. Requests streams to all, or in a large cluster to the first.
  void Add(const std::vector<KnownPeer>& peers, ControlOutput* out);
  void Clear(ControlOutput* out);
  // Replaces the peers with the members of the map. A map without members changes nothing.
  void OnMap(const ControlFacts& facts, ControlOutput* out);
  // Records that a member answered at another address. This lets members find each other while the
  // ledger cannot commit, for example after all of them got new addresses. The address holds until
  // the ledger records another address or another process for that member.
  void OnFound(const ControlFacts& facts, const KnownPeer& found, ControlOutput* out);
  // Sets the members to which gossip wants streams. REQUIRES: `nodes` is sorted.
  void Keep(std::vector<slots::NodeId> nodes, ControlOutput* out);

  // A control stream to or from `node` has opened or closed.
  void OnLink(const slots::NodeId& node, bool up);

  const std::vector<KnownPeer>& all() const { return peers_; }
  // Null if `node` is not a peer. Linear in the number of peers.
  const KnownPeer* Find(const slots::NodeId& node) const;
  bool IsLinked(const slots::NodeId& node) const { return linked_.contains(node); }
  // True if `node` was found at an address that the ledger does not have yet.
  bool HasMoved(const slots::NodeId& node) const { return moved_.contains(node); }

 private:
  struct Moved {
    std::string from;  // The ledger's address when the member was found.
    std::string to;
    slots::BootId boot = 0;  // The ledger's process at that time; 0 if this node had no map.
  };

  std::string AddressOf(const ControlFacts& facts, const slots::NodeInfo& member);
  bool IsKept(const slots::NodeId& node) const;

  std::vector<KnownPeer> peers_;
  std::map<slots::NodeId, Moved> moved_;
  std::set<slots::NodeId> linked_;
  std::vector<slots::NodeId> kept_;  // Sorted.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_PEER_ADDRESSES_H_

// The bus addresses of the other members, and the members to which gossip keeps streams.
//
// The methods append changes to ControlOutput::peers and ControlOutput::removed. Thread-compatible.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_PEER_ADDRESSES_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_PEER_ADDRESSES_H_

#include <map>
#include <string>
#include <vector>

#include "node/cluster/control/control_facts.h"
#include "node/cluster/control/control_io.h"
#include "node/cluster/control/node_record.h"

namespace slotmesh::node {

class PeerAddresses {
 public:
  // Adds or replaces these peers and requests streams to them.
  void Add(const std::vector<KnownPeer>& peers, ControlOutput* out);
  void Clear(ControlOutput* out);
  // Replaces the peers with the members of the map. A map without members changes nothing.
  void OnMap(const ControlFacts& facts, ControlOutput* out);
  // Records that a member answered at another address. This lets members find each other while the
  // ledger cannot commit, for example after all of them got new addresses. The address holds until
  // the map changes that member's address.
  void OnFound(const ControlFacts& facts, const KnownPeer& found, ControlOutput* out);
  // Sets the members to which gossip wants streams. REQUIRES: `nodes` is sorted.
  void Keep(std::vector<slots::NodeId> nodes, ControlOutput* out);

  const std::vector<KnownPeer>& all() const { return peers_; }

 private:
  struct Moved {
    std::string from;
    std::string to;
  };

  bool IsKept(const slots::NodeId& node) const;

  std::vector<KnownPeer> peers_;
  std::map<slots::NodeId, Moved> moved_;
  std::vector<slots::NodeId> kept_;  // Sorted.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_PEER_ADDRESSES_H_

// A lasting fault between this node and a member that runs. Gossip does not show such faults: to
// it the member is either alive or dead. Plain values.
#ifndef SLOTMESH_NODE_CLUSTER_LINK_PEER_FAULT_H_
#define SLOTMESH_NODE_CLUSTER_LINK_PEER_FAULT_H_

#include <cstdint>
#include <string>

#include "slots/ids.h"

namespace slotmesh::node {

struct PeerFault {
  // The gravest comes first. Health reports carry these numbers.
  enum class Kind : uint8_t {
    kRefusedAsDuplicate = 1,  // The member hears another process with this node's id.
    kEarlierGeneration = 2,   // The member has not followed this node's quorum recovery.
    kLaterGeneration = 3,     // This node has not followed the member's quorum recovery.
    kCredentials = 4,         // The two nodes do not accept each other's secret or certificate.
    kDuplicate = 5,           // A second process with the member's id calls from `address`.
    kRelayFails = 6,          // This node's single port cannot connect to the member's client port.
    kLinkBroken = 7,          // The member's frames arrive only through other members.
  };

  slots::NodeId node;
  Kind kind = Kind::kLinkBroken;
  std::string address;  // Empty except for kDuplicate.

  friend bool operator==(const PeerFault&, const PeerFault&) = default;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_LINK_PEER_FAULT_H_

// Decides which process speaks for a member, if two have its id (SAFETY 40).
//
// The process that this node hears is the incumbent. Another process is admitted only after the
// incumbent's stream has ended, or after the incumbent has been silent for IncumbencyOf(T).
//
// Thread-compatible. No I/O and no clock. It remembers at most bus::kPeersMax nodes.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_INCUMBENTS_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_INCUMBENTS_H_

#include "absl/container/flat_hash_map.h"
#include "absl/time/time.h"
#include "gossip/bus/frame.h"
#include "slots/ids.h"

namespace slotmesh::node {

// As long as gossip takes to notice a silent peer.
inline absl::Duration IncumbencyOf(absl::Duration node_timeout) { return node_timeout / 2; }

class Incumbents {
 public:
  explicit Incumbents(absl::Duration node_timeout) : incumbency_(IncumbencyOf(node_timeout)) {}

  // Call for each frame. Returns false if the caller must drop the frame.
  [[nodiscard]] bool Admit(absl::Time now, const bus::Sender& sender, bool detoured);
  void OnLinkDown(const slots::NodeId& node);

 private:
  struct Incumbent {
    slots::BootId boot = 0;
    absl::Time until = absl::InfinitePast();
    bool detoured = false;  // Its last frame did not need its own stream.
  };

  const absl::Duration incumbency_;
  absl::flat_hash_map<slots::NodeId, Incumbent> incumbents_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_INCUMBENTS_H_

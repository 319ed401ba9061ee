// Finds a way through a third member while the link to a peer is broken (SAFETY 38).
//
// The peers are the members with which gossip exchanges beats (gossip::Topology), so each of them
// is heard every T/10. This node takes a detour to a peer that has missed three beats and is not
// dead, or that says it does not hear this node. It keeps sending directly too, which shows when
// the link works again. A frame takes at most one detour. In a star, the third member need not
// be a peer of either end, and may have to open a stream first.
//
// Thread-compatible. No I/O and no clock. A step walks the peers, at most once in T/10, and the
// members for each peer that needs a detour.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_DETOURS_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_DETOURS_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "absl/random/bit_gen_ref.h"
#include "absl/time/time.h"
#include "gossip/bus/frame.h"
#include "gossip/members.h"
#include "gossip/topology.h"
#include "node/cluster/control/control_facts.h"
#include "node/cluster/control/detour_frame.h"
#include "slots/ids.h"

namespace slotmesh::node {

class Detours {
 public:
  // Bounds the streams that one step makes others open, because silence may stem from overload.
  static constexpr int kDialsPerStepMax = 4;

  struct Route {
    slots::NodeId via;
    bool hears_target = false;
  };

  // `random` must outlive the machine.
  Detours(absl::Duration node_timeout, absl::BitGenRef random)
      : node_timeout_(node_timeout), random_(random) {}

  // Call when the members or the topology have changed.
  void OnMembers(absl::Time now, const slots::NodeId& self, const gossip::Members& members,
                 const gossip::Topology& topology);
  // A frame has arrived on the sender's own stream.
  void OnDirect(absl::Time now, const bus::Sender& sender);
  // A frame for this node has arrived through `via`.
  void OnDetoured(absl::Time now, const DetourFrame& frame, const slots::NodeId& via);
  // Chooses the routes. Returns the nodes that have gained or lost one.
  std::vector<slots::NodeId> Step(absl::Time now, const PeerReports& reports);

  // Absent if frames to `node` take no detour.
  std::optional<Route> RouteTo(absl::Time now, const slots::NodeId& node) const;
  // True if `node` is a peer whose own stream has delivered nothing for three beats.
  bool IsSilent(absl::Time now, const slots::NodeId& node) const;
  // True if `node` is a peer that is heard directly and knows detours, or is no peer in a star.
  bool CanForwardTo(absl::Time now, const slots::NodeId& node) const;

 private:
  struct Peer {
    gossip::Member member;
    absl::Time heard;       // On its own stream. Initially, when it became a peer.
    uint32_t protocol = 0;  // The newest that both nodes speak. 0 until it is heard.
    absl::Time asked = absl::InfinitePast();  // When it last said that it does not hear this node.
    slots::NodeId came_via;                   // Of its last detoured frame since the last step.
    slots::NodeId via;                        // Zero if there is no detour.
  };

  Peer* Find(const slots::NodeId& node);
  const Peer* Find(const slots::NodeId& node) const;
  bool IsRecent(absl::Time now, absl::Time then) const { return now - then < 0.3 * node_timeout_; }
  bool NeedsDetour(absl::Time now, const Peer& peer, const PeerReports& reports) const;
  bool CanCarry(absl::Time now, const gossip::MemberView& via, const Peer& target) const;
  slots::NodeId ChooseVia(absl::Time now, const Peer& target, const PeerReports& reports,
                          int* dials_left);

  const absl::Duration node_timeout_;
  absl::BitGenRef random_;
  gossip::Topology topology_;
  std::vector<Peer> peers_;             // Sorted by id.
  std::vector<slots::NodeId> dropped_;  // Former peers that had a route at the last step.
  absl::Time next_step_ = absl::InfinitePast();
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_DETOURS_H_

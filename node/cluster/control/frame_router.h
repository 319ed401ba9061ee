// Carries control frames to and from other members, on their own streams and on detours.
//
// An arriving frame must belong to this node's log. It then passes Incumbents, which drops the
// frames of a duplicate process (SAFETY 40). Detours adds a second way for frames whose link is
// broken (SAFETY 38). The router does not read the payloads of gossip or of the ledger.
//
// Thread-compatible. No I/O and no clock.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_FRAME_ROUTER_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_FRAME_ROUTER_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/random/bit_gen_ref.h"
#include "absl/status/status.h"
#include "absl/time/time.h"
#include "gossip/bus/frame.h"
#include "gossip/members.h"
#include "node/cluster/control/control_facts.h"
#include "node/cluster/control/control_io.h"
#include "node/cluster/control/detours.h"
#include "node/cluster/control/generation_guard.h"
#include "node/cluster/control/incumbents.h"
#include "node/cluster/control/peer_faults.h"
#include "slots/ids.h"

namespace slotmesh::node {

class FrameRouter {
 public:
  // What is true of this node at each call.
  struct Own {
    absl::Time now;
    slots::NodeId self;
    slots::LogId log;
  };
  using Deliver = absl::FunctionRef<absl::Status(const bus::Sender& origin, const bus::Frame&)>;

  // The router records broken links in `faults`. `random` and `faults` must outlive it.
  FrameRouter(const ControlOptions& options, absl::BitGenRef random, PeerFaults& faults);

  // Sends the frame on the stream to `to`, and also on the detour if there is one.
  void Send(const Own& own, Lineage lineage, const slots::NodeId& to, bus::FrameKind kind,
            std::string payload, ControlOutput* out) const;
  // Drops the frame, forwards it to its target, or passes it to `deliver` without the wrapping of a
  // detour. An error is that of `deliver`.
  absl::Status OnFrame(const Own& own, const FrameCame& input, Deliver deliver, ControlOutput* out);

  void OnLink(absl::Time now, const LinkChanged& input);
  // The node has taken a new id, so the driver has closed all streams.
  void OnNewIdentity() { linked_since_.clear(); }
  // Call when the members or the topology have changed.
  void OnMembers(const Own& own, const gossip::Members& members, const gossip::Topology& topology) {
    detours_.OnMembers(own.now, own.self, members, topology);
  }
  // Chooses the detours. Returns the nodes without a stream that have gained or lost one.
  std::vector<slots::NodeId> Step(absl::Time now, const PeerReports& reports);

  // True if frames to `node` have a stream or a detour.
  bool Reaches(absl::Time now, const slots::NodeId& node) const;
  // When each open stream was opened.
  const std::map<slots::NodeId, absl::Time>& linked_since() const { return linked_since_; }
  // When the last frame came from a member whose protocol has no lineages.
  absl::Time older_member_heard() const { return older_member_heard_; }
  // Frames of another log, apart from gossip, and malformed detours.
  uint64_t bad_frames() const { return bad_frames_; }

 private:
  absl::Status OnDetour(const Own& own, const FrameCame& input, Deliver deliver,
                        ControlOutput* out);

  const slots::BootId boot_;
  const uint32_t protocol_;
  PeerFaults& faults_;
  Incumbents incumbents_;
  Detours detours_;
  std::map<slots::NodeId, absl::Time> linked_since_;
  absl::Time older_member_heard_ = absl::InfinitePast();
  uint64_t bad_frames_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_FRAME_ROUTER_H_

#include "node/cluster/driver/packet_filter.h"

namespace slotmesh::node {

bool PacketFilter::Drops(bus::FrameKind kind) const {
  using bus::FrameKind;
  // A detour would otherwise bring what the filter has dropped.
  if (kind == FrameKind::kDetour) return Drops(FrameKind::kGossip) || Drops(FrameKind::kLedger);
  switch (type()) {
    case kPing:
    case kPong:
    case kFail:
      return kind == FrameKind::kGossip;
    case kPublish:
    case kShardPublish:
    case kModule:
      return kind == FrameKind::kPubSub;
    case kVoteRequest:
    case kVote:
    case kHandover:
      return kind == FrameKind::kLedger || kind == FrameKind::kProposal ||
             kind == FrameKind::kProposalReply || kind == FrameKind::kLease;
    case kUpdate:
      return kind == FrameKind::kMapRequest || kind == FrameKind::kMapReply;
    default:
      return false;
  }
}

}  // namespace slotmesh::node

// ControlNode: the way of control frames to and from other members.
//
// An arriving frame passes FrameRouter, and then GenerationGuard.
#include <utility>

#include "gossip/bus/codec.h"
#include "node/cluster/control/control_node.h"

namespace slotmesh::node {

void ControlNode::SendFrame(const slots::NodeId& to, bus::FrameKind kind, std::string payload,
                            ControlOutput* out) {
  const ledger::View& view = NewestCommitted();
  const Lineage lineage{view.map.version.generation, view.forked_at};
  router_.Send(RouterOwn(), lineage, to, kind, std::move(payload), out);
}

absl::Status ControlNode::On(const FrameCame& input, ControlOutput* out) {
  const auto deliver = [&](const bus::Sender& origin, const bus::Frame& frame) {
    return Receive(origin, frame, out);
  };
  return router_.OnFrame(RouterOwn(), input, deliver, out);
}

absl::Status ControlNode::Receive(const bus::Sender& sender, const bus::Frame& frame,
                                  ControlOutput* out) {
  const GenerationGuard::Verdict verdict = guard_.Judge(now_, Lineage::Unpack(frame.stream));
  if (verdict == GenerationGuard::Verdict::kRefuse) {
    faults_.Note(now_, {sender.node, PeerFault::Kind::kLaterGeneration});
    return absl::OkStatus();
  }
  const bool earlier = verdict == GenerationGuard::Verdict::kEarlier;
  if (earlier) {
    faults_.Note(now_, {sender.node, PeerFault::Kind::kEarlierGeneration});
  } else if (stored_map_.OnHeard(now_, sender.node)) {
    publisher_.MarkChanged();
  }
  if (frame.kind == bus::FrameKind::kLedger) {
    return StepLedger(ledger::PeerInput{sender.node, frame.payload, sender.protocol, earlier}, out);
  }
  absl::StatusOr<gossip::Message> message = bus::DecodeGossip(frame.payload);
  if (frame.kind != bus::FrameKind::kGossip || !message.ok()) {
    ++bad_payloads_;
    return absl::OkStatus();
  }
  if (earlier) {
    // Gossip sends nothing to a node that this generation has removed, so the ledger answers.
    ledger::LedgerOutput ping;
    ledger_->Ping(sender.node, &ping);
    return Perform(&ping, out);
  }
  publisher_.MarkHeard();
  StepGossip(gossip::Received{sender.node, *std::move(message)}, out);
  membership_.OnHeard(Facts(), sender.node);
  return absl::OkStatus();
}

absl::Status ControlNode::On(const LinkChanged& input, ControlOutput* out) {
  publisher_.MarkChanged();
  membership_.OnLink(input);
  router_.OnLink(now_, input);
  UpdateGossipLink(input.peer, out);
  return absl::OkStatus();
}

absl::Status ControlNode::On(const PeerRefused& input, ControlOutput*) {
  if (membership_.IsPeer(input.fault.node)) faults_.Note(now_, input.fault);
  return absl::OkStatus();
}

// To gossip, a detour is as good as a stream.
void ControlNode::UpdateGossipLink(const slots::NodeId& node, ControlOutput* out) {
  if (router_.Reaches(now_, node)) {
    StepGossip(gossip::LinkUp{node}, out);
  } else {
    StepGossip(gossip::LinkDown{node}, out);
  }
}

void ControlNode::StepRoutes(ControlOutput* out) {
  for (const slots::NodeId& node : router_.Step(now_, reports_)) UpdateGossipLink(node, out);
  if (!local_.unreachable_owner.is_zero()) {
    faults_.Note(now_, {local_.unreachable_owner, PeerFault::Kind::kRelayFails});
  }
  // The original goes on writing, so a refused copy must not replace it later (SAFETY 40).
  if (!IsRegistered()) faults_.KeepRefusalsAsDuplicate();
  if (faults_.Step(now_, map(), out)) publisher_.MarkUrgent();
}

// A duplicate stays silent, so that the members which do not hear the original ignore it too.
bool ControlNode::IsSilent() const {
  return engine_silent_ || (faults_.IsRefusedAsDuplicate() && !IsRegistered());
}

bool ControlNode::IsRegistered() const { return ledger_->view().BootOf(self()) == options_.boot; }

}  // namespace slotmesh::node

// ControlNode: the way of control frames to and from other members.
//
// An arriving frame passes Incumbents, which drops those of a duplicate process, and then
// GenerationGuard. Detours adds a second way for frames whose link is broken.
#include <algorithm>
#include <utility>

#include "gossip/bus/codec.h"
#include "node/cluster/control/control_node.h"
#include "node/cluster/control/detour_frame.h"

namespace slotmesh::node {
namespace {

// The first protocol version whose control frames name their sender's lineage.
constexpr uint32_t kLineageSince = 4;

}  // namespace

void ControlNode::SendFrame(const slots::NodeId& to, bus::FrameKind kind, std::string payload,
                            ControlOutput* out) {
  const ledger::View& view = NewestCommitted();
  const Lineage own{view.map.version.generation, view.forked_at};
  const uint64_t lineage = options_.protocol >= kLineageSince ? own.Pack() : 0;
  if (const std::optional<Detours::Route> route = detours_.RouteTo(now_, to)) {
    const DetourFrame detour{.origin = self(),
                             .boot = options_.boot,
                             .protocol = options_.protocol,
                             .target = to,
                             .hears_target = route->hears_target,
                             .kind = kind,
                             .payload = payload};
    out->sends.push_back(
        {route->via, {bus::FrameKind::kDetour, lineage, ledger_->log(), Encode(detour)}});
  }
  out->sends.push_back({to, {kind, lineage, ledger_->log(), std::move(payload)}});
}

absl::Status ControlNode::On(const FrameCame& input, ControlOutput* out) {
  const bus::Frame& frame = input.frame;
  // Nodes of two logs do not count on each other. Gossip crosses while one of them joins.
  if (frame.log != ledger_->log()) {
    if (frame.kind != bus::FrameKind::kGossip) ++bad_frames_;
    return absl::OkStatus();
  }
  if (!incumbents_.Admit(now_, input.sender, /*detoured=*/false)) return absl::OkStatus();
  detours_.OnDirect(now_, input.sender);
  if (input.sender.protocol < options_.protocol) older_member_heard_ = now_;
  if (frame.kind == bus::FrameKind::kDetour) return OnDetour(input, out);
  return Receive(input.sender, frame, out);
}

absl::Status ControlNode::OnDetour(const FrameCame& input, ControlOutput* out) {
  absl::StatusOr<DetourFrame> detour = DecodeDetourFrame(input.frame.payload);
  if (!detour.ok()) {
    ++bad_frames_;
    return absl::OkStatus();
  }
  if (detour->target != self()) {
    if (detour->origin == input.sender.node && detours_.CanForwardTo(now_, detour->target)) {
      out->sends.push_back({detour->target, input.frame});
    }
    return absl::OkStatus();
  }
  const bus::Sender origin{detour->origin, detour->boot, input.frame.log,
                           std::min(detour->protocol, options_.protocol)};
  const bool silent = detours_.IsSilent(now_, origin.node);
  if (!incumbents_.Admit(now_, origin, /*detoured=*/silent)) return absl::OkStatus();
  detours_.OnDetoured(now_, *detour, input.sender.node);
  if (silent) faults_.Note(now_, {origin.node, PeerFault::Kind::kLinkBroken});
  return Receive(
      origin, {detour->kind, input.frame.stream, input.frame.log, std::move(detour->payload)}, out);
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
    picture_dirty_ = true;
  }
  if (frame.kind == bus::FrameKind::kLedger) {
    return StepLedger(ledger::PeerInput{sender.node, frame.payload, sender.protocol, earlier}, out);
  }
  absl::StatusOr<gossip::Message> message = bus::DecodeGossip(frame.payload);
  if (frame.kind != bus::FrameKind::kGossip || !message.ok()) {
    ++bad_frames_;
    return absl::OkStatus();
  }
  if (earlier) {
    // Gossip sends nothing to a node that this generation has removed, so the ledger answers.
    ledger::LedgerOutput ping;
    ledger_->Ping(sender.node, &ping);
    return Perform(&ping, out);
  }
  picture_dirty_ = true;
  StepGossip(gossip::Received{sender.node, *std::move(message)}, out);
  membership_.OnHeard(Facts(), sender.node);
  return absl::OkStatus();
}

absl::Status ControlNode::On(const LinkChanged& input, ControlOutput* out) {
  picture_dirty_ = true;
  membership_.OnLink(input);
  if (input.up) {
    linked_since_.emplace(input.peer, now_);
    faults_.OnLinkUp(input.peer);
  } else {
    linked_since_.erase(input.peer);
    incumbents_.OnLinkDown(input.peer);
  }
  UpdateGossipLink(input.peer, out);
  return absl::OkStatus();
}

absl::Status ControlNode::On(const PeerRefused& input, ControlOutput*) {
  if (membership_.IsPeer(input.fault.node)) faults_.Note(now_, input.fault);
  return absl::OkStatus();
}

// To gossip, a detour is as good as a stream.
void ControlNode::UpdateGossipLink(const slots::NodeId& node, ControlOutput* out) {
  if (linked_since_.contains(node) || detours_.RouteTo(now_, node).has_value()) {
    StepGossip(gossip::LinkUp{node}, out);
  } else {
    StepGossip(gossip::LinkDown{node}, out);
  }
}

void ControlNode::StepRoutes(ControlOutput* out) {
  for (const slots::NodeId& node : detours_.Step(now_, reports_)) {
    if (!linked_since_.contains(node)) UpdateGossipLink(node, out);
  }
  if (!local_.unreachable_owner.is_zero()) {
    faults_.Note(now_, {local_.unreachable_owner, PeerFault::Kind::kRelayFails});
  }
  // The original goes on writing, so a refused copy must not replace it later (SAFETY 40).
  if (!IsRegistered()) faults_.KeepRefusalsAsDuplicate();
  if (faults_.Step(now_, map(), out)) MarkPictureUrgent();
}

// A duplicate stays silent, so that the members which do not hear the original ignore it too.
bool ControlNode::IsSilent() const {
  return engine_silent_ || (faults_.IsRefusedAsDuplicate() && !IsRegistered());
}

bool ControlNode::IsRegistered() const { return ledger_->view().BootOf(self()) == options_.boot; }

}  // namespace slotmesh::node

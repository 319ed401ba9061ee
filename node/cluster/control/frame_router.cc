#include "node/cluster/control/frame_router.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "node/cluster/control/detour_frame.h"

namespace slotmesh::node {
namespace {

// The first protocol version whose control frames name their sender's lineage.
constexpr uint32_t kLineageSince = 4;

}  // namespace

FrameRouter::FrameRouter(const ControlOptions& options, absl::BitGenRef random, PeerFaults& faults)
    : boot_(options.boot),
      protocol_(options.protocol),
      faults_(faults),
      incumbents_(options.node_timeout),
      detours_(options.node_timeout, random) {}

void FrameRouter::Send(const Own& own, Lineage lineage, const slots::NodeId& to,
                       bus::FrameKind kind, std::string payload, ControlOutput* out) const {
  const uint64_t stream = protocol_ >= kLineageSince ? lineage.Pack() : 0;
  if (const std::optional<Detours::Route> route = detours_.RouteTo(own.now, to)) {
    const DetourFrame detour{.origin = own.self,
                             .boot = boot_,
                             .protocol = protocol_,
                             .target = to,
                             .hears_target = route->hears_target,
                             .kind = kind,
                             .payload = payload};
    out->sends.push_back({route->via, {bus::FrameKind::kDetour, stream, own.log, Encode(detour)}});
  }
  out->sends.push_back({to, {kind, stream, own.log, std::move(payload)}});
}

absl::Status FrameRouter::OnFrame(const Own& own, const FrameCame& input, Deliver deliver,
                                  ControlOutput* out) {
  const bus::Frame& frame = input.frame;
  if (frame.log != own.log) {
    // Gossip of another log is normal while one of the two nodes joins.
    if (frame.kind != bus::FrameKind::kGossip) ++bad_frames_;
    return absl::OkStatus();
  }
  if (!incumbents_.Admit(own.now, input.sender, /*detoured=*/false)) return absl::OkStatus();
  detours_.OnDirect(own.now, input.sender);
  if (input.sender.protocol < kLineageSince) older_member_heard_ = own.now;
  if (frame.kind == bus::FrameKind::kDetour) return OnDetour(own, input, deliver, out);
  return deliver(input.sender, frame);
}

absl::Status FrameRouter::OnDetour(const Own& own, const FrameCame& input, Deliver deliver,
                                   ControlOutput* out) {
  absl::StatusOr<DetourFrame> detour = DecodeDetourFrame(input.frame.payload);
  if (!detour.ok()) {
    ++bad_frames_;
    return absl::OkStatus();
  }
  if (detour->target != own.self) {
    if (detour->origin == input.sender.node && detours_.CanForwardTo(own.now, detour->target)) {
      out->sends.push_back({detour->target, input.frame});
    }
    return absl::OkStatus();
  }
  const bus::Sender origin{detour->origin, detour->boot, input.frame.log,
                           std::min(detour->protocol, protocol_)};
  const bool silent = detours_.IsSilent(own.now, origin.node);
  if (!incumbents_.Admit(own.now, origin, /*detoured=*/silent)) return absl::OkStatus();
  detours_.OnDetoured(own.now, *detour, input.sender.node);
  if (silent) faults_.Note(own.now, {origin.node, PeerFault::Kind::kLinkBroken});
  return deliver(origin,
                 {detour->kind, input.frame.stream, input.frame.log, std::move(detour->payload)});
}

void FrameRouter::OnLink(absl::Time now, const LinkChanged& input) {
  if (input.up) {
    linked_since_.emplace(input.peer, now);
    faults_.OnLinkUp(input.peer);
  } else {
    linked_since_.erase(input.peer);
    incumbents_.OnLinkDown(input.peer);
  }
}

std::vector<slots::NodeId> FrameRouter::Step(absl::Time now, const PeerReports& reports) {
  std::vector<slots::NodeId> changed = detours_.Step(now, reports);
  std::erase_if(changed,
                [this](const slots::NodeId& node) { return linked_since_.contains(node); });
  return changed;
}

bool FrameRouter::Reaches(absl::Time now, const slots::NodeId& node) const {
  return linked_since_.contains(node) || detours_.RouteTo(now, node).has_value();
}

}  // namespace slotmesh::node

#include "node/cluster/control/detours.h"

#include <algorithm>
#include <utility>

#include "absl/random/distributions.h"

namespace slotmesh::node {

const Detours::Peer* Detours::Find(const slots::NodeId& node) const {
  const auto precedes = [](const Peer& peer, const slots::NodeId& id) {
    return peer.member.id < id;
  };
  const auto found = std::lower_bound(peers_.begin(), peers_.end(), node, precedes);
  return found == peers_.end() || found->member.id != node ? nullptr : &*found;
}

Detours::Peer* Detours::Find(const slots::NodeId& node) {
  return const_cast<Peer*>(std::as_const(*this).Find(node));
}

void Detours::OnMembers(absl::Time now, const slots::NodeId& self, const gossip::Members& members) {
  std::vector<Peer> peers;
  const gossip::Member* const own = members.Find(self);
  for (const gossip::Member& member : members.all()) {
    if (own == nullptr || member.id == self || !gossip::AreDirect(*own, member)) continue;
    const Peer* const known = Find(member.id);
    peers.push_back(known != nullptr ? *known : Peer{.heard = now});
    peers.back().member = member;
  }
  for (const Peer& before : std::exchange(peers_, std::move(peers))) {
    if (!before.via.is_zero() && Find(before.member.id) == nullptr) {
      dropped_.push_back(before.member.id);
    }
  }
}

void Detours::OnDirect(absl::Time now, const bus::Sender& sender) {
  Peer* const peer = Find(sender.node);
  if (peer == nullptr) return;
  peer->heard = now;
  peer->protocol = sender.protocol;
}

void Detours::OnDetoured(absl::Time now, const DetourFrame& frame, const slots::NodeId& via) {
  Peer* const peer = Find(frame.origin);
  if (peer == nullptr) return;
  peer->came_via = via;
  if (!frame.hears_target) peer->asked = now;
}

std::vector<slots::NodeId> Detours::Step(absl::Time now, const PeerReports& reports) {
  if (now < next_step_) return {};
  next_step_ = now + node_timeout_ / 10;
  std::vector<slots::NodeId> changed = std::exchange(dropped_, {});
  for (Peer& peer : peers_) {
    const slots::NodeId via =
        NeedsDetour(now, peer, reports) ? ChooseVia(now, peer) : slots::NodeId();
    if (via.is_zero() != peer.via.is_zero()) changed.push_back(peer.member.id);
    peer.via = via;
    peer.came_via = {};
  }
  return changed;
}

bool Detours::NeedsDetour(absl::Time now, const Peer& peer, const PeerReports& reports) const {
  if (IsRecent(now, peer.asked)) return true;
  if (IsRecent(now, peer.heard)) return false;
  const std::optional<gossip::MemberView> member = reports.Find(peer.member.id);
  return member.has_value() && member->state != gossip::State::kDead;
}

bool Detours::CanCarry(absl::Time now, const Peer& via, const Peer& target) const {
  return &via != &target && via.protocol >= DetourFrame::kSince && IsRecent(now, via.heard) &&
         !IsRecent(now, via.asked) && gossip::AreDirect(via.member, target.member);
}

// The member through which the target has just reached this node is known to work. Without one,
// each step tries another.
slots::NodeId Detours::ChooseVia(absl::Time now, const Peer& target) {
  const Peer* const proven = Find(target.came_via);
  if (proven != nullptr && CanCarry(now, *proven, target)) return proven->member.id;
  slots::NodeId chosen;
  size_t carriers = 0;
  for (const Peer& via : peers_) {
    if (!CanCarry(now, via, target)) continue;
    if (absl::Uniform<size_t>(random_, 0, ++carriers) == 0) chosen = via.member.id;
  }
  return chosen;
}

std::optional<Detours::Route> Detours::RouteTo(absl::Time now, const slots::NodeId& node) const {
  const Peer* const peer = Find(node);
  if (peer == nullptr || peer->via.is_zero()) return std::nullopt;
  return Route{.via = peer->via, .hears_target = IsRecent(now, peer->heard)};
}

bool Detours::IsSilent(absl::Time now, const slots::NodeId& node) const {
  const Peer* const peer = Find(node);
  return peer != nullptr && !IsRecent(now, peer->heard);
}

bool Detours::CanForwardTo(absl::Time now, const slots::NodeId& node) const {
  const Peer* const peer = Find(node);
  return peer != nullptr && peer->protocol >= DetourFrame::kSince && IsRecent(now, peer->heard);
}

}  // namespace slotmesh::node

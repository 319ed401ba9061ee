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

void Detours::OnMembers(absl::Time now, const slots::NodeId& self, const gossip::Members& members,
                        const gossip::Topology& topology) {
  topology_ = topology;
  std::vector<Peer> peers;
  const gossip::Member* const own = members.Find(self);
  for (const gossip::Member& member : members.all()) {
    if (own == nullptr || member.id == self || !topology.AreDirect(*own, member)) continue;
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
  int dials_left = kDialsPerStepMax;
  for (Peer& peer : peers_) {
    const slots::NodeId via = NeedsDetour(now, peer, reports)
                                  ? ChooseVia(now, peer, reports, &dials_left)
                                  : slots::NodeId();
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

bool Detours::CanCarry(absl::Time now, const gossip::MemberView& via, const Peer& target) const {
  const Peer* const peer = Find(via.member->id);
  if (peer == nullptr) return topology_.star && via.linked && via.state == gossip::State::kAlive;
  return peer != &target && peer->protocol >= DetourFrame::kSince && IsRecent(now, peer->heard) &&
         !IsRecent(now, peer->asked) &&
         (topology_.star || topology_.AreDirect(peer->member, target.member));
}

// The member through which the target has just reached this node is known to work. Without one,
// each step tries another, and prefers those that have a stream to the target.
slots::NodeId Detours::ChooseVia(absl::Time now, const Peer& target, const PeerReports& reports,
                                 int* dials_left) {
  const std::optional<gossip::MemberView> proven = reports.Find(target.came_via);
  if (proven.has_value() && CanCarry(now, *proven, target)) return target.came_via;
  std::vector<slots::NodeId> carriers;
  std::vector<slots::NodeId> dialers;
  for (uint32_t i = 0; i < reports.size(); ++i) {
    const gossip::MemberView via = reports.At(i);
    if (!CanCarry(now, via, target)) continue;
    (topology_.AreDirect(*via.member, target.member) ? carriers : dialers)
        .push_back(via.member->id);
  }
  if (carriers.empty() && (*dials_left)-- > 0) carriers = std::move(dialers);
  if (carriers.empty()) return {};
  return carriers[absl::Uniform<size_t>(random_, 0, carriers.size())];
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
  if (peer == nullptr) return topology_.star;
  return peer->protocol >= DetourFrame::kSince && IsRecent(now, peer->heard);
}

}  // namespace slotmesh::node

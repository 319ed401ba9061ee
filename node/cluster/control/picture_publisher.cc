#include "node/cluster/control/picture_publisher.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "gossip/topology.h"
#include "slots/cluster_size.h"

namespace slotmesh::node {
namespace {

// The time in which a hub forwards a beat of each member, with room for a change of the hub.
absl::Duration ForwardingTime(size_t members, absl::Duration node_timeout) {
  const size_t rounds = members / gossip::ForwardedPerBeat(members, /*to_voter=*/false);
  return node_timeout * (2 + static_cast<double>(rounds) / 10);
}

void SetContact(const PicturePublisher::Sources& sources, absl::Time heard, PeerHealth* peer) {
  const auto since = sources.linked_since.find(peer->node);
  peer->connected = since != sources.linked_since.end();
  if (peer->connected) peer->connected_since_ms = absl::ToUnixMillis(since->second);
  if (heard != absl::InfinitePast()) peer->pong_received_ms = absl::ToUnixMillis(heard);
}

}  // namespace

void PicturePublisher::SetMap(std::shared_ptr<const slots::SlotMap> map,
                              std::shared_ptr<const ledger::View> view) {
  map_ = std::move(map);
  view_ = std::move(view);
  changed_ = true;
}

void PicturePublisher::ClearMap() {
  map_ = empty_map_;
  view_ = empty_view_;
}

void PicturePublisher::MarkUrgent() {
  changed_ = true;
  published_at_ = absl::InfinitePast();
}

absl::Time PicturePublisher::DueAt() const {
  if (changed_) return published_at_ + kInterval;
  if (!heard_) return absl::InfiniteFuture();
  const auto members = static_cast<int64_t>(map_ == nullptr ? 0 : map_->data().nodes.size());
  return published_at_ + std::clamp(members * kRoutinePausePerMember, kInterval, kRoutinePauseMax);
}

absl::Time PicturePublisher::NextDeadline() const {
  return changed_ ? DueAt() : DueAt() + (kRoutineInterval - kInterval);
}

void PicturePublisher::Publish(const Sources& sources, ClusterPicture picture, ControlOutput* out) {
  const ControlFacts& facts = sources.facts;
  out->picture_is_routine = !changed_ && (out->picture == nullptr || out->picture_is_routine);
  changed_ = heard_ = false;
  published_at_ = facts.now;
  picture.map = map_;
  picture.decided = view_;
  picture.leader = facts.leadership.leader;
  picture.ledger_term = facts.leadership.term;
  picture.has_majority = facts.has_majority;
  picture.data_missing = sources.failover.LacksData(facts);
  picture.ledger_missing = sources.stored_map.ledger_missing();
  AddPeers(sources, &picture);
  if (sources.stored_map.map() != nullptr) {
    ShowStoredMap(sources, &picture);
  } else if (picture.config.awaited) {
    ShowOnly(map_, &picture);  // The node would serve keys to users that the cluster has revoked.
  }
  out->picture = std::make_shared<const ClusterPicture>(std::move(picture));
}

void PicturePublisher::AddPeers(const Sources& sources, ClusterPicture* picture) const {
  const ControlFacts& facts = sources.facts;
  const bool large = slots::IsLargeCluster(facts.peers.size());
  const absl::Duration indirect_limit =
      large ? ForwardingTime(facts.peers.size(), node_timeout_) : node_timeout_;
  picture->peers.reserve(facts.peers.size());
  for (uint32_t i = 0; i < facts.peers.size(); ++i) {
    const gossip::MemberView member = facts.peers.At(i);
    if (member.member->id == facts.self) continue;
    PeerHealth& peer = picture->peers.emplace_back();
    peer.node = member.member->id;
    peer.state = member.state;
    if (member.heard != nullptr) {
      picture->protocol = std::min(picture->protocol, member.heard->beat.protocol);
      peer.protocol = member.heard->beat.protocol;
      peer.report = member.heard->beat.report;
    }
    absl::Time heard = facts.peers.LastHeard(peer.node);
    if (member.heard != nullptr) heard = std::max(heard, member.heard->forwarded);
    SetContact(sources, heard, &peer);
    peer.on_demand = large && !member.direct;
    // An isolated node declares nobody dead, but its picture shows which members it misses.
    const absl::Duration limit = member.direct ? node_timeout_ : indirect_limit;
    const bool missed =
        facts.peers.isolated() && heard != absl::InfinitePast() && facts.now - heard >= limit;
    if (missed && peer.state == gossip::State::kAlive) peer.state = gossip::State::kSuspect;
    peer.replication_offset = sources.failover.OffsetOf(facts, member).value_or(0);
    // An old count could make a replica with a copy seem empty.
    if (peer.on_demand && facts.now - heard > 2 * node_timeout_) continue;
    peer.held_keys = sources.failover.HeldKeysOf(facts, member);
    if (peer.held_keys.has_value()) peer.kept_offset = member.heard->beat.kept_offset;
  }
}

void PicturePublisher::ShowOnly(std::shared_ptr<const slots::SlotMap> map,
                                ClusterPicture* picture) const {
  picture->remembered = std::move(map);
  picture->map = empty_map_;
  picture->decided = empty_view_;
  picture->has_majority = false;
  picture->data_missing = false;
}

// The peers become the stored map's members. Each keeps what gossip knows about it.
void PicturePublisher::ShowStoredMap(const Sources& sources, ClusterPicture* picture) const {
  const StoredMap& stored = sources.stored_map;
  ShowOnly(stored.map(), picture);
  const std::vector<PeerHealth> gossiped = std::exchange(picture->peers, {});
  auto known = gossiped.begin();
  for (const slots::NodeInfo& node : stored.map()->data().nodes) {
    if (node.id == sources.facts.self) continue;
    while (known != gossiped.end() && known->node < node.id) ++known;
    PeerHealth& peer = picture->peers.emplace_back();
    if (known != gossiped.end() && known->node == node.id) peer = *known;
    peer.node = node.id;
    peer.state =
        stored.Hears(sources.facts.now, node.id) ? gossip::State::kAlive : gossip::State::kSuspect;
    SetContact(sources, stored.LastHeard(node.id), &peer);
  }
}

}  // namespace slotmesh::node

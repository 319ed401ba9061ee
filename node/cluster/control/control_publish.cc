// The control node's gossip, and the picture that it publishes.
#include <algorithm>
#include <utility>

#include "gossip/bus/codec.h"
#include "node/cluster/control/control_node.h"
#include "slots/strings.h"

namespace slotmesh::node {

void ControlNode::OpenGossip() {
  gossip::Options gossip;
  gossip.self = self();
  gossip.boot = options_.boot;
  gossip.first_incarnation = std::max<int64_t>(1, absl::ToUnixMillis(now_));
  gossip.node_timeout = options_.node_timeout;
  gossip.protocol = options_.protocol;
  gossip_ = std::make_unique<gossip::Machine>(gossip, now_, random_);
}

// Sets the values that this node's gossip beats report about it.
void ControlNode::UpdateOwnBeat(ControlOutput* out) {
  const ControlFacts facts = Facts();
  StepGossip(gossip::LocalChange{.ledger_term = facts.leadership.term,
                                 .replication_offset = FailoverMachine::OwnOffset(facts),
                                 .load_permille = local_.load_permille,
                                 .held_keys = FailoverMachine::OwnHeldKeys(facts),
                                 .report = local_.report},
             out);
}

void ControlNode::StepGossip(const gossip::Input& input, ControlOutput* out) {
  gossip::Output said;
  gossip_->Step(now_, input, &said);
  for (const gossip::Send& send : said.sends) {
    SendFrame(send.to, bus::FrameKind::kGossip, bus::EncodeGossip(send.message), out);
  }
  for (const gossip::Report& report : said.reports) {
    out->details.push_back(StrCat("Node ", DescribeNode(map(), report.reporter), " reported node ",
                                  DescribeNode(map(), report.node), " as not reachable."));
  }
  for (const gossip::StateChange& change : said.changes) {
    MarkPictureUrgent();
    if (change.after == gossip::State::kDead) {
      out->notes.push_back(
          StrCat("Node ", DescribeNode(map(), change.node), " is taken for failed"));
    } else if (change.before == gossip::State::kDead && change.after == gossip::State::kAlive) {
      out->notes.push_back(
          StrCat("Node ", DescribeNode(map(), change.node), " is reachable again"));
    }
  }
  if (said.links.has_value()) {
    gossip_links_ = *std::move(said.links);
    KeepLinks(out);
  }
  if (said.newer_map.has_value()) {
    newer_map_ = ledger::VersionHeard{said.newer_map->peer, said.newer_map->version};
  }
}

void ControlNode::MarkPictureUrgent() {
  picture_dirty_ = true;
  picture_at_ = absl::InfinitePast();
}

void ControlNode::Publish(bool now, ControlOutput* out) {
  if (!picture_dirty_ || (!now && now_ < picture_at_ + kPictureInterval)) return;
  picture_dirty_ = false;
  picture_at_ = now_;
  auto picture = std::make_shared<ClusterPicture>();
  picture->map = known_map_;
  picture->decided = known_view_;
  picture->libraries = libraries_->texts();
  const ControlFacts facts = Facts();
  picture->faults = faults_.Lasting();
  picture->leader = facts.leadership.leader;
  picture->ledger_term = facts.leadership.term;
  picture->ledger_index = ledger_->applied_index();
  picture->ledger_elections = ledger_elections();
  picture->has_majority = has_majority();
  picture->lease_tenure = lease_.tenure();
  picture->data_missing = failover_.LacksData(facts);
  picture->messages_sent = gossip_->stats().messages_sent;
  picture->messages_received = gossip_->stats().messages_received;
  picture->meets_sent = membership_.meets_sent();
  picture->meets_received = membership_.meets_received();
  const gossip::View view = gossip_->view();
  for (uint32_t i = 0; i < view.size(); ++i) {
    const gossip::MemberView member = view[i];
    if (member.member->id == self()) continue;
    PeerHealth& peer = picture->peers.emplace_back();
    peer.node = member.member->id;
    peer.state = member.state;
    if (member.heard != nullptr) {
      picture->protocol = std::min(picture->protocol, member.heard->beat.protocol);
      peer.protocol = member.heard->beat.protocol;
      peer.report = member.heard->beat.report;
    }
    const auto since = linked_since_.find(peer.node);
    peer.connected = since != linked_since_.end();
    if (peer.connected) peer.connected_since_ms = absl::ToUnixMillis(since->second);
    const absl::Time heard = view.LastHeard(peer.node);
    // Who hears too few to judge judges nobody; but it shows whom it misses.
    const bool missed =
        view.isolated() && heard != absl::InfinitePast() && now_ - heard >= options_.node_timeout;
    if (missed && peer.state == gossip::State::kAlive) peer.state = gossip::State::kSuspect;
    if (heard != absl::InfinitePast()) peer.pong_received_ms = absl::ToUnixMillis(heard);
    peer.replication_offset = failover_.OffsetOf(facts, member).value_or(0);
    peer.held_keys = failover_.HeldKeysOf(facts, member);
  }
  ShowMemory(picture.get());
  out->picture = std::move(picture);
}

}  // namespace slotmesh::node

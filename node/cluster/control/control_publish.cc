// The control node's gossip, and the picture that it publishes.
#include <algorithm>
#include <utility>

#include "gossip/bus/codec.h"
#include "node/cluster/control/control_node.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

void LogGossip(const slots::SlotMap& map, const gossip::Output& said, ControlOutput* out) {
  for (const gossip::Report& report : said.reports) {
    out->details.push_back(StrCat("Node ", DescribeNode(map, report.reporter), " reported node ",
                                  DescribeNode(map, report.node), " as not reachable."));
  }
  for (const gossip::StateChange& change : said.changes) {
    if (change.after == gossip::State::kDead) {
      out->notes.push_back(StrCat("Node ", DescribeNode(map, change.node), " is taken for failed"));
    } else if (change.before == gossip::State::kDead && change.after == gossip::State::kAlive) {
      out->notes.push_back(StrCat("Node ", DescribeNode(map, change.node), " is reachable again"));
    }
  }
}

void AddLedgerNews(const gossip::Output& said, std::vector<ledger::LedgerInput>* news) {
  if (const std::optional<gossip::NewerMap>& newer = said.newer_map; newer.has_value()) {
    news->emplace_back(ledger::VersionHeard{newer->peer, newer->version, newer->follows_failure});
  }
  if (said.leader.has_value()) news->emplace_back(ledger::LeaderNamed{*said.leader});
}

gossip::Options GossipOptionsOf(const ControlOptions& options, const slots::NodeId& self,
                                absl::Time now) {
  gossip::Options gossip;
  gossip.self = self;
  gossip.boot = options.boot;
  gossip.first_incarnation = std::max<int64_t>(1, absl::ToUnixMillis(now));
  gossip.node_timeout = options.node_timeout;
  gossip.protocol = options.protocol;
  return gossip;
}

// The values that this node's gossip beats report about it.
gossip::LocalChange OwnBeatOf(const ControlFacts& facts) {
  return {.ledger_term = facts.leadership.term,
          .replication_offset = FailoverMachine::OwnOffset(facts),
          .load_permille = facts.local.load_permille,
          .held_keys = FailoverMachine::OwnHeldKeys(facts),
          .report = facts.local.report,
          .leads = facts.leadership.leader == facts.self,
          .stored = facts.local.stored,
          .kept_offset = facts.local.kept_offset};
}

}  // namespace

void ControlNode::OpenGossip() {
  gossip_ =
      std::make_unique<gossip::Machine>(GossipOptionsOf(options_, self(), now_), now_, random_);
}

void ControlNode::UpdateOwnBeat(ControlOutput* out) { StepGossip(OwnBeatOf(Facts()), out); }

void ControlNode::StepGossip(const gossip::Input& input, ControlOutput* out) {
  gossip::Output said;
  gossip_->Step(now_, input, &said);
  const gossip::View view = gossip_->view();
  if (said.peers_changed) router_.OnMembers(RouterOwn(), view.members(), view.topology());
  for (const gossip::Send& send : said.sends) {
    SendFrame(send.to, bus::FrameKind::kGossip, bus::EncodeGossip(send.message), out);
  }
  LogGossip(map(), said, out);
  if (!said.changes.empty()) {
    publisher_.MarkUrgent();
    failover_.OnMemberChanged();
  }
  if (said.links.has_value()) {
    gossip_links_ = *std::move(said.links);
    UpdateLinks(out);
  }
  AddLedgerNews(said, &news_);
}

void ControlNode::Publish(ControlOutput* out) {
  if (!publisher_.changed()) return;
  ClusterPicture picture;
  picture.libraries = libraries_->texts();
  picture.config = config_.state();
  picture.config.durable = files_.queue.shared().durable;
  picture.faults = faults_.Lasting();
  picture.ledger_index = ledger_->applied_index();
  picture.ledger_elections = ledger_elections();
  picture.lease_tenure = lease_.tenure();
  picture.messages_sent = gossip_->stats().messages_sent;
  picture.messages_received = gossip_->stats().messages_received;
  picture.meets_sent = membership_.meets_sent();
  picture.meets_received = membership_.meets_received();
  publisher_.Publish({Facts(), failover_, stored_map_, router_.linked_since()}, std::move(picture),
                     out);
}

}  // namespace slotmesh::node

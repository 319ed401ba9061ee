// Consensus with the other servers, views for the members without a vote, and who gets one.
#include <algorithm>
#include <utility>

#include "absl/random/distributions.h"
#include "slots/cluster_size.h"
#include "slots/ledger/ledger_impl.h"
#include "slots/ledger/map_codec.h"

namespace slotmesh::ledger {

void Ledger::Impl::RememberServer(ServerId server, const NodeId& node) {
  if (server == 0 || node.is_zero() || node == options_.self) return;
  if (servers_.size() >= kMembersMax && servers_.count(node) == 0) servers_.erase(servers_.begin());
  servers_[node] = server;
}

void Ledger::Impl::On(absl::Time now, const NodeId& from, const ConsensusFrame& frame,
                      LedgerOutput* out) {
  const absl::StatusOr<RaftMessage> message = DecodeRaftMessage(frame.bytes);
  if (!message.ok()) {
    ++stats_.bad_messages;
    return;
  }
  if (nodes_.size() >= kMembersMax && nodes_.count(message->from) == 0)
    nodes_.erase(nodes_.begin());
  nodes_[message->from] = from;
  RememberServer(message->from, from);
  RaftOutput raft_out;
  raft_.Receive(now, *message, &raft_out);
  if (peer_protocol_ >= RolledBackFrame::kSince) {
    for (const ServerId server : raft_out.rolled_back) SendTo(from, RolledBackFrame{server}, out);
  }
  Absorb(std::move(raft_out), out);
  // A learner may have caught up.
  if (raft_.role() == Role::kLeader && !raft_.configuration().learners.empty()) {
    next_voter_step_ = absl::InfinitePast();
  }
}

NodeId Ledger::Impl::LeaderOrGuess(absl::Time now, bool trust_hint) {
  const NodeId leader = NodeOf(raft_.leader());
  if (!leader.is_zero() && raft_.HearsLeader(now)) return leader;
  if (now - named_at_ < 3 * retry()) return named_leader_;
  const bool hinted = !leader_hint_.is_zero() && leader_hint_ != options_.self;
  if (hinted && (trust_hint || absl::Bernoulli(random_, 0.8))) return leader_hint_;
  if (now < guess_until_) return guess_;
  // Who voted when this node last knew, by its view or by its log; else anybody.
  std::vector<NodeId> known = view().voters;
  for (const Server& voter : raft_.configuration().voters) known.push_back(voter.node);
  std::erase(known, options_.self);
  if (known.empty() || absl::Bernoulli(random_, 0.2)) {
    for (const NodeBoot& member : view().members) known.push_back(member.node);
    known.insert(known.end(), options_.seeds.begin(), options_.seeds.end());
    std::erase(known, options_.self);
  }
  if (known.empty()) return {};
  guess_ = known[absl::Uniform<size_t>(random_, 0, known.size())];
  // In a large cluster each new guess opens a stream, and the leader makes itself known anyway.
  if (slots::IsLargeCluster(std::max(view().members.size(), options_.seeds.size())))
    guess_until_ = now + options_.node_timeout;
  return guess_;
}

void Ledger::Impl::Pull(const NodeId& from, LedgerOutput* out) {
  const slots::MapVersion& version = view().map.version;
  SendTo(from, MapRequestFrame{version.generation, version.sequence, server_}, out);
}

// Whatever is known here.
void Ledger::Impl::PullAll(const NodeId& from, LedgerOutput* out) {
  SendTo(from, MapRequestFrame{0, 0, server_}, out);
}

// The leader sends only kInFlightMax entries beyond those that a server has stored.
bool Ledger::Impl::FollowsLog(absl::Time now) const {
  return raft_.is_voter() && raft_.HearsLeader(now) && !raft_.IsDiskLate(now);
}

void Ledger::Impl::TickPull(absl::Time now, LedgerOutput* out) {
  if (now < next_pull_) return;
  // Sooner while there is nothing yet.
  const absl::Duration pause =
      view().map.version.log.is_zero() ? retry() : options_.node_timeout / 2;
  next_pull_ = now + pause * absl::Uniform<double>(random_, 0.8, 1.2);
  if (FollowsLog(now)) return;
  Pull(LeaderOrGuess(now), out);
}

void Ledger::Impl::On(absl::Time now, const NodeId& from, const MapRequestFrame& frame,
                      LedgerOutput* out) {
  RememberServer(frame.server, from);
  SendView(now, from, frame, out);
}

void Ledger::Impl::SendView(absl::Time now, const NodeId& to, const MapRequestFrame& request,
                            LedgerOutput* out) const {
  const slots::MapVersion& version = view().map.version;
  if (version.log.is_zero()) return;
  const NodeId leader =
      raft_.is_voter() && raft_.HearsLeader(now) ? NodeOf(raft_.leader()) : leader_hint_;
  const Index index = pulled_is_newer() ? pulled_index_ : raft_.applied_index();
  if (!slots::IsNewer(version, {version.log, request.generation, request.sequence})) {
    return SendTo(to, MapReplyFrame{leader}, out);
  }
  auto changes = recent_.Since(request.generation, request.sequence);
  if (peer_protocol_ < MapChangesFrame::kSince || !changes.has_value()) {
    return SendTo(to, MapReplyFrame{leader, index, EncodeView(view())}, out);
  }
  SendTo(to,
         MapChangesFrame{leader, index, request.generation, request.sequence, *std::move(changes),
                         map_->digest()},
         out);
}

void Ledger::Impl::On(absl::Time, const NodeId&, const MapReplyFrame& frame, LedgerOutput* out) {
  if (!frame.leader.is_zero()) leader_hint_ = frame.leader;
  if (frame.view.empty()) return;
  absl::StatusOr<View> view = DecodeView(frame.view);
  if (!view.ok() || view->map.version.log != log_) {
    ++stats_.bad_messages;
    return;
  }
  const slots::MapVersion& have = this->view().map.version;
  if (!have.log.is_zero() && !slots::IsNewer(view->map.version, have)) return;
  auto shared = std::make_shared<const View>(*std::move(view));
  auto map = *BuildMap(shared);  // Decoding has built it once.
  TakeView(std::move(shared), std::move(map), frame.index, out);
}

void Ledger::Impl::On(absl::Time, const NodeId& from, const MapChangesFrame& frame,
                      LedgerOutput* out) {
  if (!frame.leader.is_zero()) leader_hint_ = frame.leader;
  const slots::MapVersion have = view().map.version;
  const uint64_t end = frame.sequence + frame.entries.size();
  if (have.log.is_zero() || frame.generation < have.generation) return;
  if (frame.generation == have.generation && end <= have.sequence) return;
  if (frame.generation > have.generation || frame.sequence > have.sequence) return Pull(from, out);
  const auto first = frame.entries.begin() + static_cast<ptrdiff_t>(have.sequence - frame.sequence);
  const std::vector<std::string> news(first, frame.entries.end());
  absl::StatusOr<std::shared_ptr<const View>> next = Advance(view(), news);
  auto map = next.ok() ? BuildMap(*next) : next.status();
  if (!map.ok() || (*map)->digest() != frame.digest) {
    ++stats_.bad_messages;
    return PullAll(from, out);
  }
  ++stats_.changes_pulled;
  slots::MapVersion version = have;
  for (const std::string& entry : news) {
    ++version.sequence;
    recent_.Add(version, entry);
  }
  TakeView(*std::move(next), *std::move(map), frame.index, out);
}

void Ledger::Impl::TakeView(std::shared_ptr<const View> view,
                            std::shared_ptr<const slots::SlotMap> map, Index index,
                            LedgerOutput* out) {
  pulled_ = std::move(view);
  pulled_map_ = std::move(map);
  pulled_index_ = index;
  ++stats_.views_pulled;
  PublishMap(out);
  NoticeRemoval();
}

void Ledger::Impl::On(absl::Time, const NodeId& from, const InviteFrame&, LedgerOutput* out) {
  SendTo(from, AcceptFrame{server_}, out);
}

void Ledger::Impl::On(absl::Time, const NodeId& from, const AcceptFrame& frame, LedgerOutput*) {
  RememberServer(frame.server, from);
  next_voter_step_ = absl::InfinitePast();
}

void Ledger::Impl::On(absl::Time, const NodeId&, const RolledBackFrame& frame, LedgerOutput*) {
  if (frame.server == server_) rolled_back_ = true;
}

// Only a write shows whether a disk has recovered, so such a member gets ever rarer chances.
void Ledger::Impl::NoteStalledServers(absl::Time now) {
  const absl::Duration pause_max = 16 * options_.node_timeout;
  std::erase_if(stalled_, [&](const auto& item) { return now >= item.second.until + pause_max; });
  const Configuration& configuration = raft_.configuration();
  for (const auto* servers : {&configuration.voters, &configuration.learners}) {
    for (const Server& server : *servers) {
      if (server.id == server_ || raft_.MatchOf(server.id) >= raft_.commit_index()) {
        stalled_.erase(server.node);
      } else if (raft_.HasStalled(now, server.id)) {
        Stall& stall = stalled_[server.node];
        if (now >= stall.until) {
          stall.pause = std::clamp(2 * stall.pause, options_.node_timeout, pause_max);
        }
        stall.until = now + stall.pause;
      }
    }
  }
}

void Ledger::Impl::TickVoters(absl::Time now, LedgerOutput* out) {
  if (now < next_voter_step_) return;
  next_voter_step_ = now + retry();
  if (!raft_.can_change_configuration() || now >= alive_until_) return;
  VoterFacts facts;
  facts.configuration = &raft_.configuration();
  facts.map = &state_.view().map;
  facts.alive = alive_;
  NoteStalledServers(now);
  for (const auto& [node, stall] : stalled_) {
    if (now < stall.until) facts.alive.erase(node);
  }
  facts.leader = options_.self;
  facts.fixed_voters = fixed_voters_;
  facts.machines = machines_;
  facts.servers = servers_;
  facts.servers[options_.self] = server_;
  std::erase_if(leaving_, [now](const auto& item) { return now >= item.second; });
  for (const auto& [node, until] : leaving_) facts.leaving.insert(node);
  for (const Server& learner : raft_.configuration().learners) {
    if (raft_.MatchOf(learner.id) >= raft_.commit_index()) facts.caught_up.insert(learner.id);
  }
  for (const Server& voter : raft_.configuration().voters) {
    const bool lags = voter.id != server_ && raft_.MatchOf(voter.id) < raft_.commit_index();
    if (lags) facts.lagging.insert(voter.id);
  }
  const VoterStep step = NextVoterStep(facts);
  if (const auto* invite = std::get_if<InviteNode>(&step)) {
    SendTo(invite->node, InviteFrame{}, out);
  } else if (const auto* change = std::get_if<ChangeVoters>(&step)) {
    RaftOutput raft_out;
    raft_.ProposeConfiguration(now, change->next, &raft_out);
    Absorb(std::move(raft_out), out);
  }
}

}  // namespace slotmesh::ledger

#include "slots/ledger/raft.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <tuple>
#include <utility>

#include "slots/base/check.h"

namespace slotmesh::ledger {

absl::StatusOr<Raft> Raft::Create(const RaftOptions& options, const HardState& hard,
                                  SnapshotPtr snapshot, std::vector<LogEntry> entries,
                                  absl::Time now, absl::BitGenRef random) {
  absl::StatusOr<RaftLog> log = RaftLog::Create(std::move(snapshot), std::move(entries));
  if (!log.ok()) return log.status();
  if (log->last_term() > hard.term) {
    return absl::InvalidArgumentError("the log's last term is after the server's own");
  }
  return Raft(options, hard, *std::move(log), now, random);
}

Raft::Raft(const RaftOptions& options, const HardState& hard, RaftLog log, absl::Time now,
           absl::BitGenRef random)
    : options_(options),
      random_(random),
      hard_(hard),
      written_(hard),
      log_(std::move(log)),
      commit_(log_.snapshot_index()),
      applied_(commit_),
      votes_from_(now + options.election),
      writes_(log_.last_index()) {
  CHECK_NE(options.self, 0);
  // A lone voter need not wait for anybody.
  if (is_voter() && configuration().voters.size() == 1) {
    election_deadline_ = now;
  } else {
    ResetElectionDeadline(now);
  }
}

RaftMessage Raft::Make(RaftMessage::Type type, ServerId to) const {
  RaftMessage message;
  message.type = type;
  message.from = options_.self;
  message.to = to;
  message.term = hard_.term;
  return message;
}

void Raft::Acknowledge(absl::Time now, RaftMessage reply) {
  // The leader may answer a reply with another append, so each round gets only one early reply.
  const std::pair round(reply.term, reply.round);
  if (IsDiskLate(now) && round > answered_early_) {
    answered_early_ = round;
    RaftMessage early = reply;
    early.index = 0;
    writes_.Send(std::move(early), /*after_writing=*/false);
  }
  writes_.Send(std::move(reply), /*after_writing=*/true);
}

bool Raft::HasStalled(absl::Time now, ServerId server) const {
  const auto found = progress_.find(server);
  return found != progress_.end() && now - found->second.writing_since > options_.stall;
}

std::vector<Server> Raft::Peers() const {
  std::vector<Server> peers;
  for (const std::vector<Server>* list : {&configuration().voters, &configuration().learners}) {
    std::copy_if(list->begin(), list->end(), std::back_inserter(peers),
                 [this](const Server& server) { return server.id != options_.self; });
  }
  return peers;
}

void Raft::Tick(absl::Time now, RaftOutput* out) {
  NoticeOwnPause(now);
  if (role_ == Role::kLeader) {
    CheckMajority(now);
    // A heartbeat that is nearly due leaves with this tick's other frames, and wakes nobody again.
    if (role_ == Role::kLeader && now >= next_heartbeat_ - options_.heartbeat / 6) Broadcast(now);
  } else if (now >= election_deadline_ && may_stand() && !quiet_) {
    OnElectionDeadline(now);
  }
  Flush(now, out);
}

absl::Time Raft::NextDeadline() const {
  if (role_ == Role::kLeader) return next_heartbeat_;
  return may_stand() && !quiet_ ? election_deadline_ : absl::InfiniteFuture();
}

// False if the message is of the past or otherwise not for now.
bool Raft::OnTerm(absl::Time now, const RaftMessage& message) {
  using Type = RaftMessage::Type;
  if (message.type == Type::kVote) return true;  // Looks at the term itself.
  const bool from_leader = message.type == Type::kAppend || message.type == Type::kSnapshot;
  if (message.term < hard_.term) {
    if (!from_leader) return false;
    RaftMessage reply = Make(Type::kAppendReply, message.from);  // So that it steps down.
    writes_.Send(std::move(reply), /*after_writing=*/false);
    return false;
  }
  const bool would_vote = message.type == Type::kVoteReply && message.pre && message.ok;
  if (message.term > hard_.term && !would_vote) {
    BecomeFollower(now, message.term, from_leader ? message.from : 0);
  }
  return true;
}

void Raft::Receive(absl::Time now, const RaftMessage& message, RaftOutput* out) {
  using Type = RaftMessage::Type;
  if (message.to != options_.self || message.from == options_.self) {
    ++stats_.bad_messages;
    return;
  }
  NoticeOwnPause(now);
  if (OnTerm(now, message)) {
    switch (message.type) {
      case Type::kAppend:
        OnAppend(now, message);
        break;
      case Type::kAppendReply:
        OnAppendReply(now, message);
        break;
      case Type::kVote:
        OnVote(now, message);
        break;
      case Type::kVoteReply:
        OnVoteReply(now, message);
        break;
      case Type::kSnapshot:
        OnSnapshot(now, message);
        break;
    }
  }
  Flush(now, out);
}

void Raft::TakeEntries(const RaftMessage& message) {
  for (const LogEntry& entry : message.entries) {
    if (entry.index <= commit_) continue;  // As the leader's, or it would not be the leader.
    const std::optional<Term> term = log_.TermAt(entry.index);
    if (term == entry.term) continue;
    if (term.has_value()) {
      log_.Truncate(entry.index);
      const Index kept = entry.index - 1;
      writes_.OnTruncated(kept);
      if (unwritten_from_ > kept) unwritten_from_ = 0;
    }
    if (unwritten_from_ == 0) unwritten_from_ = entry.index;
    log_.Append(entry);
  }
}

void Raft::OnAppend(absl::Time now, const RaftMessage& message) {
  if (role_ == Role::kLeader) {  // Two leaders in one term: somebody is broken.
    ++stats_.bad_messages;
    return;
  }
  OnLeaderHeard(now, message);
  RaftMessage reply = Make(RaftMessage::Type::kAppendReply, message.from);
  reply.round = message.round;
  reply.index = message.index;
  const std::optional<Term> term = log_.TermAt(message.index);
  if (message.index > commit_ && term != message.log_term) {
    // Back to before the term that does not fit, or to the end of the log.
    Index hint = std::min(message.index, log_.last_index());
    if (term.has_value()) {
      hint = message.index - 1;
      while (hint > commit_ && log_.TermAt(hint) == term) --hint;
    }
    reply.hint = hint;
    return writes_.Send(std::move(reply), /*after_writing=*/false);
  }
  TakeEntries(message);
  const Index agreed = message.index + message.entries.size();
  commit_ = std::max(commit_, std::min(message.commit, agreed));
  if (message.round == kNoRound && message.entries.empty()) return;
  reply.ok = true;
  reply.index = std::max(agreed, commit_);
  Acknowledge(now, std::move(reply));
}

void Raft::OnSnapshot(absl::Time now, const RaftMessage& message) {
  if (role_ == Role::kLeader || message.snapshot == nullptr) {
    ++stats_.bad_messages;
    return;
  }
  OnLeaderHeard(now, message);
  const Snapshot& snapshot = *message.snapshot;
  if (snapshot.index > commit_) {
    if (log_.TermAt(snapshot.index) == snapshot.term) {
      commit_ = snapshot.index;  // It is all here; what follows may have been promised already.
    } else {
      log_.Reset(message.snapshot);
      commit_ = applied_ = snapshot.index;
      restored_ = unwritten_snapshot_ = message.snapshot;
      unwritten_from_ = 0;
      writes_.OnTruncated(0);
    }
  }
  RaftMessage reply = Make(RaftMessage::Type::kAppendReply, message.from);
  reply.round = message.round;
  reply.ok = true;
  reply.index = commit_;
  Acknowledge(now, std::move(reply));
}

void Raft::OnAppendReply(absl::Time now, const RaftMessage& message) {
  const auto found = progress_.find(message.from);
  if (role_ != Role::kLeader || found == progress_.end()) return;
  Progress& progress = found->second;
  if (message.round > round_ || (message.ok && message.index > log_.last_index())) {
    ++stats_.bad_messages;
    return;
  }
  progress.round = std::max(progress.round, message.round);
  const absl::Time answered = majority_round_;
  UpdateRounds();
  if (majority_round_ > answered) patience_.OnDelay(now, now - answered);
  const Server* server = configuration().Find(message.from);
  if (server == nullptr) return;
  if (!message.ok) return OnAppendRefused(now, *server, message);
  progress.writing_since =
      message.index == 0 ? std::min(progress.writing_since, now) : absl::InfiniteFuture();
  const bool news = message.index > progress.match;
  if (news) {
    progress.snapshot_resend = absl::InfinitePast();
    progress.match = message.index;
    progress.match_round = round_;
    progress.rolled_back = false;
  }
  progress.next = std::max(progress.next, progress.match + 1);
  if (progress.next <= log_.last_index()) SendAppend(now, *server, round_);
  if (news) AdvanceCommit(now);  // Last: it may end the leading.
}

void Raft::OnAppendRefused(absl::Time now, const Server& server, const RaftMessage& message) {
  Progress& progress = progress_[server.id];
  // Only a refusal of a later round is known to be newer than the server's acknowledgement.
  const bool fresh = message.round > progress.match_round;
  if (fresh && message.index <= progress.match) {
    progress.rolled_back = true;
    return rolled_back_.push_back(server.id);
  }
  Index next = std::min(message.index, message.hint + 1);
  if (fresh) next = std::max(next, progress.match + 1);
  if (next >= progress.next || next <= progress.match) return;
  progress.next = next;
  SendAppend(now, server, round_);
}

void Raft::SendAppend(absl::Time now, const Server& to, uint64_t round) {
  Progress& progress = progress_[to.id];
  const std::optional<Term> before = log_.TermAt(progress.next - 1);
  if (!before.has_value() || progress.next < log_.first_index()) {
    if (now >= progress.snapshot_resend) {
      progress.snapshot_resend = now + 4 * options_.election;
      RaftMessage message = Make(RaftMessage::Type::kSnapshot, to.id);
      message.snapshot = log_.snapshot();
      message.round = round_;
      return writes_.Send(std::move(message), /*after_writing=*/false);
    }
    // Only to say that we are here: the log's very beginning always fits.
    RaftMessage message = Make(RaftMessage::Type::kAppend, to.id);
    message.round = round_;
    return writes_.Send(std::move(message), /*after_writing=*/false);
  }
  RaftMessage message = Make(RaftMessage::Type::kAppend, to.id);
  message.index = progress.next - 1;
  message.log_term = *before;
  message.commit = commit_;
  message.round = round;
  if (progress.next - progress.match <= kInFlightMax) {
    message.entries = log_.Slice(progress.next, kAppendBytesMax);
    progress.next += message.entries.size();
  }
  writes_.Send(std::move(message), /*after_writing=*/false);
}

void Raft::Broadcast(absl::Time now) {
  next_heartbeat_ = now + options_.heartbeat;
  ++round_;
  rounds_.push_back(now);
  if (rounds_.size() > kRoundsMax) rounds_.pop_front();
  for (const Server& peer : Peers()) SendAppend(now, peer, round_);
  UpdateRounds();
}

void Raft::UpdateRounds() {
  std::vector<uint64_t> answered;
  for (const Server& voter : configuration().voters) {
    const auto found = progress_.find(voter.id);
    answered.push_back(voter.id == options_.self  ? round_
                       : found != progress_.end() ? found->second.round
                                                  : 0);
  }
  if (answered.empty()) return;
  const size_t majority = configuration().majority();
  std::sort(answered.begin(), answered.end(), std::greater<>());
  const uint64_t round = answered[majority - 1];
  const uint64_t oldest = round_ + 1 - rounds_.size();
  if (round < oldest || round > round_) return;
  majority_round_ = std::max(majority_round_, rounds_[round - oldest]);
}

absl::Time Raft::majority_round() const {
  return role_ == Role::kLeader ? majority_round_ : absl::InfinitePast();
}

void Raft::AppendOwn(LogKind kind, std::string data) {
  const Index index = log_.last_index() + 1;
  if (unwritten_from_ == 0) unwritten_from_ = index;
  awaited_by_all_ = index;
  log_.Append({.index = index, .term = hard_.term, .kind = kind, .data = std::move(data)});
}

Index Raft::Propose(absl::Time now, std::string entry, RaftOutput* out) {
  if (role_ != Role::kLeader) return 0;
  AppendOwn(LogKind::kEntry, std::move(entry));
  const Index index = log_.last_index();
  if (index == commit_ + 1) Broadcast(now);
  Flush(now, out);
  return index;
}

Index Raft::ProposeFor(absl::Time now, std::string entry, const std::set<NodeId>& audience,
                       RaftOutput* out) {
  if (role_ != Role::kLeader) return 0;
  const Index awaited_by_all = awaited_by_all_;
  AppendOwn(LogKind::kEntry, std::move(entry));
  awaited_by_all_ = awaited_by_all;
  const Index index = log_.last_index();
  for (const Server& peer : FirstRecipients(now, audience)) {
    if (audience.contains(peer.node)) progress_[peer.id].awaited = index;
    SendAppend(now, peer, round_);
  }
  Flush(now, out);
  return index;
}

std::vector<Server> Raft::FirstRecipients(absl::Time now, const std::set<NodeId>& audience) {
  // A voter that has missed two rounds may be down, so it comes last, even after a slow disk.
  const auto rank = [&](const Server& peer) {
    const Progress& progress = progress_[peer.id];
    return std::tuple(configuration().IsVoter(peer.id), progress.round + 1 >= round_,
                      progress.writing_since == absl::InfiniteFuture(),
                      audience.contains(peer.node), progress.match, peer.id);
  };
  std::vector<Server> peers = Peers();
  std::sort(peers.begin(), peers.end(),
            [&](const Server& a, const Server& b) { return rank(a) > rank(b); });
  const size_t needed = configuration().majority() - (is_voter() && !IsDiskLate(now) ? 1 : 0);
  std::vector<Server> recipients;
  for (const Server& peer : peers) {
    if (recipients.size() < needed || audience.contains(peer.node)) recipients.push_back(peer);
  }
  return recipients;
}

bool Raft::may_stand() const { return log_.IsVoterSince(commit_, options_.self); }

bool Raft::is_settled_leader() const {
  return role_ == Role::kLeader && log_.TermAt(commit_) == hard_.term;
}

bool Raft::can_change_configuration() const {
  return is_settled_leader() && log_.configuration_index() <= commit_;
}

bool Raft::ProposeConfiguration(absl::Time now, const Configuration& next, RaftOutput* out) {
  if (!can_change_configuration() || next.voters.empty()) return false;
  std::vector<Server> changed;
  const std::vector<Server>& old = configuration().voters;
  std::set_symmetric_difference(old.begin(), old.end(), next.voters.begin(), next.voters.end(),
                                std::back_inserter(changed));
  if (changed.size() > 1) return false;
  AppendOwn(LogKind::kConfiguration, EncodeConfiguration(next));
  std::erase_if(progress_, [this](auto& p) { return configuration().Find(p.first) == nullptr; });
  for (const Server& peer : Peers()) {
    if (progress_.count(peer.id) == 0) progress_[peer.id].next = log_.last_index() + 1;
  }
  Broadcast(now);
  Flush(now, out);
  return true;
}

void Raft::Bootstrap(absl::Time now, const NodeId& node, RaftOutput* out) {
  CHECK_EQ(log_.last_index(), 0);
  hard_ = {.term = 1, .vote = options_.self};
  Configuration alone;
  alone.voters = {{options_.self, node}};
  AppendOwn(LogKind::kConfiguration, EncodeConfiguration(alone));
  BecomeLeader(now);
  Flush(now, out);
}

void Raft::AdvanceCommit(absl::Time now) {
  if (role_ != Role::kLeader || configuration().voters.empty()) return;
  std::vector<Index> matches;
  for (const Server& voter : configuration().voters) {
    matches.push_back(voter.id == options_.self ? writes_.stable() : MatchOf(voter.id));
  }
  std::sort(matches.begin(), matches.end(), std::greater<>());
  const Index agreed = matches[configuration().majority() - 1];
  // What earlier terms left is committed only together with an entry of this one (Ongaro 3.6.2).
  if (agreed <= commit_ || log_.TermAt(agreed) != hard_.term) return;
  const Index before = std::exchange(commit_, agreed);
  writes_.OnCommitted(before, agreed, now - 2 * options_.election);
  const bool removed = log_.configuration_index() <= commit_ && !is_voter();
  for (const Server& peer : Peers()) {
    const Index awaited = std::max(awaited_by_all_, progress_[peer.id].awaited);
    if (awaited > before) SendAppend(now, peer, kNoRound);
  }
  if (removed) BecomeFollower(now, hard_.term, 0);
}

Index Raft::MatchOf(ServerId server) const {
  const auto found = progress_.find(server);
  return found == progress_.end() || found->second.rolled_back ? 0 : found->second.match;
}

void Raft::Stored(absl::Time now, uint64_t id, RaftOutput* out) {
  writes_.OnStored(id);
  // The time of an election counts from the moment at which this server's vote is durable.
  if (leader_ == 0) ResetElectionDeadline(now);
  LeadIfElected(now);
  AdvanceCommit(now);
  Flush(now, out);
}

void Raft::Compact(absl::Time now, std::string state, RaftOutput* out, size_t trailing) {
  if (applied_ <= log_.snapshot_index()) return;
  auto snapshot = std::make_shared<Snapshot>();
  snapshot->index = applied_;
  snapshot->term = *log_.TermAt(applied_);
  snapshot->configuration = log_.ConfigurationAt(applied_);
  snapshot->data = std::move(state);
  log_.Compact(snapshot, trailing);
  unwritten_snapshot_ = log_.snapshot();
  Flush(now, out);
}

void Raft::Flush(absl::Time now, RaftOutput* out) {
  if (unwritten_snapshot_ != nullptr || unwritten_from_ != 0 || !(hard_ == written_)) {
    Persist persist;
    persist.id = writes_.Begin(now, log_.last_index());
    persist.hard = written_ = hard_;
    persist.snapshot = std::exchange(unwritten_snapshot_, nullptr);
    if (persist.snapshot != nullptr) {
      persist.entries = log_.All();
    } else if (unwritten_from_ != 0) {
      persist.entries = log_.Slice(unwritten_from_, SIZE_MAX);
    }
    unwritten_from_ = 0;
    out->persists.push_back(std::move(persist));
  }
  stats_.held_dropped += writes_.Release(&out->sends);
  out->rolled_back.insert(out->rolled_back.end(), rolled_back_.begin(), rolled_back_.end());
  rolled_back_.clear();
  if (restored_ != nullptr) {
    out->restored = std::exchange(restored_, nullptr);
    out->committed.clear();
  }
  for (; applied_ < commit_; ++applied_) out->committed.push_back(log_.At(applied_ + 1));
}

void Raft::CheckInvariants() const {
  log_.CheckInvariants();
  CHECK_LE(applied_, commit_);
  CHECK_LE(commit_, log_.last_index());
  CHECK_LE(writes_.stable(), log_.last_index());
  CHECK_LE(rounds_.size(), kRoundsMax);
  CHECK(role_ != Role::kLeader || hard_.vote == options_.self);
  CHECK(log_.last_term() <= hard_.term);
}

}  // namespace slotmesh::ledger

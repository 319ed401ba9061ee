// Who leads.
#include <algorithm>

#include "absl/random/distributions.h"
#include "slots/base/check.h"
#include "slots/ledger/raft.h"

namespace slotmesh::ledger {

// A call long after the deadline shows that this process was stopped or starved. The messages that
// it has missed may be waiting, or their sender may have been stopped with it.
void Raft::NoticeOwnPause(absl::Time now) {
  if (now - NextDeadline() < options_.election / 4 || leader_ == 0) return;
  if (role_ == Role::kLeader) return patience_.OnDelay(now, now - majority_round_);
  patience_.OnDelay(now, now - heard_leader_);
  election_deadline_ =
      std::max(election_deadline_, heard_leader_ + 2 * patience_.DelayedTimeout(now));
}

void Raft::OnLeaderHeard(absl::Time now, const RaftMessage& message) {
  // A gap in the rounds is a loss, and no delay.
  if (message.round == heard_round_ + 1) patience_.OnDelay(now, now - heard_leader_);
  if (message.round != kNoRound) heard_round_ = message.round;
  BecomeFollower(now, message.term, message.from);
  heard_leader_ = now;
  patience_.OnCalm(now);
  // This also holds for a returning learner, whose count of elections is as outdated as its log.
  if (!configuration().IsVoter(message.from)) patience_.OnLeaderLeaving();
  ResetElectionDeadline(now);
}

void Raft::ResetElectionDeadline(absl::Time now) {
  const absl::Duration timeout = patience_.Timeout(now);
  const auto extra_us = absl::Uniform<int64_t>(random_, 0, absl::ToInt64Microseconds(timeout));
  election_deadline_ = now + timeout + absl::Microseconds(extra_us);
}

void Raft::BecomeFollower(absl::Time now, Term term, ServerId leader) {
  CHECK_GE(term, hard_.term);
  if (term > hard_.term) {
    hard_ = {.term = term, .vote = 0};
    patience_.OnNewTerm();
  }
  if (role_ == Role::kLeader) {
    progress_.clear();
    rounds_.clear();
    majority_round_ = absl::InfinitePast();
    ResetElectionDeadline(now);
  }
  role_ = Role::kFollower;
  leader_ = leader;
  votes_.reset();
}

bool Raft::Wins(const std::set<ServerId>& votes) const {
  return votes.size() + (is_voter() ? 1 : 0) >= configuration().majority();
}

// A server does not stand while its disk is behind, because it could not store its own vote.
void Raft::OnElectionDeadline(absl::Time now) {
  ResetElectionDeadline(now);
  leader_ = 0;
  if (writes_.idle()) StartPreVote(now);
}

void Raft::StartPreVote(absl::Time now) {
  ++stats_.elections_started;
  role_ = Role::kPreCandidate;
  pre_votes_.clear();
  if (Wins(pre_votes_)) return StartElection(now);
  AskForVotes(true);
}

void Raft::StartElection(absl::Time now) {
  patience_.OnNewTerm();
  ResetElectionDeadline(now);
  leader_ = 0;
  role_ = Role::kCandidate;
  hard_ = {.term = hard_.term + 1, .vote = options_.self};
  votes_.emplace();
  AskForVotes(false);
}

void Raft::AskForVotes(bool pre) {
  for (const Server& voter : configuration().voters) {
    if (voter.id == options_.self) continue;
    RaftMessage ask = Make(RaftMessage::Type::kVote, voter.id);
    ask.term = hard_.term + (pre ? 1 : 0);
    ask.pre = pre;
    ask.index = log_.last_index();
    ask.log_term = log_.last_term();
    // All disks work at the same time. LeadIfElected waits for this server's own.
    writes_.Send(std::move(ask), /*after_writing=*/false);
  }
}

// True while there is reason to believe in a leader: then nobody gets a vote, so that a server that
// lost touch (or was removed) does not unseat a leader that serves everybody else.
bool Raft::HearsLeader(absl::Time now) const {
  const absl::Time heard =
      role_ == Role::kLeader ? std::max(leader_since_, majority_round_) : heard_leader_;
  return now < heard + options_.election;
}

void Raft::OnVote(absl::Time now, const RaftMessage& message) {
  if (HearsLeader(now) || now < votes_from_) return;
  const absl::Time heard = role_ == Role::kLeader ? majority_round_ : heard_leader_;
  if (message.pre && now < heard + patience_.DelayedTimeout(now)) return;
  // A late pre-vote would disturb the election for which the disk is storing a vote.
  if (message.pre && IsDiskLate(now)) return;
  if (!message.pre && message.term > hard_.term) BecomeFollower(now, message.term, 0);
  const Index last = log_.last_index();
  const Term last_term = log_.last_term();
  const bool up_to_date =
      message.log_term > last_term || (message.log_term == last_term && message.index >= last);
  const bool free_vote =
      message.pre ? message.term > hard_.term
                  : message.term == hard_.term && (hard_.vote == 0 || hard_.vote == message.from);
  RaftMessage reply = Make(RaftMessage::Type::kVoteReply, message.from);
  reply.pre = message.pre;
  reply.ok = free_vote && up_to_date;
  if (reply.ok) reply.term = message.term;
  if (reply.ok && !message.pre) {
    BecomeFollower(now, hard_.term, leader_);
    hard_.vote = message.from;
    ResetElectionDeadline(now);
  }
  writes_.Send(std::move(reply), /*after_writing=*/true);
}

void Raft::OnVoteReply(absl::Time now, const RaftMessage& message) {
  if (!message.ok || !configuration().IsVoter(message.from)) return;
  if (!message.pre && votes_.has_value() && message.term == hard_.term) {
    votes_->insert(message.from);
    LeadIfElected(now);
  } else if (message.pre && role_ == Role::kPreCandidate && message.term == hard_.term + 1) {
    pre_votes_.insert(message.from);
    if (Wins(pre_votes_)) StartElection(now);
  }
}

void Raft::LeadIfElected(absl::Time now) {
  if (votes_.has_value() && writes_.idle() && Wins(*votes_)) BecomeLeader(now);
}

void Raft::BecomeLeader(absl::Time now) {
  votes_.reset();
  role_ = Role::kLeader;
  leader_ = options_.self;
  leader_since_ = now;
  majority_round_ = absl::InfinitePast();
  ++stats_.terms_led;
  progress_.clear();
  rounds_.clear();
  for (const Server& peer : Peers()) progress_[peer.id].next = log_.last_index() + 1;
  AppendOwn(LogKind::kNoop, "");
  Broadcast(now);
}

// No lease is renewed during an election. So a leader whose disk has stalled stays, unless the
// others have shown that they can elect a successor in time (SAFETY 45).
bool Raft::ShouldGiveWay(absl::Time now) const {
  if (writes_.Age(now) <= options_.stall || !writes_.IsOutrun()) return false;
  const auto ready = std::ranges::count_if(progress_, [this](const auto& peer) {
    return configuration().IsVoter(peer.first) && peer.second.round + 1 >= round_ &&
           peer.second.match == log_.last_index();
  });
  return static_cast<size_t>(ready) >= configuration().majority();
}

void Raft::CheckMajority(absl::Time now) {
  // A lone voter is its own majority, however long its process has paused.
  const bool unanswered =
      !Wins({}) && now - std::max(leader_since_, majority_round_) > 2 * patience_.Timeout(now);
  if (unanswered || ShouldGiveWay(now)) {
    return BecomeFollower(now, hard_.term, 0);
  }
  if (now - majority_round_ <= options_.election) patience_.OnCalm(now);
}

}  // namespace slotmesh::ledger

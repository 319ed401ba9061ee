// The way of a proposal: opened, sent to the leader until answered, appended, applied, answered.
#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "slots/ledger/ledger_impl.h"
#include "slots/ledger/protocol_in_use.h"

namespace slotmesh::ledger {
namespace {

bool MayBeProposed(const Change& change) { return !std::holds_alternative<VotersChanged>(change); }

}  // namespace

absl::StatusOr<uint64_t> Ledger::Impl::Propose(absl::Time now, const Change& change,
                                               LedgerOutput* out) {
  if (!status_.ok()) return status_;
  now_ = now;
  if (!MayBeProposed(change)) {
    return absl::InvalidArgumentError("voters are changed by the leader alone");
  }
  const std::string trial = EncodeEntry({{options_.self, options_.boot, 1}, change});
  if (const auto decoded = DecodeEntry(trial); !decoded.ok()) return decoded.status();
  if (!open_.empty() && last_ticket_ + 1 >= open_.begin()->first + kWindowSize) {
    return absl::ResourceExhaustedError(
        absl::StrCat(open_.size(), " proposals of this node wait for the ledger"));
  }
  pulls_.OnProposed(now);
  const uint64_t ticket = OpenProposal(now, change, /*internal=*/false, out);
  NoticeLeadership(now, out);
  EmitAnswers(out);
  return ticket;
}

uint64_t Ledger::Impl::OpenProposal(absl::Time now, const Change& change, bool internal,
                                    LedgerOutput* out) {
  const uint64_t ticket = ++last_ticket_;
  Open& open = open_[ticket];
  open.entry = EncodeEntry({{options_.self, options_.boot, ticket}, change});
  // A takeover may wait for an election, and then for a node timeout until the leases have ended.
  open.deadline = now + std::max(options_.proposal_timeout, 2 * options_.node_timeout);
  open.internal = internal;
  SendProposal(now, open, out);
  return ticket;
}

void Ledger::Impl::SendProposal(absl::Time now, Open& open, LedgerOutput* out) {
  open.next_send = now + retry();
  if (raft_.role() == Role::kLeader) return Lead(now, open.entry, options_.self, out);
  // A wrong guess costs a whole retry interval, so only a repeated proposal guesses.
  const bool trust_hint = !std::exchange(open.may_guess, true);
  SendTo(LeaderOrGuess(now, trust_hint), ProposeFrame{open.entry}, out);
}

void Ledger::Impl::TickProposals(absl::Time now, LedgerOutput* out) {
  ProposeBeginning(now, out);
  std::vector<uint64_t> due;
  for (auto& [ticket, open] : open_) {
    // An outcome whose view does not come (the log may have ended) is not waited for for ever.
    if (now >= open.deadline) {
      open.result = ApplyResult{.refusal = Refusal::kUnknownOutcome,
                                .message = "the ledger did not answer in time"};
    } else if (!open.result.has_value() && now >= open.next_send) {
      due.push_back(ticket);
    }
  }
  for (const uint64_t ticket : due) {
    const auto found = open_.find(ticket);  // A lone leader may have answered another meanwhile.
    if (found == open_.end() || found->second.result.has_value()) continue;
    if (found->second.next_send != absl::InfinitePast()) ++stats_.proposals_repeated;
    SendProposal(now, found->second, out);
  }
}

// A new log's first entries; again after a crash that came before them.
void Ledger::Impl::ProposeBeginning(absl::Time now, LedgerOutput* out) {
  if (options_.mode != Mode::kCreate || !raft_.is_settled_leader() || !open_.empty()) return;
  const View& view = state_.view();
  if (view.map.version.log.is_zero()) {
    OpenProposal(now, LogCreated{log_, options_.created, 1}, /*internal=*/true, out);
  } else if (view.members.empty()) {
    OpenProposal(now, MemberJoined{options_.info, options_.boot}, /*internal=*/true, out);
  }
}

// True if the change has to wait until the member that it lets go has no vote. A learner waits too,
// because it could get a vote while the entry is on its way, and then leave with that vote.
bool Ledger::Impl::WaitsForVote(absl::Time now, const Change& change) {
  const auto* left = std::get_if<MemberLeft>(&change);
  if (left == nullptr || state_.view().members.size() <= 1) return false;
  const auto is_among = [left](const std::vector<Server>& servers) {
    return std::ranges::count(servers, left->member.node, &Server::node) > 0;
  };
  const Configuration& configuration = raft_.configuration();
  if (!is_among(configuration.voters) && !is_among(configuration.learners)) return false;
  leaving_[left->member.node] = now + options_.node_timeout;
  return true;
}

void Ledger::Impl::Lead(absl::Time now, const std::string& bytes, const NodeId& from,
                        LedgerOutput* out) {
  const absl::StatusOr<Entry> entry = DecodeEntry(bytes);
  if (!entry.ok() || !MayBeProposed(entry->change) || entry->proposal.node != from) {
    ++stats_.bad_messages;
    return;
  }
  if (const ApplyResult* outcome = state_.FindOutcome(entry->proposal)) {
    return Answer(entry->proposal, *outcome, out);
  }
  if (in_log_.count(entry->proposal) > 0) return;
  // What has to wait comes again.
  if (!raft_.is_settled_leader()) return;
  // The view proves the version of a dead member that this leader has never heard.
  if (SinceProtocol(entry->change) > std::max(cluster_protocol_, ProtocolInUse(state_.view()))) {
    if (awaits_member_) return;
    ApplyResult refused{.refusal = Refusal::kInvalid,
                        .sequence = state_.view().map.version.sequence};
    refused.message =
        "a member of the cluster is down, or runs an older version of slotmesh, which does not "
        "support this change: start and upgrade all members first";
    return Answer(entry->proposal, refused, out);
  }
  if (WaitsForVote(now, entry->change)) return;
  if (WaitsForFormerProcess(now, entry->change) || WaitsForLease(now, *entry)) return;
  if (in_log_.size() >= kLeaderQueueMax) {
    ++stats_.queue_full;
    return;
  }
  RaftOutput raft_out;
  in_log_[entry->proposal] = Append(now, *entry, bytes, &raft_out);
  Absorb(std::move(raft_out), out);
}

void Ledger::Impl::Answer(const ProposalId& proposal, const ApplyResult& result,
                          LedgerOutput* out) {
  if (proposal.node != options_.self) {
    if (raft_.role() == Role::kLeader) SendTo(proposal.node, ResultFrame{proposal, result}, out);
    return;
  }
  if (proposal.boot != options_.boot) return;
  const auto found = open_.find(proposal.counter);
  if (found != open_.end() && !found->second.result.has_value()) found->second.result = result;
}

void Ledger::Impl::EmitAnswers(LedgerOutput* out) {
  const uint64_t sequence = view().map.version.sequence;
  for (auto it = open_.begin(); it != open_.end();) {
    Open& open = it->second;
    if (!open.result.has_value() || open.result->sequence > sequence) {
      ++it;
      continue;
    }
    if (!open.internal) out->answers.push_back({it->first, *std::move(open.result)});
    it = open_.erase(it);
  }
}

void Ledger::Impl::On(absl::Time now, const NodeId& from, const ProposeFrame& frame,
                      LedgerOutput* out) {
  if (raft_.role() == Role::kLeader) return Lead(now, frame.entry, from, out);
  const absl::StatusOr<Entry> entry = DecodeEntry(frame.entry);
  if (!entry.ok()) {
    ++stats_.bad_messages;
    return;
  }
  const NodeId leader = raft_.HearsLeader(now) ? NodeOf(raft_.leader()) : NodeId();
  SendTo(from, NotLeaderFrame{entry->proposal, leader}, out);
}

void Ledger::Impl::On(absl::Time now, const NodeId& from, const ResultFrame& frame,
                      LedgerOutput* out) {
  if (frame.proposal.node != options_.self) return;
  leader_hint_ = from;
  Answer(frame.proposal, frame.result, out);
  const bool behind = frame.result.sequence > view().map.version.sequence;
  if (behind && !FollowsLog(now)) Pull(from, out);
}

void Ledger::Impl::On(absl::Time now, const NodeId& from, const NotLeaderFrame& frame,
                      LedgerOutput* out) {
  if (frame.proposal.node != options_.self || frame.proposal.boot != options_.boot) return;
  const auto found = open_.find(frame.proposal.counter);
  if (found == open_.end() || found->second.result.has_value()) return;
  if (frame.leader.is_zero()) {
    if (leader_hint_ == from) leader_hint_ = {};
    return;
  }
  if (frame.leader == leader_hint_ || frame.leader == options_.self) return;
  leader_hint_ = frame.leader;
  found->second.may_guess = false;
  SendProposal(now, found->second, out);
}

}  // namespace slotmesh::ledger

// The inside of ledger.h. Included by its .cc files alone.
#ifndef SLOTMESH_SLOTS_LEDGER_LEDGER_IMPL_H_
#define SLOTMESH_SLOTS_LEDGER_LEDGER_IMPL_H_

#include <map>
#include <set>
#include <string>

#include "absl/functional/function_ref.h"
#include "slots/ledger/lease.h"
#include "slots/ledger/ledger.h"
#include "slots/ledger/ledger_messages.h"
#include "slots/ledger/pull_pacer.h"
#include "slots/ledger/raft.h"
#include "slots/ledger/recent_changes.h"
#include "slots/ledger/voter_policy.h"

namespace slotmesh::ledger {

class Ledger::Impl {
 public:
  Impl(const LedgerOptions& options, const LogId& log, ServerId server, Raft raft, State state,
       absl::Time now, absl::BitGenRef random);

  void Step(absl::Time now, const LedgerInput& input, LedgerOutput* out);
  absl::StatusOr<uint64_t> Propose(absl::Time now, const Change& change, LedgerOutput* out);
  absl::Time NextDeadline() const;
  uint64_t last_ticket() const { return last_ticket_; }
  void ReleaseLease(absl::Time now, LedgerOutput* out);

  // ledger_recovery.cc
  std::shared_ptr<const View> NewestView(const std::shared_ptr<const View>& stored) const;
  Standing StandingWith(const std::shared_ptr<const View>& stored) const;
  Recovery Recover(const std::shared_ptr<const View>& stored, uint32_t protocol,
                   absl::BitGenRef random) const;
  bool is_left_behind() const;
  void Ping(const NodeId& node, LedgerOutput* out) const;

  bool IsDeliveredSince(const slots::MapVersion& version) const;  // ledger_delivery.cc

  const View& view() const { return pulled_is_newer() ? *pulled_ : state_.view(); }
  std::shared_ptr<const View> SharedView() const {
    return pulled_is_newer() ? pulled_ : state_.SharedView();
  }
  Leadership leadership() const;
  NodeId NodeOf(ServerId server) const;
  void CheckInvariants() const;

  const LedgerOptions options_;
  const LogId log_;
  const ServerId server_;
  absl::BitGenRef random_;
  Raft raft_;
  State state_;
  std::shared_ptr<const View> pulled_ = std::make_shared<View>();
  std::shared_ptr<const slots::SlotMap> pulled_map_;  // Of pulled_.
  Index pulled_index_ = 0;                            // Of the log: how far pulled_ has come.
  RecentChanges recent_;                              // Of view().
  std::shared_ptr<const slots::SlotMap> map_;
  LeaseHolder holder_;
  LeaseGrantor grantor_;
  bool rolled_back_ = false;
  absl::Status status_;
  LedgerStats stats_;

 private:
  struct Open {
    std::string entry;
    absl::Time next_send;  // InfinitePast if the leader has changed.
    absl::Time deadline;
    std::optional<ApplyResult> result;  // Waits for the view to have it.
    bool internal = false;              // Nobody asked for an answer.
    bool may_guess = false;             // The presumed leader has had its chance to answer.
  };

  // A member whose disk has stalled gets no vote for a while.
  struct Stall {
    absl::Time until = absl::InfinitePast();
    absl::Duration pause;
  };

  // ledger.cc
  bool pulled_is_newer() const;
  void OnInput(absl::Time now, const TickInput& input, LedgerOutput* out);
  void OnInput(absl::Time now, const PeerInput& input, LedgerOutput* out);
  void OnInput(absl::Time now, const StoredInput& input, LedgerOutput* out);
  void OnInput(absl::Time now, const VoterHealth& input, LedgerOutput* out);
  void OnInput(absl::Time now, const VersionHeard& input, LedgerOutput* out);
  void OnInput(absl::Time now, const LeaderNamed& input, LedgerOutput* out);
  void AddressNewLeader(absl::Time now, LedgerOutput* out);
  void Absorb(RaftOutput raft_out, LedgerOutput* out);
  void ApplyCommitted(const LogEntry& entry, LedgerOutput* out);
  void ApplyProposal(const LogEntry& entry, LedgerOutput* out);
  void NoteChange(const ApplyResult& result, const std::string& entry);
  void MaybeCompact(LedgerOutput* out);
  void NoticeRemoval();
  void PublishMap(LedgerOutput* out);
  void NoticeLeadership(absl::Time now, LedgerOutput* out);
  void SendTo(const NodeId& to, LedgerBody body, LedgerOutput* out) const;

  // ledger_proposals.cc
  uint64_t OpenProposal(absl::Time now, const Change& change, bool internal, LedgerOutput* out);
  void SendProposal(absl::Time now, Open& open, LedgerOutput* out);
  void TickProposals(absl::Time now, LedgerOutput* out);
  void ProposeBeginning(absl::Time now, LedgerOutput* out);
  // As the leader. Null entry: it is not a valid one.
  void Lead(absl::Time now, const std::string& bytes, const NodeId& from, LedgerOutput* out);
  bool WaitsForVote(absl::Time now, const Change& change);
  void Answer(const ProposalId& proposal, const ApplyResult& result, LedgerOutput* out);
  void EmitAnswers(LedgerOutput* out);
  void On(absl::Time now, const NodeId& from, const ProposeFrame& frame, LedgerOutput* out);
  void On(absl::Time now, const NodeId& from, const ResultFrame& frame, LedgerOutput* out);
  void On(absl::Time now, const NodeId& from, const NotLeaderFrame& frame, LedgerOutput* out);

  // ledger_peers.cc
  void On(absl::Time now, const NodeId& from, const ConsensusFrame& frame, LedgerOutput* out);
  void On(absl::Time now, const NodeId& from, const MapRequestFrame& frame, LedgerOutput* out);
  void On(absl::Time now, const NodeId& from, const MapReplyFrame& frame, LedgerOutput* out);
  void On(absl::Time now, const NodeId& from, const MapChangesFrame& frame, LedgerOutput* out);
  void On(absl::Time now, const NodeId& from, const InviteFrame& frame, LedgerOutput* out);
  void On(absl::Time now, const NodeId& from, const AcceptFrame& frame, LedgerOutput* out);
  void On(absl::Time now, const NodeId& from, const RolledBackFrame& frame, LedgerOutput* out);
  void SendView(absl::Time now, const NodeId& to, const MapRequestFrame& request,
                LedgerOutput* out) const;
  void Pull(const NodeId& from, LedgerOutput* out);
  void PullAll(const NodeId& from, LedgerOutput* out);
  void TakeView(std::shared_ptr<const View> view, std::shared_ptr<const slots::SlotMap> map,
                Index index, LedgerOutput* out);
  // True if new entries arrive by themselves, so that this node need not ask for the view.
  bool FollowsLog(absl::Time now) const;
  void TickPull(absl::Time now, LedgerOutput* out);
  void NoteStalledServers(absl::Time now);
  void TickVoters(absl::Time now, LedgerOutput* out);
  // With `trust_hint`, the result is never a guess if another node has named a leader.
  NodeId LeaderOrGuess(absl::Time now, bool trust_hint = false);
  void RememberServer(ServerId server, const NodeId& node);

  // ledger_recovery.cc
  std::shared_ptr<const View> CommittedView(const std::shared_ptr<const View>& stored) const;
  // The state after the whole log. Absent if the log does not yield `committed` on the way. Calls
  // `on_later` with each view after `committed`.
  std::optional<State> Replay(const View& committed,
                              absl::FunctionRef<void(const View&)> on_later) const;

  // ledger_delivery.cc
  // Appends the entry, whose encoding is `bytes`, to the leader's log.
  Index Append(absl::Time now, const Entry& entry, const std::string& bytes, RaftOutput* out);
  // Sends an applied entry to the non-voters that need it at once.
  void Deliver(const Entry& entry, const ApplyResult& result, const LogEntry& logged,
               LedgerOutput* out) const;
  // The frame that brings a non-voter the view after `logged`, the entry that was applied last.
  LedgerBody NewestChanges(const LogEntry& logged) const;
  // True if the proposer is another voter, which learns the result by applying the entry.
  bool AnswersItself(const Entry& entry) const;
  bool IsVoter(const NodeId& node) const;

  // ledger_leases.cc
  void UpdateTerms();
  void TickLease(absl::Time now, LedgerOutput* out);
  bool KnowsItsLosses(const LeaseAskFrame& frame) const;
  bool WaitsForFormerProcess(absl::Time now, const Change& change);
  bool WaitsForLease(absl::Time now, const Entry& entry);
  void NoteLeases(const Entry& entry, const ApplyResult& result);
  void On(absl::Time now, const NodeId& from, const LeaseAskFrame& frame, LedgerOutput* out);
  void On(absl::Time now, const NodeId& from, const LeaseGrantFrame& frame, LedgerOutput* out);
  void On(absl::Time now, const NodeId& from, const UnstampedReleaseFrame& frame,
          LedgerOutput* out);
  void On(absl::Time now, const NodeId& from, const LeaseReleaseFrame& frame, LedgerOutput* out);

  absl::Duration retry() const { return options_.node_timeout / 10; }

  absl::Time now_;                 // Of the present call.
  uint32_t peer_protocol_ = 1;     // Of the present message's sender.
  uint32_t grantor_protocol_ = 1;  // Of who gave this node its last lease.
  uint32_t cluster_protocol_ = 1;  // As VoterHealth says.
  bool awaits_member_ = true;      // The same. True before the first VoterHealth.
  size_t fixed_voters_ = 0;        // The same.
  slots::Machines machines_;       // The same.
  // The state shares nothing any more, but the log has entries that an older build cannot read.
  bool log_blocks_downgrade_ = false;
  uint64_t last_ticket_ = 0;
  std::map<uint64_t, Open> open_;
  std::map<ProposalId, Index> in_log_;  // Leading: appended, not yet applied.
  std::map<NodeId, ServerId> servers_;  // What nodes said they run. At most kMembersMax.
  std::map<ServerId, NodeId> nodes_;    // Who was heard to speak for a server. Bounded likewise.
  NodeId leader_hint_;
  NodeId guess_;  // Of LeaderOrGuess().
  absl::Time guess_until_ = absl::InfinitePast();
  NodeId named_leader_;  // By the last LeaderNamed.
  absl::Time named_at_ = absl::InfinitePast();
  std::set<NodeId> alive_;
  absl::Time alive_until_ = absl::InfinitePast();
  std::map<NodeId, absl::Time> leaving_;  // Members that lose their vote, until then.
  std::map<NodeId, Stall> stalled_;
  absl::Time next_pull_;
  PullPacer pulls_{options_.node_timeout};
  absl::Time next_voter_step_ = absl::InfinitePast();
  absl::Time next_ask_ = absl::InfinitePast();  // InfinitePast if it is urgent.
  // When each shard last lost slots, and from where on that is known: sequences of the map. At most
  // kMembersMax.
  std::map<ShardId, uint64_t> lost_at_;
  uint64_t restored_at_ = 0;
  uint64_t config_changed_at_ = 0;  // The map's sequence with the last ConfigChanged.
  Leadership told_;
};

}  // namespace slotmesh::ledger

#endif  // SLOTMESH_SLOTS_LEDGER_LEDGER_IMPL_H_

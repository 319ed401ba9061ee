// Decides which log this node belongs to, and keeps the node's own entry in that log current.
//
// The machine joins other clusters (join.h) and answers the nodes that want to join this one. It
// creates a new log after CLUSTER RESET or CLUSTER FORGET. It reports live members to the ledger,
// whose leader chooses the voters from them. It looks for members that have moved
// (member_search.h).
//
// Inputs: ControlFacts, each new map, the operator's commands, requests and answers of other nodes,
// the outcomes of its proposals, and the ResumeOffer of FailoverMachine.
// Outputs: MembershipOrders for the ledger and the files. Peers, requests, answers and log lines go
// directly to ControlOutput.
//
// Rules (docs/internals/safety.md):
//   1   A new process registers its boot id before it proposes anything else about itself.
//   2   A node of an abandoned generation discards its log.
//   10  A node never creates the same log twice. It saves its record before it discards a log.
//   14  A restarted primary resumes only with the entry that FailoverMachine offers.
//   23  The younger of two logs is sealed before the older one takes it in. A refusal is final only
//       after JoinCancelled is committed, or after the older log has ended.
//   39  A node whose log was rolled back discards it, and returns as a new Raft server.
//
// The ledger may decide a proposal while the caller is still performing the orders. The machine
// updates its state before it returns, so the caller may call OnDecided at that point.
//
// Thread-compatible. No I/O and no clock. Invalid requests get an error and are never fatal.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_MEMBERSHIP_MACHINE_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_MEMBERSHIP_MACHINE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/random/bit_gen_ref.h"
#include "absl/status/status.h"
#include "absl/time/time.h"
#include "node/cluster/control/control_facts.h"
#include "node/cluster/control/control_io.h"
#include "node/cluster/control/failover_machine.h"
#include "node/cluster/control/join.h"
#include "node/cluster/control/member_search.h"
#include "node/cluster/control/node_record.h"
#include "node/cluster/control/peer_addresses.h"
#include "slots/ledger/ledger.h"

namespace slotmesh::node {

// The caller performs these orders in field order.
struct [[nodiscard]] MembershipOrders {
  // To reopen the ledger, the caller discards the stored log, calls OnLedgerClosed, and opens
  // record().log.
  enum class Log : uint8_t {
    kKeep,
    kRefetch,  // Reopen the ledger. The log is the same, but this node's copy is obsolete.
    kSwitch,   // Reopen the ledger on another log.
  };
  struct Proposal {
    uint64_t id = 0;  // The caller passes it to OnDecided.
    ledger::Change change;
  };
  bool new_identity = false;  // record().id has changed, so gossip must restart.
  bool save_record = false;   // Make record() durable.
  Log log = Log::kKeep;
  std::vector<Proposal> proposals;
  std::vector<ControlOutput::Decided> decided;  // Outcomes of ResetNode.
  bool waits_for_replica = false;               // Call FailoverMachine::NoteWaitForSet.
};

class MembershipMachine {
 public:
  // Minimum time between two proposals about this node itself.
  static constexpr absl::Duration kOwnEntryRetry = absl::Seconds(1);
  // Mean time between two searches for members that missed a switch of logs.
  static constexpr absl::Duration kSearchInterval = absl::Milliseconds(500);
  static constexpr size_t kNotifiedPerSearchMax = 8;

  // `random` and `last_ask` must outlive the machine. `last_ask` numbers all requests of the node.
  // Appends the peers of `record` to *out.
  MembershipMachine(const ControlOptions& options, NodeRecord record, absl::BitGenRef random,
                    uint64_t& last_ask, ControlOutput* out);
  MembershipMachine(const MembershipMachine&) = delete;
  MembershipMachine& operator=(const MembershipMachine&) = delete;

  // The periodic steps. The caller runs them in this order, each with fresh facts.
  MembershipOrders StepJoin(const ControlFacts& facts, ControlOutput* out);
  // Returns the live members every half node timeout. The caller passes them to the ledger.
  std::optional<ledger::VoterHealth> StepVoters(const ControlFacts& facts);
  // Proposes the next correction of this node's process, addresses, shard or libraries. At most one
  // such proposal is open. Leaves the log if this node is no longer a member.
  MembershipOrders StepOwnEntry(const ControlFacts& facts, const ResumeOffer& resume,
                                ControlOutput* out);
  // Searches for members that have moved or that missed a switch of logs.
  void StepSearch(const ControlFacts& facts, ControlOutput* out);
  absl::Time NextDeadline() const;

  // Events of the ledger.
  MembershipOrders OnMap(const ControlFacts& facts, ControlOutput* out);
  MembershipOrders OnDecided(const ControlFacts& facts, uint64_t id,
                             const ledger::ApplyResult& result, ControlOutput* out);
  // The other members have abandoned the generation of this node's copy of the log.
  MembershipOrders OnGenerationAbandoned(ControlOutput* out);
  // The leader has found that this node's copy of the log is older than what it acknowledged.
  MembershipOrders OnRolledBack(ControlOutput* out);
  // Call before the ledger is reopened. Then report each open proposal as kUnknownOutcome.
  void OnLedgerClosed();

  // Events of other nodes. REQUIRES: a request's method is kAskHello, kAskMeet or kAskJoin.
  MembershipOrders OnRpcRequest(const ControlFacts& facts, const RpcRequest& request,
                                ControlOutput* out);
  MembershipOrders OnAnswered(const ControlFacts& facts, const Answered& answer,
                              ControlOutput* out);
  void OnHeard(const ControlFacts& facts, const slots::NodeId& node);
  void OnLinksWanted(std::vector<slots::NodeId> nodes, ControlOutput* out) {
    peers_.Keep(std::move(nodes), out);
  }
  void OnLink(const LinkChanged& link) { peers_.OnLink(link.peer, link.up); }
  void OnResolved(const Resolved& resolved, ControlOutput* out) {
    search_.OnResolved(resolved, out);
  }

  // Commands of the operator and the engine.
  void ReplaceHints(std::vector<AddressHint> hints) { search_.ReplaceHints(std::move(hints)); }
  void Meet(absl::Time now, const std::string& address, ControlOutput* out);
  MembershipOrders Reset(const ControlFacts& facts, const ResetNode& reset, ControlOutput* out);
  void Announce(const slots::NodeInfo& info);
  // Lets the next StepOwnEntry propose without waiting for kOwnEntryRetry.
  void SkipOwnEntryDelay() { own_entry_after_ = absl::InfinitePast(); }

  const NodeRecord& record() const { return record_; }
  const slots::NodeInfo& info() const { return info_; }
  // A log that this node creates must have a later creation time than this.
  absl::Time created_after() const { return created_after_; }
  // True if this node is alone and has neither slots nor keys.
  bool IsBare(const ControlFacts& facts) const { return node::IsBare(OwnLog(facts)); }
  const std::vector<KnownPeer>& peers() const { return peers_.all(); }
  bool IsPeer(const slots::NodeId& node) const { return peers_.Find(node) != nullptr; }
  bool joining() const { return !join_.idle(); }
  uint64_t meets_sent() const { return meets_sent_; }
  uint64_t meets_received() const { return meets_received_; }

 private:
  // The purposes of proposals.
  struct ForJoin {};  // Join proposed it.
  struct ForJoiner {  // Another log asked to be taken in.
    uint64_t call;
    ledger::CancelledJoin join;
  };
  struct ForCancelledJoiner {  // The ledger refused a joiner. This proposal makes that final.
    uint64_t call;
    ledger::ApplyResult refused;
  };
  struct ForOwnEntry {};
  using Purpose = std::variant<ForJoin, ForJoiner, ForCancelledJoiner, ResetNode, ForOwnEntry>;

  // membership_machine.cc: proposals, the own entry and the voters.
  void Propose(ledger::Change change, Purpose purpose, MembershipOrders* orders);
  std::optional<ledger::Change> OwnInfoUpdate(const ControlFacts& facts,
                                              const slots::NodeInfo& known) const;
  void OnOwnEntryDecided(absl::Time now, const ledger::ApplyResult& result, ControlOutput* out);

  // membership_logs.cc: how this node changes its log.
  Join::Own OwnLog(const ControlFacts& facts) const;
  MembershipOrders RunJoin(const ControlFacts& facts, std::vector<JoinAction> actions,
                           ControlOutput* out);
  void Follow(const FollowAction& follow, MembershipOrders* orders, ControlOutput* out);
  void Leave(const ControlFacts& facts, MembershipOrders* orders, ControlOutput* out);
  void CreateLog(const ControlFacts& facts, bool hard, MembershipOrders* orders,
                 ControlOutput* out);
  void SwitchLog(MembershipOrders* orders);

  // membership_answers.cc: answers to other nodes.
  absl::StatusOr<std::string> AnswerHello(const ControlFacts& facts, const std::string& payload);
  absl::StatusOr<std::string> AnswerMeet(absl::Time now, const std::string& payload);
  MembershipOrders AnswerJoin(const ControlFacts& facts, const RpcRequest& asked,
                              ControlOutput* out);
  MembershipOrders OnJoinerDecided(const ControlFacts& facts, const ForJoiner& joiner,
                                   const ledger::ApplyResult& result, ControlOutput* out);
  std::string EncodeJoinAnswer(const ControlFacts& facts, const ledger::ApplyResult& result,
                               bool for_good) const;
  std::vector<KnownPeer> NamedPeers(const ControlFacts& facts) const;
  bool HasEnded(const slots::LogId& log) const;

  const slots::BootId boot_;
  const absl::Duration node_timeout_;
  const uint32_t protocol_;
  absl::BitGenRef random_;
  uint64_t& last_ask_;

  NodeRecord record_;
  slots::NodeInfo info_;  // What this node announces about itself.
  PeerAddresses peers_;
  MemberSearch search_{peers_, last_ask_, boot_};
  std::map<uint64_t, Purpose> open_;  // Open proposals, by id.
  uint64_t last_proposal_ = 0;

  Join join_;
  uint64_t join_ask_ = 0;       // The request whose answer join_ awaits, or 0.
  uint64_t join_proposal_ = 0;  // The last proposal of join_. Earlier outcomes are ignored.
  absl::Time created_after_ = absl::InfinitePast();
  // Libraries of the log that this node replaced with a younger one. It declares them there again.
  std::vector<ledger::LibraryDeclaration> carried_libraries_;
  uint64_t meets_sent_ = 0;
  uint64_t meets_received_ = 0;

  bool own_entry_open_ = false;
  absl::Time own_entry_after_ = absl::InfinitePast();
  std::string own_entry_refusal_;  // The latest one. The node logs a repeated refusal once.
  bool no_arbiter_noted_ = false;

  absl::Time voters_at_ = absl::InfinitePast();
  std::vector<slots::NodeId> reported_alive_;  // From the last StepVoters; sorted.
  absl::Time search_at_ = absl::InfinitePast();
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_MEMBERSHIP_MACHINE_H_

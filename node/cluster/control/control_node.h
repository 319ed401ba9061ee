// One node's control plane. It owns the ledger and gossip. Four step machines make the decisions:
//   FailoverMachine    which process leads a shard after its primary has died or restarted
//   LeaseMachine       which lease the engine may use, and whether the ledger has a majority
//   MembershipMachine  which log this node belongs to, and what that log records about the node
//   RecoveryMachine    which survivor continues the log after the majority is lost
// ControlNode passes ControlFacts to the machines and performs what they return. Six further parts
// have their own state:
//   FrameRouter          which frames reach the node, and which way its own frames take
//   BusSecret            the secret that the members agree on
//   ReplicatedLibraries  the texts of the function libraries
//   ConfigReplicator     the shared users and settings
//   StoredMap            what the node knows of its cluster across a restart
//   PicturePublisher     what the engine sees, and when
//
// It owns no thread, socket or clock. ControlDriver runs it on the control thread, and the
// simulator runs it in virtual time. control_io.h lists its inputs and outputs. Only Open waits for
// the disk. Step leaves its writes in a DiskQueue, and DurabilityGate holds back what depends on
// them.
//
// Thread-compatible. Invalid bytes from peers are never fatal.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_CONTROL_NODE_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_CONTROL_NODE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "absl/random/bit_gen_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "gossip/bus/frame.h"
#include "gossip/machine.h"
#include "node/cluster/control/agreed_secret.h"
#include "node/cluster/control/bus_secret.h"
#include "node/cluster/control/config_replicator.h"
#include "node/cluster/control/control_facts.h"
#include "node/cluster/control/control_io.h"
#include "node/cluster/control/disk_queue.h"
#include "node/cluster/control/durability_gate.h"
#include "node/cluster/control/failover_machine.h"
#include "node/cluster/control/frame_router.h"
#include "node/cluster/control/generation_guard.h"
#include "node/cluster/control/lease_machine.h"
#include "node/cluster/control/ledger_files.h"
#include "node/cluster/control/membership_machine.h"
#include "node/cluster/control/node_record.h"
#include "node/cluster/control/peer_faults.h"
#include "node/cluster/control/picture_publisher.h"
#include "node/cluster/control/recovery_machine.h"
#include "node/cluster/control/replicated_libraries.h"
#include "node/cluster/control/stored_map.h"
#include "node/cluster/link/control_link.h"
#include "slots/ledger/ledger.h"
#include "slots/ledger/storage.h"

namespace slotmesh::node {

class ControlNode {
 public:
  static constexpr absl::Duration kAskTimeout = absl::Seconds(5);
  static constexpr size_t kOpenAsksMax = 256;

  // What outlives a process; outlives the node.
  struct Files {
    // All files write through it. The driver takes its writes after each step, and reports Written.
    DiskQueue& queue;
    NodeFile& file;
    ledger::Storage& storage;
    ledger::LogDisk& libraries;
    ConfigReplicator::Location config;
    // Null: the members do not agree on a secret by themselves (it is configured).
    SecretFile* secret = nullptr;
    std::function<std::string()> make_secret = nullptr;  // Random text that nobody can guess.
    // The last ControlOutput::store that an earlier process wrote. Null if there is none.
    std::shared_ptr<const ledger::View> stored_view = nullptr;
  };
  // Goes on with what the files hold, or begins a node and a log of its own. Errors are those of
  // the files: they name what is damaged and what to do.
  static absl::StatusOr<std::unique_ptr<ControlNode>> Open(const ControlOptions& options,
                                                           const Files& files, absl::Time now,
                                                           absl::BitGenRef random,
                                                           ControlOutput* out);
  ControlNode(const ControlNode&) = delete;
  ControlNode& operator=(const ControlNode&) = delete;

  // After an error the node must stop. REQUIRES: *out is empty, and `now` does not go back.
  absl::Status Step(absl::Time now, const ControlInput& input, ControlOutput* out);
  // The latest time for the next step.
  absl::Time NextDeadline() const;

  const slots::NodeId& self() const { return membership_.record().id; }
  const ledger::Ledger& ledger() const { return *ledger_; }
  const gossip::Machine& gossip() const { return *gossip_; }
  const slots::SlotMap& map() const { return *ledger_->map(); }
  // True while the node keeps the state of ledger() to itself; see DurabilityGate.
  bool founding() const { return gate_.founding(); }
  bool data_missing() const { return failover_.data_missing(); }
  bool has_majority() const { return lease_.has_majority(); }
  // Elections that this process has started, in all logs that it has belonged to.
  uint64_t ledger_elections() const { return earlier_elections_ + ledger_->elections_started(); }
  uint64_t bad_frames() const { return router_.bad_frames() + bad_payloads_; }
  void CheckInvariants() const { ledger_->CheckInvariants(); }

 private:
  // The origin of a proposal, which receives its outcome.
  struct ForCaller {
    uint64_t ticket;
  };
  struct ForFailover {
    slots::ShardId shard;
  };
  struct ForMembership {
    uint64_t id;
  };
  using Waiting = std::variant<ForCaller, ForFailover, ForMembership>;

  // Reads from the node's current gossip machine, which a hard reset replaces.
  class GossipReports final : public PeerReports {
   public:
    explicit GossipReports(const ControlNode& node) : node_(node) {}
    size_t size() const override { return view().size(); }
    gossip::MemberView At(uint32_t index) const override { return view()[index]; }
    std::optional<gossip::MemberView> Find(const slots::NodeId& id) const override {
      return view().Find(id);
    }
    absl::Time LastHeard(const slots::NodeId& id) const override { return view().LastHeard(id); }
    bool isolated() const override { return view().isolated(); }

   private:
    gossip::View view() const { return node_.gossip().view(); }
    const ControlNode& node_;
  };

  ControlNode(const ControlOptions& options, const Files& files, NodeRecord record, absl::Time now,
              absl::BitGenRef random, ControlOutput* out);
  absl::Status Begin(bool ledger_was_empty, ControlOutput* out);
  // Valid until the ledger or gossip is stepped.
  ControlFacts Facts() const;
  BusSecret::Own SecretOwn() const;
  ConfigReplicator::Own ConfigOwn() const { return {Facts(), NewestCommitted(), options_.boot}; }
  FrameRouter::Own RouterOwn() const { return {now_, self(), ledger_->log()}; }

  // control_node.cc: inputs.
  absl::Status On(const TimePassed&, ControlOutput*) { return absl::OkStatus(); }
  absl::Status On(const RpcRequest& input, ControlOutput* out);
  absl::Status On(const Answered& input, ControlOutput* out);
  absl::Status On(const ProposeChange& input, ControlOutput* out);
  absl::Status On(const ChangeLibraries& input, ControlOutput* out);
  absl::Status On(const ChangeConfig& input, ControlOutput* out);
  absl::Status On(const CloseBus& input, ControlOutput* out);
  absl::Status On(const MeetNode& input, ControlOutput* out);
  absl::Status On(const ResetNode& input, ControlOutput* out);
  absl::Status On(const LocalState& input, ControlOutput* out);
  absl::Status On(const DataAccepted& input, ControlOutput* out);
  absl::Status On(const LeaseGivenUp& input, ControlOutput* out);
  absl::Status On(const AnnounceSelf& input, ControlOutput* out);
  absl::Status On(const EngineSilent& input, ControlOutput* out);
  absl::Status On(const SetHints& input, ControlOutput* out);
  absl::Status On(const Resolved& input, ControlOutput* out);
  absl::Status On(const Written& input, ControlOutput* out);
  absl::Status StepOne(const ControlInput& input, ControlOutput* out);
  absl::Status StepAll(const ControlInput& input, ControlOutput* out);
  absl::Status StepMembership(ControlOutput* out);
  absl::Status StepFailover(ControlOutput* out);
  absl::Status StepLibraries(ControlOutput* out);
  absl::Status StepConfig(ControlOutput* out);
  void StepSecret(ControlOutput* out);
  void StepLease(ControlOutput* out);

  // control_frames.cc: frames to and from other members.
  absl::Status On(const FrameCame& input, ControlOutput* out);
  absl::Status On(const LinkChanged& input, ControlOutput* out);
  absl::Status On(const PeerRefused& input, ControlOutput* out);
  absl::Status Receive(const bus::Sender& sender, const bus::Frame& frame, ControlOutput* out);
  void SendFrame(const slots::NodeId& to, bus::FrameKind kind, std::string payload,
                 ControlOutput* out);
  void UpdateGossipLink(const slots::NodeId& node, ControlOutput* out);
  void StepRoutes(ControlOutput* out);
  // True while this node neither sends to other nodes nor receives from them.
  bool IsSilent() const;
  bool IsRegistered() const;  // The ledger knows this process as the member's current one.

  // control_ledger.cc: the ledger, and the orders that change it.
  absl::Status OpenLog(ControlOutput* out);
  absl::Status Reopen(absl::StatusOr<ledger::ServerRecord> stored, ControlOutput* out);
  absl::Status StepLedger(const ledger::LedgerInput& input, ControlOutput* out);
  absl::Status Propose(const ledger::Change& change, Waiting waiting, ControlOutput* out);
  absl::Status Perform(ledger::LedgerOutput* done, ControlOutput* out);
  absl::Status Perform(const MembershipOrders& orders, ControlOutput* out);
  absl::Status Settle(const Waiting& waiting, const ledger::ApplyResult& result,
                      ControlOutput* out);
  absl::Status TakeMap(ControlOutput* out);

  // control_restart.cc: the stored map and the recovery of a quorum.
  void RestoreStoredMap(bool ledger_was_empty, ControlOutput* out);
  absl::Status StepStoredMap(ControlOutput* out);
  void UpdateLinks(ControlOutput* out);
  // The ledger's view, or the stored one while a restarted ledger is still behind it.
  const ledger::View& NewestCommitted() const;
  void StepGuard();
  bool LedgerWorks() const;
  RecoveryMachine::Own RecoveryOwn() const;
  absl::Status On(const RecoverQuorum& input, ControlOutput* out);
  absl::Status StepRecovery(ControlOutput* out);

  // control_publish.cc: gossip and the picture.
  void OpenGossip();
  void StepGossip(const gossip::Input& input, ControlOutput* out);
  void UpdateOwnBeat(ControlOutput* out);
  // Publishes a picture at once, if anything in it has changed.
  void Publish(ControlOutput* out);

  const ControlOptions options_;  // membership_.info() supersedes options_.info.
  const Files files_;
  LedgerFiles ledger_files_{files_.queue, files_.storage, files_.file};
  DurabilityGate gate_{files_.queue};
  absl::BitGenRef random_;
  absl::Time now_;
  LocalState local_;
  bool engine_silent_ = false;
  uint64_t last_ask_ = 0;

  FailoverMachine failover_;
  LeaseMachine lease_;
  MembershipMachine membership_;
  RecoveryMachine recovery_;
  StoredMap stored_map_;
  GenerationGuard guard_;
  PeerFaults faults_;
  FrameRouter router_;
  PicturePublisher publisher_;
  BusSecret secret_{last_ask_};
  std::unique_ptr<ReplicatedLibraries> libraries_;
  ConfigReplicator config_{random_, last_ask_};

  std::unique_ptr<ledger::Ledger> ledger_;
  std::map<uint64_t, Waiting> waiting_;  // By the ledger's ticket.
  uint64_t earlier_elections_ = 0;       // Elections of the ledgers that this process has closed.

  std::unique_ptr<gossip::Machine> gossip_;
  const GossipReports reports_{*this};
  std::vector<ledger::LedgerInput> news_;    // What gossip has heard for the ledger in this step.
  std::vector<slots::NodeId> gossip_links_;  // The members to which gossip wants streams.
  uint64_t bad_payloads_ = 0;  // Delivered frames of an unknown kind, or with malformed gossip.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_CONTROL_NODE_H_

// Decides which process leads a shard after its primary has died or restarted.
//
// Every node runs this machine. On the ledger's leader it proposes to promote replicas. On a
// restarted primary it decides whether the new process may keep the shard.
//
// Inputs: ControlFacts, each new map, the outcomes of its proposals, and DataAccepted.
// Outputs: PrimaryChanged entries to propose, a ResumeOffer for MembershipMachine, and log lines.
//
// Rules (docs/internals/safety.md), with T the node timeout:
//   1   An offset or a place in the in-sync set counts only for the member's current process.
//   3   Each entry names the epoch and the in-sync version on which it was decided.
//   14  A restarted primary leaves its shard to a replica that may have more data. A process that
//       lacks its data never resumes. A replica without a copy is never promoted.
//   17  The live replica with the highest offset is promoted.
// promotion.h has rules 13 and 36: who may be promoted, and with which in-sync set.
// The ledger enforces rules 5 and 6: it delays a promotion until the old lease has ended.
//
// Thread-compatible. No I/O, no clock and no randomness.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_FAILOVER_MACHINE_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_FAILOVER_MACHINE_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "absl/time/time.h"
#include "node/cluster/control/control_facts.h"
#include "node/cluster/control/control_io.h"
#include "slots/ledger/entry.h"
#include "slots/ledger/state.h"

namespace slotmesh::node {

// What a restarted primary does about its shard. Both fields are unset on every other node, and
// while the primary lacks its data or compares its files with those of restarted replicas.
struct ResumeOffer {
  bool waits = false;                          // A replica may still take over.
  std::optional<ledger::PrimaryBooted> entry;  // The entry with which this process keeps the shard.
};

class FailoverMachine {
 public:
  // Bound on open promotions. It leaves room for this node's other proposals (ledger::kWindowSize).
  static constexpr size_t kFailoversMax = 12;

  // `started` is the time at which this process started.
  FailoverMachine(const ControlOptions& options, absl::Time started);

  // Call with each new map, before any other call sees that map in its facts.
  void OnMap(std::shared_ptr<const slots::SlotMap> map);
  // Examines the shards every T/10 and returns the promotions to propose. The caller reports the
  // outcome of each one to OnDecided.
  [[nodiscard]] std::vector<ledger::PrimaryChanged> Step(const ControlFacts& facts,
                                                         ControlOutput* out);
  void OnDecided(const slots::ShardId& shard, const ledger::ApplyResult& result,
                 ControlOutput* out);
  // A member's state has changed, so the next Step examines the shards.
  void OnMemberChanged() { next_check_ = absl::InfinitePast(); }
  // Only the ledger's leader needs a step at a given time. Other nodes use the steps of gossip.
  absl::Time NextDeadline() const { return leads_ ? next_check_ : absl::InfiniteFuture(); }

  // This node's replication offset. 0 if the engine counted it for another primary.
  static uint64_t OwnOffset(const ControlFacts& facts);
  // The offset that a member reports. Absent if the report is from an earlier process, or predates
  // the map that made the member a replica.
  std::optional<uint64_t> OffsetOf(const ControlFacts& facts,
                                   const gossip::MemberView& member) const;
  // The same two for LocalState::held_keys.
  static std::optional<uint64_t> OwnHeldKeys(const ControlFacts& facts);
  std::optional<uint64_t> HeldKeysOf(const ControlFacts& facts,
                                     const gossip::MemberView& member) const;

  // The rest concerns a restart of this node.
  void AcceptData() { data_accepted_ = true; }
  // True if an earlier process of this node served slots and this process has not accepted its
  // data.
  bool LacksData(const ControlFacts& facts) const;
  // Updates data_missing() from LacksData. Returns true if the value has changed. Logs advice once
  // if the files are missing too.
  bool UpdateDataMissing(const ControlFacts& facts, ControlOutput* out);
  bool data_missing() const { return data_missing_; }
  ResumeOffer OfferToResume(const ControlFacts& facts) const;
  // Call while only ResumeOffer::waits keeps this node from resuming. Logs advice once, after 3 T.
  void NoteWaitForSet(absl::Time now, ControlOutput* out);

 private:
  bool HasLostItsPrimary(const ControlFacts& facts, const slots::ShardInfo& shard) const;
  std::optional<ledger::NodeBoot> BestReplica(const ControlFacts& facts,
                                              const slots::ShardInfo& shard) const;
  bool NoReplicaHasMore(const ControlFacts& facts, const slots::ShardInfo& shard) const;
  bool TrustsOwnFiles(const ControlFacts& facts, const slots::ShardInfo& shard) const;
  bool MayResume(const ControlFacts& facts, const slots::ShardInfo& shard) const;
  bool AwaitsFilesOfReplica(const ControlFacts& facts, const slots::ShardInfo& shard) const;
  std::optional<ledger::NodeBoot> ReplicaWithNewerFiles(const ControlFacts& facts,
                                                        const slots::ShardInfo& shard) const;
  // The shard of a restarted primary that has its data and has not resumed. Null on other nodes.
  const slots::ShardInfo* ShardToResume(const ControlFacts& facts) const;
  std::optional<ledger::PrimaryChanged> YieldToNewerFiles(const ControlFacts& facts,
                                                          ControlOutput* out);
  void NoteElection(const ControlFacts& facts, ControlOutput* out);

  const slots::BootId boot_;
  const absl::Duration node_timeout_;
  const bool keeps_every_write_;
  const absl::Time started_;

  std::shared_ptr<const slots::SlotMap> map_;  // From the last OnMap.
  // For each replica, the sequence of the map that made it a replica of its shard.
  std::map<slots::NodeId, uint64_t> replica_since_;
  std::set<slots::ShardId> proposed_;  // Shards with an open promotion.
  absl::Time next_check_ = absl::InfinitePast();
  bool leads_ = false;
  slots::NodeId lost_primary_;  // This node's primary while it is lost, otherwise zero.
  bool data_accepted_ = false;
  absl::Time files_awaited_until_ = absl::InfiniteFuture();  // See AwaitsFilesOfReplica.
  bool data_missing_ = false;
  bool loss_noted_ = false;
  bool wait_noted_ = false;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_FAILOVER_MACHINE_H_

// Runs this node's slot moves. It keeps a SlotExport for each plan of the ledger that takes slots
// away from this process, and a SlotImport for each plan that brings slots. It passes them frames,
// writes and time slices. StagedRecovery resolves the moves of an earlier primary.
//
// Only a picture of the ledger begins or ends a move. Before ClusterState installs a picture with a
// commit (PictureFollower), the source removes its keys and the target adopts the staged ones.
// Afterwards the source lifts its fence, so the waiting clients get MOVED (SAFETY 22).
//
// Engine thread only; everything happens between commands, in slices of usually kMoveSliceMicros,
// except for handing entries out before they change and taking effects from the journal. Borrows
// all its parts. Registers itself as follower of `state` and takes the link's bulk handlers.
#ifndef SLOTMESH_NODE_CLUSTER_MIGRATION_MIGRATION_MANAGER_H_
#define SLOTMESH_NODE_CLUSTER_MIGRATION_MIGRATION_MANAGER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "node/cluster/migration/entry_parts.h"
#include "node/cluster/migration/migration_history.h"
#include "node/cluster/migration/move_driver.h"
#include "node/cluster/migration/move_reporter.h"
#include "node/cluster/migration/peer_outbox.h"
#include "node/cluster/migration/slot_export.h"
#include "node/cluster/migration/slot_handover.h"
#include "node/cluster/migration/slot_import.h"
#include "node/cluster/migration/staged_moves.h"
#include "node/cluster/migration/staged_recovery.h"
#include "node/cluster/serving/cluster_state.h"
#include "node/dispatch/dispatcher.h"
#include "node/engine/server_observer.h"
#include "node/engine/slice_budget.h"
#include "node/journal/journal.h"
#include "node/keyspace/observer.h"
#include "node/snapshot/snapshots.h"
#include "slots/base/log.h"
#include "slots/base/posted_tasks.h"

namespace slotmesh::node {

inline constexpr int64_t kMoveSliceMicros = 500;
// Moves to this node at a time; more are refused.
inline constexpr size_t kImportsMax = 64;
// A request that waits for a fence longer is answered TRYAGAIN.
inline constexpr int64_t kFencePatienceMs = 5000;

class MigrationManager : private JournalSink, private PictureFollower, private MoveDriver {
 public:
  using Exports = std::map<slots::PlanId, std::unique_ptr<SlotExport>>;
  using Imports = std::map<slots::PlanId, std::unique_ptr<SlotImport>>;

  struct Parts {
    Engine& engine;
    Dispatcher& dispatcher;
    ClusterState& state;
    Snapshots& snapshots;
    MigrationHistory& history;
    StagedMoves& staged;
    Log& log;
    Reclaimer* reclaimer = nullptr;  // Frees what moved away; null: on the spot.
    // Runs a task on the engine thread soon, behind what waits there, not within the call. Called
    // from any thread.
    TaskPoster post;
    // Whatever the journal said up to `offset` (Journal::data_offset) is in the node's files, as
    // their directives promise, and every replica in sync has it; if not, it is asked for. Null:
    // always.
    std::function<bool(uint64_t offset)> is_durable = nullptr;
    PartSizes part_sizes = {};
    uint64_t durability_lag_max = kDurabilityLagMax;
  };

  explicit MigrationManager(Parts parts);
  ~MigrationManager() override;

  // To be called every 10 ms or so while active().
  void Tick();
  bool active() const { return moving() || handover_.active() || !parts_.staged.empty(); }
  bool imports_running() const { return !imports_.empty(); }
  const Exports& exports() const { return exports_; }
  const Imports& imports() const { return imports_; }
  // The keys of a hash slot that have arrived and await the commit, on a target or its replica.
  uint64_t CountStagedKeys(int database, slots::Slot slot) const;
  // Call it when the node has loaded its files, and when more of the journal has become durable.
  void Poll();

  // Shares the bulk channel.
  SlotHandover& handover() { return handover_; }

  void CheckInvariants() const;

 private:
  // JournalSink.
  bool wants_resp() const override { return false; }
  void OnUnit(const JournalUnit& unit) override;
  // PictureFollower.
  void BeforePicture(const ClusterPicture& next) override;
  void AfterPicture() override;
  // MoveDriver.
  bool Send(const slots::NodeId& peer, std::string frame) override;
  void Propose(const slots::PlanId& plan, ledger::Change change) override;
  void Schedule() override;
  std::function<void()> MakeWaker() override;

  bool moving() const { return !exports_.empty() || !imports_.empty(); }
  int64_t WallMillis() const { return parts_.engine.clock.WallMicros() / 1000; }
  ControlLink& link() { return parts_.state.link(); }
  StagedRecovery::RunningImports ListImports() const;

  void EndExports(const ClusterPicture& next);
  void EndImports(const ClusterPicture& next);
  void BeginMoves(const ClusterPicture& next);
  void BeginExport(const ledger::MovePlan& plan, const slots::NodeId& target,
                   const slots::MapVersion& known_at);
  void BeginImport(const ledger::MovePlan& plan, const slots::NodeId& source,
                   const slots::MapVersion& known_at);
  // Why this node takes part in no move (or no further one); empty if it does.
  std::string ReasonToRefuse() const;
  void AbortMovesWithDeadPeers();
  void FollowJournal();

  void OnBulkFrame(const slots::NodeId& from, slots::BootId boot, std::string_view payload);
  void OnPeerLost(const slots::NodeId& peer);
  void OnPeerWritable(const slots::NodeId& peer);
  void OnAnswer(const slots::PlanId& plan, const absl::Status& status);

  // Aborts the moves, in both directions, that include one of `slots`.
  void AbortMoves(const slots::SlotSet& slots, std::string_view reason);

  void RunSlice();
  void ResumeWriters();
  // Refuses or repeats each request that has waited at a fence for kFencePatienceMs.
  void EndLongWaits();
  void UpdateHistory();

  Parts parts_;
  PeerOutbox outbox_;
  SlotHandover handover_;
  MoveReporter reporter_;
  StagedRecovery recovery_;
  Exports exports_;
  Imports imports_;
  // Decided by the picture that is being taken up; their fences fall once it is.
  std::vector<std::unique_ptr<SlotExport>> ended_exports_;
  slots::SlotSet settled_;  // Of imports that the picture being taken up has ended.
  std::shared_ptr<const ledger::View> decided_;
  bool data_missing_ = false;
  bool subscribed_ = false;
  bool scheduled_ = false;
  SliceBudget budget_{/*wait_per_work=*/4};  // All moves share it.
  Lifetime lifetime_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_MIGRATION_MIGRATION_MANAGER_H_

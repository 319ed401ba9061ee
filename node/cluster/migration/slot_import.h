// The target's end of one running slot move. It drives a MigrationTarget, and owns the staging area
// that hides the received keys until the ledger commits the move.
//
// The import journals what it stages. It reports to the source that it is complete only after the
// node's files and in-sync replicas have everything (SAFETY 20). staged_phase.h lists the phases.
//
// Engine thread only. Borrows everything in its Environment. OnEmptyFlush and Abort may run within
// a command. All other methods run between commands.
#ifndef SLOTMESH_NODE_CLUSTER_MIGRATION_SLOT_IMPORT_H_
#define SLOTMESH_NODE_CLUSTER_MIGRATION_SLOT_IMPORT_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/time/time.h"
#include "node/cluster/migration/entry_parts.h"
#include "node/cluster/migration/frames.h"
#include "node/cluster/migration/migration_history.h"
#include "node/cluster/migration/move_driver.h"
#include "node/cluster/migration/move_outcome.h"
#include "node/cluster/migration/move_reporter.h"
#include "node/cluster/migration/slot_journal.h"
#include "node/cluster/migration/staged_moves.h"
#include "node/cluster/migration/staged_phase.h"
#include "node/cluster/migration/staging.h"
#include "node/cluster/migration/target.h"
#include "node/cluster/serving/cluster_state.h"
#include "node/engine/engine.h"
#include "node/snapshot/buffer_account.h"
#include "slots/base/log.h"

namespace slotmesh::node {

// Staging pauses when about twice this many journaled bytes are not durable yet, so that the stream
// does not outrun the files and the replicas.
inline constexpr uint64_t kDurabilityLagMax = 8 << 20;

class SlotImport {
 public:
  struct Environment {
    Engine& engine;
    ClusterState& state;
    MigrationHistory& history;
    StagedMoves& staged;  // Takes the keys if this process is replaced before the commit.
    Log& log;
    MoveDriver& driver;
    Reclaimer* reclaimer = nullptr;  // Frees discarded keys. If it is null, they are freed at once.
    // True if the node's files and in-sync replicas have the journal up to `offset`
    // (Journal::data_offset). Otherwise the call requests that. Null counts as always true.
    std::function<bool(uint64_t offset)> is_durable = nullptr;
    PartSizes part_sizes = {};
    uint64_t durability_lag_max = kDurabilityLagMax;
    BufferAccount buffers = {};  // Exempts the stream from maxmemory.
  };

  // `known_at` is the version of a map in which the plan is running. REQUIRES: the history has a
  // running record of the plan.
  SlotImport(Environment environment, const ledger::MovePlan& plan, const slots::NodeId& source,
             const slots::MapVersion& known_at);

  const ledger::MovePlan& plan() const { return machine_.plan(); }
  const slots::NodeId& source() const { return source_; }
  MigrationTarget::Phase phase() const { return machine_.phase(); }
  // kNone, kJournaled or kRejournaling.
  StagedPhase staged_phase() const { return staged_.phase(); }
  // Null before the first data frame and after a failure.
  const Staging* staging() const { return staging_.get(); }
  uint64_t staged_keys() const { return staging_ == nullptr ? 0 : staging_->entries(); }
  // True once requests for the slots wait here for the outcome. The owner resumes them after it has
  // installed the picture with the outcome (ClusterState::SettleSlots).
  bool holds_requests() const { return holds_requests_; }

  // Ignores the frame unless it is from the process that the plan names.
  void OnFrame(const slots::NodeId& from, slots::BootId boot, const MigrationFrame& frame);
  // Frames to or from the source may have been lost.
  void OnLinkLost();
  // A proposal was answered, and has not ended the move.
  void OnAnswer() { machine_.OnAnswer(Now()); }
  // A client has flushed `database`, which had no keys on this node. The import aborts as soon as
  // it has staged a key of that database, because that key would escape the flush (SAFETY 21).
  void OnEmptyFlush(int database);
  // Proposes to abort the move. The ledger may still commit a complete import.
  void Abort(std::string_view reason);

  // Repeats proposals.
  void Tick();
  // Stages and journals received records. Returns true if the import needs another step at once.
  // The owner also calls it when more of the journal has become durable.
  bool Step(absl::FunctionRef<bool()> out_of_time);
  // `now_ms` is Unix time.
  void UpdateHistory(int64_t now_ms);

  // Call before a picture with `outcome` is installed. After a commit it makes the staged keys
  // live. The last call.
  void OnDecided(const MoveOutcome& outcome, const slots::SlotMap& next_map);

  void CheckInvariants() const { machine_.CheckInvariants(); }

 private:
  absl::Time Now() const { return absl::FromUnixNanos(env_.engine.clock.MonotonicNanos()); }
  void Perform(MigrationTarget::Output& out);
  void AbortIfFlushed();
  // Logs the first forwarded write that has failed, or aborts, as propagation-error-behavior says.
  void ReportFailedWrite();
  // Evicts as a client's write would. Aborts and returns true if the node is still over maxmemory.
  bool AbortIfFull();
  uint64_t ExemptBytes() const;

  // True if every reader of the journal, the newest copy included, gets all that is staged so far.
  bool IsJournaled() const;
  // True if staging must pause until the files and the in-sync replicas catch up.
  bool IsAheadOfCopies();
  void JournalPieces(const std::vector<std::string>& pieces);
  // Journals the whole staging area in slices, and restarts if another copy begins. True when done.
  bool Rejournal(absl::FunctionRef<bool()> out_of_time);
  // Rejournals while the source still serves the slots. Returns true if it needs another slice.
  bool StepPaused(absl::FunctionRef<bool()> out_of_time);
  bool StepStoring(absl::FunctionRef<bool()> out_of_time);
  // `journaled` is true if every reader of the journal has staged the keys too.
  void Adopt(bool journaled);

  const Environment env_;
  MoveReporter reporter_;
  BufferCharge memory_;
  MigrationTarget machine_;
  const slots::NodeId source_;
  const StagedPlan arriving_;  // The arguments of BEGIN.
  StagedState staged_;
  uint64_t copies_ = 0;  // Journal::copies() at the last BEGIN. Later copies lack the BEGIN.
  std::unique_ptr<Staging> staging_;   // Null before the first data frame and after a failure.
  std::unique_ptr<StagingWalk> walk_;  // Not null in kRejournaling.
  bool skipped_pieces_ = false;        // Pieces were staged while the journal had no reader.
  bool holds_requests_ = false;
  bool reported_failure_ = false;
  int64_t last_frame_ms_ = 0;  // Unix time.
  // Journal::data_offset() after the final record. Files and in-sync replicas must reach it.
  std::optional<uint64_t> final_offset_;
  // A recent Journal::data_offset(). Staging pauses if files or replicas lag behind it.
  uint64_t checkpoint_offset_ = 0;
  // Ordinary databases that were empty here when a client flushed them during this move.
  std::set<int> flushed_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_MIGRATION_SLOT_IMPORT_H_

// Decides what one node records of a continuous backup. Start here to follow the recording.
//
// The problem: a restore must find a shard's data at any moment, although primaries fail over,
// clocks jump, the repository loses objects, and somebody may start a copy of the cluster that
// records to the same repository. The nodes have no lock on the repository. So each primary uploads
// its replication stream, and then checks what a restore would make of it.
//
// The terms (docs/internals/backups.md has examples):
//
//   mark     A command in the replication stream that gives the time of the writes before it.
//   spool    The part of the stream that a node keeps on its disk until the repository has it.
//   segment  A part of the stream in the repository. It ends with a mark.
//   log      All segments of a shard.
//   base     A snapshot of the shard, on which a restore replays the later segments. It is stored
//            in *pieces*, which its manifest counts.
//   state    A ShardState: the shard's slots, and how its run began. Some marks carry one.
//   moment   A wall-clock time to which a restore may be asked to go.
//   run      The segments that one primary has recorded without a break. Runs are ordered by RunId.
//            If two runs have recorded a moment, a restore takes the greater one. To *outrank* a
//            run is to begin a greater one.
//   fork     The start of a run that continues the stream of another run, and so needs no base.
//   lineage  A run with all the earlier runs that it continues. It is as old as its first run.
//   claim    An object by which a primary signs a run. No restore uses a run with two claims.
//   audit    A check that a restore would reach the latest upload.
//
// The route of an audit:
//
//   1. LogUploader stores segments, which a tick reports to ApplyResults().
//   2. PlanAudits() outputs a request, when AuditTracker finds one due.
//   3. Housekeeper runs it with backup::Auditor, which usually only confirms its last result. A
//      full audit asks the same backup::ShardLog as a restore. LogScanner also runs full audits in
//      the background, to find older losses.
//   4. A later tick has the result. AuditTracker::OnAudit() turns it into a verdict.
//   5. ApplyAudit() advances the last restorable moment, demands a base, or stops the recording.
//      RecordAsPrimary() begins a greater run if the verdict says so.
//
// This class is a pure step machine, which Recorder and the simulation drive. A step puts at most
// one mark. The node spools its stream in the modes kReplica and kPrimary.
//
//   mode                      event                                    next mode
//   kIdle                     a tick as primary                        kPrimary, with a base
//   kIdle                     a mark of the primary                    kReplica
//   kReplica                  a tick as primary                        kPrimary, in a fork
//   kPrimary                  the clock jumps, or it must outrank      kPrimary, in a fork
//   kPrimary                  an audit shows that the node is a copy   kStoppedAsCopy
//   kStoppedAsCopy            an operator demands a base               kIdle
//   kPrimary, kStoppedAsCopy  a mark of another primary                kReplica
//   kReplica, kPrimary        OnBreak(), or the node changes shards    kIdle
//   kReplica, kPrimary        the spool is full or slow                kSuspended
//   kSuspended                the spool is empty                       kIdle
//   any                       Close()                                  kClosed
#ifndef SLOTMESH_NODE_BACKUP_RECORDING_MACHINE_H_
#define SLOTMESH_NODE_BACKUP_RECORDING_MACHINE_H_

#include <cstdint>
#include <optional>
#include <string>

#include "admin/repository/marks.h"
#include "node/backup/audit_tracker.h"
#include "node/backup/base_schedule.h"
#include "node/backup/recording_steps.h"

namespace slotmesh::node {

class RecordingMachine {
 public:
  // A primary without writes marks this often, so that its last restorable moment advances.
  static constexpr int64_t kIdleMarkMillis = 1000;
  // A segment ends at the next mark beyond this size.
  static constexpr uint64_t kSegmentBytes = 8 << 20;
  // A larger jump of the wall clock begins a new run. The marks wait out a smaller step back.
  static constexpr int64_t kClockStepMillisMax = 1000;
  static constexpr int64_t kWarningMillis = 600'000;  // A repaired fault stays visible this long.

  enum class Mode : uint8_t { kIdle, kReplica, kPrimary, kSuspended, kStoppedAsCopy, kClosed };
  using Output = RecordingOutput;

  // The end of the recording of the node's previous process.
  struct PreviousProcess {
    std::optional<backup::Segment> last;  // It ends with the last mark that was spooled.
    bool intact = false;                  // The node spooled until the process ended.
  };

  RecordingMachine(const StreamPoint& now, const PreviousProcess& previous);

  // Call from a timer, and after a change of the node's role or of the map.
  Output OnTick(const RecordingTick& tick);
  // Puts a mark behind the writes so far. REQUIRES: the stream takes a mark now.
  Output MarkWrites(const StreamPoint& now);
  void OnMarkAppended(uint64_t end) { mark_end_ = end; }
  // A replica has applied the stream up to the end of `mark`.
  Output OnPrimaryMark(const StreamPoint& now, backup::Mark mark);
  // The node's data is about to be something other than the result of the stream so far.
  Output OnBreak();
  // Sets the position, the time and the state of *base. REQUIRES: state() is not null.
  Output OnSnapshotBegun(const StreamPoint& now, backup::Base* base);
  // An operator's requests. They take effect with the next tick.
  void DemandBase();
  void DemandAudit();
  void ConfirmRetention() { retention_confirmed_ = true; }
  Output Close(const StreamPoint& now, bool with_last_mark);

  Mode mode() const { return mode_; }
  bool records_as_primary() const { return mode_ == Mode::kPrimary; }
  uint64_t mark_end() const { return mark_end_; }
  bool base_pending() const { return bases_.pending(); }
  // The last state that a mark has carried since the spooling began. May be null.
  const backup::ShardState* state() const { return state_.has_value() ? &*state_ : nullptr; }
  // True if this node is to create a missing repository.
  bool creates_repository() const { return creates_repository_; }
  // True if this node is to store the cluster's users and settings.
  bool stores_cluster_record() const;
  BackupStatus Status(const StreamPoint& now, bool connected) const;

 private:
  using Verdict = AuditTracker::Verdict;

  void RecordAsPrimary(const RecordingTick& tick, backup::ShardState state, Output* out);
  // The jump of the wall clock since the last mark, or 0.
  int64_t ClockStep(const StreamPoint& now) const;
  backup::RunId NextRun(const StreamPoint& now, const backup::ShardState& state) const;
  void BeginRun(const StreamPoint& now, backup::ShardState state, Output* out);
  // Chooses the mark's time, and begins a new run if the clock has jumped.
  void PutMark(const StreamPoint& now, bool announces_state, Output* out);
  // Outputs `mark_` as it is.
  void EmitMark(const StreamPoint& now, bool announces_state, Output* out);

  bool spools() const { return mode_ == Mode::kReplica || mode_ == Mode::kPrimary; }
  void StartSpooling(const StreamPoint& now, Output* out);
  void StopSpooling(Mode next, Output* out);
  int64_t SegmentPeriod() const;
  bool IsSegmentDue(const StreamPoint& now) const;
  void EndSegment(const StreamPoint& now, Output* out);
  void SuspendOrResume(const RecordingTick& tick, Output* out);

  void ApplyResults(const RecordingTick& tick, Output* out);
  void ApplyAudit(const RecordingTick& tick, const backup::Audit& audit, Output* out);
  void ApplyBackgroundAudit(const RecordingTick& tick, const backup::Audit& audit, Output* out);
  void PlanWork(const RecordingTick& tick, const backup::ShardState& state, Output* out);
  void PlanAudits(int64_t monotonic_ms, const backup::ShardState& state, Output* out);
  void PlanPruning(int64_t monotonic_ms, const backup::ShardState& state, Output* out);
  // Shows `text` in the status for kWarningMillis, and logs it unless it is shown already.
  void Warn(const StreamPoint& now, const std::string& text, Output* out);
  // The fault that only an operator can mend. Empty if there is none.
  std::string OwnError() const;
  void UpdateHealth(const RecordingTick& tick, Output* out);

  Mode mode_ = Mode::kIdle;
  RecordingSettings settings_;
  bool creates_repository_ = false;
  PreviousProcess previous_;  // Empty once this process has spooled.

  backup::Mark mark_;      // The shard's last one, without its state.
  uint64_t mark_end_ = 0;  // Its end in the stream.
  std::optional<backup::ShardState> state_;
  StreamPoint marked_;  // When this node last put a mark.
  StreamPoint segment_start_;
  bool upload_at_next_mark_ = false;

  BaseSchedule bases_;
  AuditTracker audits_;
  bool retention_confirmed_ = false;  // See Retention.

  // These times are monotonic.
  int64_t began_ms_;
  int64_t disk_kept_up_ms_ = 0;
  int64_t suspended_ms_ = 0;
  int64_t error_free_ms_;
  int64_t warned_ms_ = 0;
  std::optional<int64_t> pruned_ms_;
  std::string suspension_;  // The cause of kSuspended.
  std::string lasting_error_;
  std::string warning_;
  uint64_t gaps_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_BACKUP_RECORDING_MACHINE_H_

// Decides what one node records of a continuous backup (docs/internals/backups.md).
//
// A pure step machine, which Recorder and the simulation drive. A step puts at most one mark.
//
//   mode        event                                 next mode
//   kIdle       a tick as primary                     kLeading, with a new chain and a base
//   kIdle       a mark of the primary                 kFollowing, with a new chain
//   kFollowing  a tick as primary                     kLeading, in a run that forks
//   kLeading    the clock jumps, or a rival loses     kLeading, in a run that forks
//   kLeading    a rival wins                          kYielded
//   kYielded    a base is demanded                    kIdle
//   kLeading, kYielded     a mark of another primary  kFollowing, with a new chain
//   kFollowing, kLeading   a break, or another shard  kIdle
//   kFollowing, kLeading   the spool is full or slow  kSuspended
//   kSuspended  the spool is empty                    kIdle
//   any         Close()                               kClosed
#ifndef SLOTMESH_NODE_BACKUP_RECORDING_MACHINE_H_
#define SLOTMESH_NODE_BACKUP_RECORDING_MACHINE_H_

#include <cstdint>
#include <optional>
#include <string>

#include "admin/repository/marks.h"
#include "node/backup/audit_watch.h"
#include "node/backup/base_schedule.h"
#include "node/backup/recording_steps.h"

namespace slotmesh::node {

class RecordingMachine {
 public:
  static constexpr int64_t kIdleMarkMillis = 1000;
  // A segment ends at the next mark beyond this size.
  static constexpr uint64_t kSegmentBytes = 8 << 20;
  // A larger jump of the wall clock begins a new run. The marks wait out a smaller step back.
  static constexpr int64_t kClockStepMillisMax = 1000;
  static constexpr int64_t kWarningMillis = 600'000;  // A repaired fault stays visible this long.

  enum class Mode : uint8_t { kIdle, kFollowing, kLeading, kSuspended, kYielded, kClosed };
  using Output = RecordingOutput;

  // The end of the recording of the node's last process.
  struct Past {
    std::optional<backup::Segment> last;  // It ends with the last mark that was spooled.
    bool intact = false;                  // The chain lasted until the process ended.
  };

  RecordingMachine(const StreamPoint& now, const Past& past);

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
  bool leads() const { return mode_ == Mode::kLeading; }
  uint64_t mark_end() const { return mark_end_; }
  bool base_pending() const { return bases_.pending(); }
  // The last state that a mark of the chain has carried. May be null.
  const backup::ShardState* state() const { return state_.has_value() ? &*state_ : nullptr; }
  // True if this node is to create a missing repository.
  bool sets_up() const { return sets_up_; }
  // True if this node is to store the cluster's users and settings.
  bool keeps_cluster_record() const;
  BackupStatus Status(const StreamPoint& now, bool connected) const;

 private:
  using Verdict = AuditWatch::Verdict;

  void Lead(const RecordingTick& tick, backup::ShardState state, Output* out);
  // The jump of the wall clock since the last mark, or 0.
  int64_t ClockStep(const StreamPoint& now) const;
  backup::RunId NextRun(const StreamPoint& now, const backup::ShardState& state) const;
  void BeginRun(const StreamPoint& now, backup::ShardState state, Output* out);
  void PutMark(const StreamPoint& now, bool announces_state, Output* out);
  void EmitMark(const StreamPoint& now, bool announces_state, Output* out);

  void BeginChain(const StreamPoint& now, Output* out);
  void EndChain(Mode next, Output* out);
  int64_t SegmentPeriod() const;
  bool IsSegmentDue(const StreamPoint& now) const;
  void EndSegment(const StreamPoint& now, Output* out);
  void WatchSpool(const RecordingTick& tick, Output* out);

  void TakeResults(const RecordingTick& tick, Output* out);
  void TakeAudit(const RecordingTick& tick, const backup::Audit& audit, Output* out);
  void TakeSurvey(const RecordingTick& tick, const backup::Audit& survey, Output* out);
  void PlanWork(const RecordingTick& tick, const backup::ShardState& state, Output* out);
  void Warn(const StreamPoint& now, const std::string& text, Output* out);
  std::string OwnError() const;
  void WatchErrors(const RecordingTick& tick, Output* out);

  Mode mode_ = Mode::kIdle;
  RecordingSettings settings_;
  bool sets_up_ = false;
  Past past_;  // Empty from the first chain on.

  backup::Mark mark_;  // The last one, without its state.
  uint64_t mark_end_ = 0;
  std::optional<backup::ShardState> state_;
  StreamPoint marked_;  // When this node last put a mark.
  StreamPoint segment_start_;
  bool end_demanded_ = false;

  BaseSchedule bases_;
  AuditWatch audits_;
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

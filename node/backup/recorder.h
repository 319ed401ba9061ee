// Records this node's share of a continuous backup to one target (docs/internals/backups.md).
//
// A primary puts marks into its stream, spools the stream and uploads it. A replica spools the same
// bytes, and uploads them once it is promoted. A *chain* is the part of the stream that the node
// has spooled without a break. Engine thread only. Borrows its environment.
#ifndef SLOTMESH_NODE_BACKUP_RECORDER_H_
#define SLOTMESH_NODE_BACKUP_RECORDER_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "admin/repository/marks.h"
#include "node/backup/backup_source.h"
#include "node/backup/base_keeper.h"
#include "node/backup/log_uploader.h"
#include "node/backup/spool.h"
#include "node/backup/spool_notes.h"
#include "node/replication/replication.h"
#include "node/replication/stream_tap.h"
#include "node/stats/log.h"
#include "slots/posted_tasks.h"

namespace slotmesh::node {

struct BackupStatus {
  // "off", "connecting", "standby", "starting", "recording", "suspended" or "stopping".
  std::string_view phase = "off";
  std::string target = {};
  // On a primary: the age of its shard's last restorable moment, or of the recording if it has
  // none.
  std::optional<int64_t> age_ms = {};
  int64_t base_ms = 0;  // The Unix time of the shard's newest base. 0: it has none.
  std::string error = {};
  bool failing = false;  // The error has lasted.
  uint64_t spool_bytes = 0;
  uint64_t gaps = 0;
};

class Recorder final : private StreamTap {
 public:
  static constexpr int64_t kIdleMarkMillis = 1000;
  static constexpr uint64_t kSegmentBytes = 8
                                            << 20;  // A segment ends at the next mark beyond this.

  struct Environment {
    LocalSnapshot::Environment snapshots;
    Replication& replication;
    const BackupSource& source;
    Log& log;
  };

  // Records to backup-target as it is now. REQUIRES: the node has loaded its data.
  Recorder(const Environment& environment, const SpoolNotes& notes);
  ~Recorder();
  Recorder(const Recorder&) = delete;
  Recorder& operator=(const Recorder&) = delete;

  const std::string& target() const { return access_.repository.store.target; }

  // Call from a timer, and after a change of the node's role or of the map.
  void Step();
  void BeforeReplies() {
    if (engine_.journal.data_offset() > mark_end_ && !mark_scheduled_) ScheduleMark();
  }
  // Puts a mark behind the writes so far. A slot's last cut must precede the removal of its keys.
  void MarkWrites();

  // Ends the recording. A primary then uploads the rest of its spool.
  void Close();
  // True if the target has all that this node was to upload, or if it fails.
  bool Drained() const;
  // Aborts all work on the target. Returns true once the destructor will not wait for it.
  bool Stop();

  BackupStatus Status() const;

 private:
  // StreamTap.
  uint64_t needs_from() const override { return spooled_.value_or(backlog().end()); }
  void OnBreak() override;
  bool BeforeHandOver() override;
  void OnMark(std::string_view text) override;

  const Backlog& backlog() const { return env_.replication.replicas().backlog(); }
  int64_t WallMillis() const;
  int64_t MonotonicMillis() const;
  bool MayMark() const;
  void ScheduleMark();
  void Lead(backup::ShardState state);
  void StartRun(backup::ShardState state);
  void PutMark(bool announces_state);
  void BeginChain();
  void EndChain();
  void SpoolStream();
  bool IsSealDue() const;
  void Seal();
  void WatchSpool();
  void TakeUploads();
  BaseKeeper::Cut CutBase();
  void SetSource(const std::string& source);
  void ConfigureWorkers();
  void WatchErrors();

  const Environment env_;
  Engine& engine_;
  const SpoolNotes& notes_;
  TargetAccess access_;
  const int64_t began_ms_;
  bool resumes_;  // The next run follows a restart. See ShardState::resumes.
  bool closed_ = false;

  std::optional<uint64_t> spooled_;  // The end of the chain. Absent without one.
  uint64_t chain_begin_ = 0;
  bool leads_ = false;  // This node puts the marks into the chain.
  backup::Mark mark_;   // The last one, without its state.
  uint64_t mark_end_ = 0;
  std::optional<backup::ShardState> state_;  // The last one that a mark has carried.
  bool mark_scheduled_ = false;
  uint64_t copies_ = 0;  // Journal::copies() when a mark last carried the state.

  // These times are monotonic.
  int64_t marked_at_ms_ = 0;
  int64_t sealed_at_ms_ = 0;
  uint64_t sealed_at_offset_ = 0;
  int64_t disk_kept_up_ms_ = 0;
  int64_t suspended_at_ms_ = 0;
  int64_t failing_since_ms_ = 0;
  std::string suspension_;  // Why the spool takes nothing. Empty if it does.
  std::string error_;
  bool error_logged_ = false;
  uint64_t gaps_ = 0;

  Spool spool_;
  LogUploader uploader_;
  BaseKeeper bases_;
  Lifetime lifetime_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_BACKUP_RECORDER_H_

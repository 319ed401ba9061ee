// A node's part in backups. It starts and ends a Recorder as backup-target says, and serves the
// snapshots of `slotmesh backup now`.
//
// Engine thread only. Borrows its environment. Without a repository it has no thread and no file.
#ifndef SLOTMESH_NODE_BACKUP_BACKUPS_H_
#define SLOTMESH_NODE_BACKUP_BACKUPS_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>

#include "node/backup/backup_source.h"
#include "node/backup/recorder.h"
#include "node/backup/snapshot_readers.h"
#include "node/backup/spool_notes.h"
#include "node/clients/client_table.h"
#include "node/commands/server/info_text.h"
#include "node/replication/replication.h"
#include "slots/base/log.h"

namespace slotmesh::node {

class Backups {
 public:
  // A recording that ends may take this long to upload its rest. A shutdown waits less, because the
  // next process uploads what is left.
  static constexpr int64_t kStopMillis = 15'000;
  static constexpr int64_t kShutdownMillis = 3000;

  struct Environment {
    LocalSnapshot::Environment snapshots;
    Replication& replication;
    const ClientTable& clients;
    Log& log;
    std::function<void(int64_t micros)> sleep;
  };

  explicit Backups(Environment environment);

  // Call before Begin(). `source` lives until Close().
  void set_source(const BackupSource& source) { source_ = &source; }
  const BackupSource& source() const { return *source_; }
  SnapshotReaders& readers() { return readers_; }
  Recorder* recorder() { return recorder_.get(); }  // Null without a backup-target.

  // Call once the data is loaded, and before any write.
  void Begin();
  // Call from a timer, and after a change of the node's role or of the map.
  void Step();
  void BeforeReplies() {
    if (recorder_ != nullptr) recorder_->BeforeReplies();
  }
  void BeforeMapChange() {
    if (recorder_ != nullptr) recorder_->MarkWrites();
  }
  // Call when the process ends. The next process uploads what is left in the spool.
  void Close();

  BackupStatus Status() const {
    return recorder_ == nullptr ? BackupStatus() : recorder_->Status();
  }
  void WriteInfo(InfoText& text) const;
  uint64_t buffer_bytes() const { return readers_.buffer_bytes(); }

 private:
  void FollowTarget(const SpoolNotes& notes);
  int64_t MonotonicMillis() const;

  const Environment env_;
  Engine& engine_;
  const std::unique_ptr<const BackupSource> standalone_;
  const BackupSource* source_ = standalone_.get();
  SnapshotReaders readers_;
  std::optional<SpoolNotes> notes_;  // Present between Begin() and Close().
  std::unique_ptr<Recorder> recorder_;
  std::optional<int64_t> stop_by_ms_;  // Present while the recorder ends. Monotonic.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_BACKUP_BACKUPS_H_

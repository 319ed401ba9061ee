// Records this node's share of a continuous backup to one repository (docs/internals/backups.md).
//
// It drives a RecordingMachine: it reads the engine, and performs the outputs on the stream, the
// spool and the three threads that use the repository. Engine thread only. Borrows its environment.
#ifndef SLOTMESH_NODE_BACKUP_RECORDER_H_
#define SLOTMESH_NODE_BACKUP_RECORDER_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "node/backup/backup_source.h"
#include "node/backup/housekeeper.h"
#include "node/backup/local_snapshot.h"
#include "node/backup/log_scanner.h"
#include "node/backup/log_uploader.h"
#include "node/backup/recording_machine.h"
#include "node/backup/spool.h"
#include "node/backup/spool_notes.h"
#include "node/replication/replication.h"
#include "node/replication/stream_tap.h"
#include "slots/base/log.h"
#include "slots/base/posted_tasks.h"

namespace slotmesh::node {

class Recorder final : private StreamTap {
 public:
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
    if (engine_.journal.data_offset() > machine_.mark_end() && !mark_scheduled_) ScheduleMark();
  }
  // Puts a mark behind the writes so far. Call before a slot leaves, so that its last
  // restorable moment has all its writes and precedes the removal of its keys.
  void MarkWrites();
  void DemandBase() { machine_.DemandBase(); }
  void DemandAudit() { machine_.DemandAudit(); }
  void ConfirmRetention() { machine_.ConfirmRetention(); }

  // Ends the recording. A primary then uploads the rest of its spool.
  void Close();
  // True if the repository has all that this node was to upload, or if it fails.
  bool Drained() const;
  // Aborts all work on the repository. Returns true once the destructor will not wait for it.
  bool Stop();

  BackupStatus Status() const;

 private:
  // StreamTap.
  uint64_t needs_from() const override { return spooled_.value_or(backlog().end()); }
  void OnBreak() override;
  bool BeforeHandOver() override;
  void OnMark(std::string_view text) override;

  const Backlog& backlog() const { return env_.replication.replicas().backlog(); }
  bool closed() const { return machine_.mode() == RecordingMachine::Mode::kClosed; }
  StreamPoint Now() const;
  bool MayMark() const;
  void ScheduleMark();
  std::optional<backup::ShardState> DescribePrimary();
  RecordingTick GatherTick();
  void Perform(const RecordingOutput& out);
  void SpoolStream();
  void TakeBase();
  void PollSnapshot();
  void StoreClusterRecord();
  void SetSource(const std::string& source);
  void ConfigureWorkers();

  const Environment env_;
  Engine& engine_;
  const SpoolNotes& notes_;
  const uint64_t token_;  // See ShardState::recorder.
  RepositoryAccess access_;
  RecordingMachine machine_;
  std::optional<uint64_t> spooled_;  // The offset up to which it has spooled, while it spools.
  bool mark_scheduled_ = false;

  backup::Base base_;  // Of the last snapshot.
  std::unique_ptr<LocalSnapshot> snapshot_;
  std::string snapshot_error_;
  std::optional<std::string> record_version_;  // Of the record that the housekeeper has.

  Spool spool_;
  LogUploader uploader_;
  Housekeeper housekeeper_;
  LogScanner scanner_;
  Lifetime lifetime_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_BACKUP_RECORDER_H_

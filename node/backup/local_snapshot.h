// A snapshot for a backup. It goes to a local file at full speed, because a slow reader would hold
// up slot moves, saves and new replicas.
//
// Engine thread only. Destroying it aborts the snapshot.
#ifndef SLOTMESH_NODE_BACKUP_LOCAL_SNAPSHOT_H_
#define SLOTMESH_NODE_BACKUP_LOCAL_SNAPSHOT_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>

#include "absl/status/status.h"
#include "node/persist/background_save.h"
#include "node/persist/local_file.h"
#include "slots/slot_set.h"

namespace slotmesh::node {

class LocalSnapshot {
 public:
  struct Environment {
    BackgroundSave::Environment save;
    std::function<RdbNotes()> notes;
  };
  struct Options {
    std::optional<slots::SlotSet> slots = {};  // Absent: all keys.
    std::function<bool()> may_begin;
    std::function<void()> on_begin;  // The file will have the data of this moment.
  };

  LocalSnapshot(const Environment& environment, Options options);
  ~LocalSnapshot();
  LocalSnapshot(const LocalSnapshot&) = delete;
  LocalSnapshot& operator=(const LocalSnapshot&) = delete;

  // Call now and then, because the snapshot may have to wait for another one.
  void Poll();
  // As in BackgroundSave.
  void TryToBegin();

  bool begun() const { return save_ == nullptr || save_->begun(); }
  // Absent while it waits or runs.
  const std::optional<absl::Status>& result() const { return result_; }
  uint64_t keys() const { return save_ == nullptr ? keys_ : save_->keys(); }
  // Null if it could not be created.
  const std::shared_ptr<LocalFile>& file() const { return file_; }

 private:
  const SnapshotHost& host_;
  std::shared_ptr<LocalFile> file_;
  std::unique_ptr<BackgroundSave> save_;  // Null once there is a result.
  std::optional<absl::Status> result_;
  uint64_t keys_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_BACKUP_LOCAL_SNAPSHOT_H_

// The node's files as one: which of them the data comes from at the start, and what commands ask.
//
// A file that writes have left behind is marked (outdated_mark.h). In a cluster a marked file is
// not loaded: other nodes may have the data, and old values must not pass for it. A server alone
// loads what there is, as Redis does, and says so.
//
// Engine thread only. Borrows both.
#ifndef SLOTMESH_NODE_PERSIST_DATA_FILES_H_
#define SLOTMESH_NODE_PERSIST_DATA_FILES_H_

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/statusor.h"
#include "node/commands/server/persistence.h"
#include "node/persist/aof_files.h"
#include "node/persist/copied_data.h"
#include "node/persist/graph_file.h"
#include "node/persist/outdated_mark.h"
#include "node/persist/rdb_files.h"
#include "node/threads/paced_writer.h"
#include "slots/base/log.h"

namespace slotmesh::node {

class DataFiles : public Persistence, public CopiedData {
 public:
  DataFiles(RdbFiles& rdb, AofFiles& aof, Engine& engine, Log& log)
      : rdb_(rdb), aof_(aof), engine_(engine), log_(log) {
    aof_.set_rdb_busy([this] { return rdb_.Status().saving; });
  }

  // Lets the files keep these graphs, which they borrow. Call before BeginLoading().
  void KeepGraphs(VectorGraphs& graphs, const BackgroundSave::Environment& saves);

  // At the start: finds what is there (with appendonly the append-only file before the RDB file).
  // True if there is something; Engine::loading is active then. `synced`: this node's shard
  // promised to keep what it acknowledged, so that a marked file is never loaded.
  absl::StatusOr<bool> BeginLoading(bool synced);
  // A slice of a few milliseconds. True when all is loaded.
  absl::StatusOr<bool> StepLoading();
  // With the data there, or without any: begins the append-only file if it is on, and ends
  // Engine::loading.
  absl::Status Begin();
  // CONFIG SET appendonly.
  absl::Status SwitchAof(bool on);
  // Before replies leave: false if those to writes may not.
  bool Flush() {
    if (has_changed()) NoteChanges();
    return aof_.Flush();
  }
  void Close();
  const AofLoaded& loaded_aof() const { return aof_.loaded(); }
  void Tick();

  absl::Status Save() override { return rdb_.Save(); }
  absl::Status SaveTo(const std::string& path) override { return rdb_.SaveTo(path); }
  Started SaveInBackground() override { return rdb_.SaveInBackground(); }
  bool CancelBackgroundSave() override { return rdb_.CancelBackgroundSave(); }
  bool has_save_points() const override { return rdb_.has_save_points(); }
  absl::Status Reload(const ReloadOptions& options) override { return rdb_.Reload(options); }
  PersistenceStatus Status() const override { return rdb_.Status(); }
  bool RewriteAof() override { return aof_.Rewrite(); }
  absl::Status ReloadAof() override { return aof_.Reload(); }
  AofStatus StatusOfAof() const override { return aof_.Status(); }
  void SetBeforeAofWrite(std::function<void()> before) override {
    aof_.set_before_write(std::move(before));
  }

  // CopiedData.
  absl::Status BeginReplacing(const std::string& path, bool keep) override;
  absl::StatusOr<bool> StepReplacing() override;
  void BeginArriving(OldData old, uint64_t total) override;
  absl::StatusOr<size_t> TakeArriving(std::string_view bytes) override {
    return rdb_.TakeArriving(bytes);
  }
  bool arrived() const override { return rdb_.arrived(); }
  absl::StatusOr<FileNotes> EndReplacing() override;
  void AbortReplacing() override;
  RdbNotes NotesOfNow() const override { return rdb_.Notes(); }
  uint64_t synced_offset() const override { return aof_.synced_offset(); }

  // Of the RDB file that was loaded last.
  const FileNotes& loaded_notes() const { return rdb_.loaded_notes(); }

 private:
  absl::StatusOr<bool> StepAof(size_t bytes);
  // A copy that was loaded is of no use to a node that keeps no files (rdb-del-sync-files).
  void RemoveCopy();
  void BeginAofAnew();
  void BeginAof();
  absl::StatusOr<bool> PassesOverAof();
  bool PassesOverRdb(bool synced);
  // Since NoteChanges(). A save begins the count anew, which may have come as far as before.
  bool has_changed() const {
    return engine_.stats.keyspace_changes != changes_seen_ || rdb_.saves() != rdb_number_;
  }
  // Marks files that the data has left behind.
  void NoteChanges();
  void TurnOffAof();
  // Writes the mark, and lets `syncer` sync it. Returns false if NoteChanges must retry.
  bool Mark(const std::string& path, const OutdatedMark& mark, PacedWriter& syncer);

  RdbFiles& rdb_;
  AofFiles& aof_;
  Engine& engine_;
  Log& log_;
  std::optional<GraphFile> graph_file_;
  bool from_aof_ = false;
  bool old_data_kept_ = false;     // While a copy arrives.
  bool copy_is_own_file_ = false;  // That is being loaded.
  bool aof_to_begin_ = false;      // It could not be, which is in the log; it is tried again.
  int64_t next_aof_try_ms_ = 0;
  bool aof_wanted_ = false;  // By the configuration, when loading began.
  uint64_t changes_seen_ = 0;
  int64_t next_mark_ms_ = 0;
  // Of the RDB file that is there now.
  uint64_t rdb_number_ = 0;  // RdbFiles::saves() at its time.
  bool rdb_marked_ = false;
  bool saved_by_command_ = false;
  // Of the append-only file on disk.
  uint64_t aof_number_ = 0;  // AofFiles::rewrites().
  bool aof_marked_ = false;
  std::string rdb_at_aof_end_;  // StampOf() the RDB file when the last write went to it.
  // Marks are synced in the background, so that a slow disk holds up no client.
  PacedWriter rdb_mark_syncer_{std::chrono::milliseconds(0)};
  PacedWriter aof_mark_syncer_{std::chrono::milliseconds(0)};
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PERSIST_DATA_FILES_H_

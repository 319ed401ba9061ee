// An RDB file that is written in the background: it waits for its turn among the snapshots, begins
// between two transactions, goes on in slices, and says how it ended.
//
// Engine thread only. Going away before the end gives the file up. Borrows what Environment does,
// which outlives it; the snapshots, too.
#ifndef SLOTMESH_NODE_PERSIST_BACKGROUND_SAVE_H_
#define SLOTMESH_NODE_PERSIST_BACKGROUND_SAVE_H_

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>

#include "absl/status/status.h"
#include "node/engine/announced_child.h"
#include "node/engine/engine.h"
#include "node/engine/server_observer.h"
#include "node/engine/slice_budget.h"
#include "node/persist/output_file.h"
#include "node/persist/rdb_save.h"
#include "node/snapshot/snapshots.h"
#include "slots/base/posted_tasks.h"

namespace slotmesh::node {

// How the directives want RDB files written.
SaveOptions RdbOptionsOf(const Engine& engine);

class BackgroundSave {
 public:
  struct Environment {
    Engine& engine;
    Snapshots& snapshots;
    // Runs it on the engine thread, soon, outside of any command. Called from any thread.
    TaskPoster post;
    // The same after a while, from the engine thread. Null: there is no timer, nothing rests.
    std::function<void(std::chrono::nanoseconds, std::function<void()>)> post_after;
  };
  struct Job {
    std::unique_ptr<OutputFile> file;
    std::function<RdbNotes()> notes;
    SnapshotForm form = SnapshotForm::kRdb;
    bool keys = true;                                         // As SaveOptions has them.
    DatabaseNumbers only = {};                                // As SaveOptions has them.
    std::optional<slots::SlotSet> slots = {};                 // As SaveOptions has them.
    ServerObserver::Save event = ServerObserver::Save::kRdb;  // Announces the save to modules.
    // Not yet, says this: the timer asks again. Null: at once.
    std::function<bool()> may_begin;
    // What the file will hold is decided: the state of this moment. An error ends the save.
    std::function<absl::Status()> on_begin;
    // The file is there, or what was wrong. May delete the save.
    std::function<void(const absl::Status&)> on_end;
  };
  BackgroundSave(const Environment& environment, Job job);
  BackgroundSave(const BackgroundSave&) = delete;
  BackgroundSave& operator=(const BackgroundSave&) = delete;

  // Goes on soon: from a timer, for a save that waits for another snapshot.
  void StepSoon();
  // Begins within the call if it can. REQUIRES: no unit of the journal is open.
  void TryToBegin() {
    if (!begun()) Step();
  }
  bool begun() const { return save_ != nullptr; }
  int64_t seconds() const;
  // Encoded, and written, so far.
  uint64_t keys() const { return begun() ? save_->keys() : 0; }
  uint64_t bytes_written() const { return begun() ? save_->bytes_written() : 0; }
  uint64_t cow_bytes() const { return begun() ? save_->cow_bytes() : 0; }

 private:
  absl::Status Begin();
  void Step();
  // After a slice: the next one soon, or after a rest if there is somebody to serve.
  void GoOn(int64_t slice_nanos, uint64_t slice_keys);

  const Environment env_;
  Job job_;
  const int64_t begin_ms_;
  std::unique_ptr<RdbSave> save_;  // Null while it waits.
  bool step_posted_ = false;
  bool rests_ = false;
  SliceBudget budget_;
  std::optional<AnnouncedChild> announced_;
  uint64_t commands_before_ = 0;  // Of all clients, at the end of the last slice.
  uint64_t keys_before_ = 0;      // keys() at the end of the last slice.
  Lifetime lifetime_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PERSIST_BACKGROUND_SAVE_H_

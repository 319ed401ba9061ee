// A simulated node that records a backup. It drives the real RecordingMachine, Auditor and pruning,
// and stores real objects. Its engine, its spool and its threads are models. Single-threaded.
#ifndef SLOTMESH_NODE_BACKUP_TESTING_SIM_RECORDER_H_
#define SLOTMESH_NODE_BACKUP_TESTING_SIM_RECORDER_H_

#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#include "admin/repository/auditor.h"
#include "admin/repository/testing/memory_store.h"
#include "node/backup/recording_machine.h"

namespace slotmesh::node::backup_sim {

inline constexpr size_t kSlots = 4;
inline constexpr int64_t kTickMillis = 250;
inline constexpr RecordingSettings kSettings{.upload_interval_ms = 1000,
                                             .base_every_ms = 20'000,
                                             .keep_ms = 15'000,
                                             .spool_limit_bytes = 16 << 10};

// Each slot has one number, which depends on all of its writes and on their order.
using Data = std::array<uint64_t, kSlots>;

// Applies the commands MIX and SET of a stream. A base consists of commands too.
void ApplyCommands(std::string_view commands, Data* data);

// Decisions of release c9ba4b86, whose faults the simulation must find.
struct OldLogic {
  bool trusts_uploads = false;        // Any listed base makes all uploads count as restorable.
  bool skips_unrecorded = false;      // The cluster's age ignores a primary that has none.
  bool time_never_goes_back = false;  // The marks keep the lead of a clock that was ahead.
  bool claims_no_run = false;
};

// What all nodes share.
struct Site {
  bool Chance(unsigned percent) { return random() % 100 < percent; }

  std::mt19937_64 random;
  OldLogic old;
  int64_t now_ms = 1'800'000'000'000;  // The true time.
  backup::MemoryStore store = {};
  // Deletes the objects that a node has found expired.
  std::function<void(const std::vector<std::string>&)> prune = {};
};

class SimRecorder {
 public:
  struct SpoolFile {
    uint64_t begin = 0;
    std::string bytes = {};
    bool ended = false;
    bool due = false;
  };
  // All that outlasts the process.
  struct Disk {
    Data data = {};
    std::deque<SpoolFile> spool;
    RecordingMachine::PreviousProcess previous;
    // For the model: the data at the last mark, and that mark's time.
    Data marked_data = {};
    int64_t marked_ms = 0;
  };

  // Starts a process on a copy of a disk. Borrows `site`.
  SimRecorder(Site& site, Disk disk, int64_t clock_ahead_ms);

  // `state` is absent on a replica.
  void Tick(const std::optional<backup::ShardState>& state, BaseTaker taker, bool may_prune);
  void Write(std::string_view verb, size_t slot, uint64_t value);
  void FullSync(SimRecorder& replica);
  void Replicate(SimRecorder& replica, size_t commands_max);
  // As a change of backup-target does.
  void SetRecording(bool records);
  void set_clock_ahead(int64_t ms);

  const Disk& disk() const { return disk_; }
  int64_t clock_ahead_ms() const { return clock_ahead_ms_; }
  bool records() const { return machine_.mode() != RecordingMachine::Mode::kClosed; }
  RecordingMachine& machine() { return machine_; }
  BackupStatus Status() const { return machine_.Status(Now(), /*connected=*/true); }

 private:
  StreamPoint Now() const;
  void Append(const std::string& command);
  void NoteMark(const backup::Mark& mark);
  void Perform(const RecordingOutput& out);
  void EndSegment(bool due);
  void BeginSnapshot();
  // The work of the threads. Each job may have to wait for a later tick.
  absl::Status Work();
  absl::Status UploadSpool(backup::Repository& repository);
  absl::Status UploadBase(backup::Repository& repository);
  absl::StatusOr<backup::Audit> RunAudit(backup::Repository& repository,
                                         const backup::AuditRequest& request);

  Site& site_;
  const uint64_t token_ = 1 + site_.random() % UINT32_MAX;
  Disk disk_;
  int64_t clock_ahead_ms_;
  int64_t marks_ahead_ms_;  // Differs from the clock only in the old logic.
  StreamPoint stream_;      // Without the clocks.
  std::deque<std::string> unreplicated_;
  bool spools_ = false;
  RecordingMachine machine_;

  std::optional<backup::Repository> repository_;
  backup::Auditor auditor_;
  bool snapshot_waits_ = false;
  std::optional<backup::Base> base_;
  std::string base_bytes_;
  std::optional<backup::AuditRequest> audit_;
  std::optional<backup::AuditRequest> background_audit_;
  std::optional<backup::Retention> pruning_;
  RecordingTick results_;  // For the next tick.
};

}  // namespace slotmesh::node::backup_sim

#endif  // SLOTMESH_NODE_BACKUP_TESTING_SIM_RECORDER_H_

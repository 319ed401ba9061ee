// Remembers what each slot has held, and compares restores from the simulated repository with that.
//
// Each check returns its violation, or nothing. Single-threaded. Times are Unix milliseconds.
#ifndef SLOTMESH_NODE_BACKUP_TESTING_BACKUP_MODEL_H_
#define SLOTMESH_NODE_BACKUP_TESTING_BACKUP_MODEL_H_

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/repository/restore_plan.h"
#include "node/backup/testing/sim_recorder.h"

namespace slotmesh::node::backup_sim {

// Begins the id of a shard that only a copy of the cluster has. Such ids sort last.
inline constexpr char kForeignPrefix[] = "ffff";

class BackupModel {
 public:
  explicit BackupModel(Site& site) : site_(site) {}

  // A primary or a copy had `value` in the slot while its clock showed the times of `when`.
  void NoteValue(size_t slot, uint64_t value, backup::TimeRange when);
  // The cluster serves `value` now.
  void NoteLive(size_t slot, uint64_t value) { live_until_ms_[slot][value] = site_.now_ms; }

  // The ends of each listed range, and random moments between them, restore the model's data.
  std::string CheckListedMoments();
  // The latest moment has all writes of the cluster that are older than `age_ms`.
  std::string CheckLatest(int64_t age_ms);
  // Deletes the objects. No shard may lose a moment within the retention.
  std::string CheckPruning(const std::vector<std::string>& expired);

 private:
  struct Restored {
    Data data = {};
    std::array<int64_t, kSlots> ms = {};
  };

  std::vector<backup::ShardLog> ReadLogs();
  absl::StatusOr<Restored> Restore(const std::vector<backup::ShardLog>& logs, int64_t ms);
  std::string CheckMoment(const std::vector<backup::ShardLog>& logs, int64_t ms);

  Site& site_;
  // Both are indexed by slot and value.
  std::array<std::map<uint64_t, std::vector<backup::TimeRange>>, kSlots> held_;
  std::array<std::map<uint64_t, int64_t>, kSlots> live_until_ms_;
};

}  // namespace slotmesh::node::backup_sim

#endif  // SLOTMESH_NODE_BACKUP_TESTING_BACKUP_MODEL_H_

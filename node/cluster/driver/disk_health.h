// Judges the disk of the cluster's files by the times of its syncs and by its free space.
//
// Thread-compatible. Times are durations since any fixed moment.
#ifndef SLOTMESH_NODE_CLUSTER_DRIVER_DISK_HEALTH_H_
#define SLOTMESH_NODE_CLUSTER_DRIVER_DISK_HEALTH_H_

#include <optional>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "node/cluster/driver/disk_reserve.h"
#include "slots/base/log.h"

namespace slotmesh::node {

struct DiskCondition {
  // The time of the last sync, or of the running operation if that is longer.
  absl::Duration sync_time;
  bool slow = false;
  bool nearly_full = false;
  std::optional<DiskSpace> space;
  absl::Status error;   // Of the oldest write that the disk lacks.
  bool broken = false;  // The error lasts until the process ends.
};

class DiskHealth {
 public:
  // A disk is slow after so many slow syncs in a row, or while one operation takes kHang.
  static constexpr absl::Duration kSlowSync = absl::Milliseconds(250);
  static constexpr int kSlowSyncsInARow = 3;
  static constexpr absl::Duration kHang = absl::Seconds(3);

  void Begin(absl::Duration now) { busy_since_ = now; }
  void End(absl::Duration now, bool was_sync);
  void NoteSync(absl::Duration time);
  void set_space(std::optional<DiskSpace> space) { last_.space = space; }

  // An idle ledger does not sync, so only a probe can confirm or clear a slow sync.
  bool needs_probe() const { return slow_syncs_ > 0; }
  // The caller adds the error.
  DiskCondition At(absl::Duration now) const;

 private:
  DiskCondition last_;
  absl::Duration busy_since_ = absl::InfiniteDuration();
  int slow_syncs_ = 0;
};

void LogDiskChange(const DiskCondition& before, const DiskCondition& after, Log& log);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_DRIVER_DISK_HEALTH_H_

#include "node/cluster/driver/disk_health.h"

#include <algorithm>
#include <utility>

#include "slots/base/strings.h"

namespace slotmesh::node {

void DiskHealth::End(absl::Duration now, bool was_sync) {
  const absl::Duration time = now - std::exchange(busy_since_, absl::InfiniteDuration());
  if (was_sync) NoteSync(time);
}

void DiskHealth::NoteSync(absl::Duration time) {
  last_.sync_time = time;
  const int weight = time >= kHang ? kSlowSyncsInARow : 1;
  slow_syncs_ = time < kSlowSync ? 0 : std::min(slow_syncs_ + weight, kSlowSyncsInARow);
}

DiskCondition DiskHealth::At(absl::Duration now) const {
  constexpr uint64_t kAmpleBytes = 1 << 30;
  DiskCondition condition = last_;
  condition.sync_time = std::max(last_.sync_time, now - busy_since_);
  condition.slow = slow_syncs_ == kSlowSyncsInARow || condition.sync_time >= kHang;
  condition.nearly_full =
      last_.space.has_value() &&
      last_.space->free_bytes < std::min(kAmpleBytes, last_.space->total_bytes / 10);
  return condition;
}

void LogDiskChange(const DiskCondition& before, const DiskCondition& after, Log& log) {
  if (after.slow && !before.slow) {
    log.Warning(StrCat("The disk is slow: an fsync of the cluster's files takes ",
                       absl::ToInt64Milliseconds(after.sync_time),
                       " ms or more. Changes of the cluster wait for it"));
  } else if (before.slow && !after.slow) {
    log.Notice("The disk is no longer slow");
  }
  if (after.nearly_full && !before.nearly_full) {
    log.Warning(StrCat("The disk of the cluster's files is nearly full: ", after.space->free_bytes,
                       " bytes are free"));
  }
  if (after.error == before.error) return;
  if (after.error.ok()) return log.Notice("The cluster's files can be written again");
  log.Warning(StrCat("Cannot write the cluster's files (", ToStd(after.error.message()),
                     "). This node keeps serving, but confirms nothing that needs them until ",
                     after.broken ? "it is restarted" : "a retry succeeds"));
}

}  // namespace slotmesh::node

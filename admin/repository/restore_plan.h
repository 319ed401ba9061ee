// Chooses, for one moment of a continuous backup, the shard and the cut that give each slot.
//
// The shards' clocks differ, so a slot that is moving may be in two cuts or in none. The later map
// wins in the first case. In the second, the slot is taken from its source just before it left.
// A shard that only a copy of the cluster has gives no slot (SAFETY 50).
//
// Pure functions. Times are Unix milliseconds.
#ifndef SLOTMESH_ADMIN_REPOSITORY_RESTORE_PLAN_H_
#define SLOTMESH_ADMIN_REPOSITORY_RESTORE_PLAN_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/types/span.h"
#include "admin/repository/shard_log.h"
#include "slots/slot_set.h"

namespace slotmesh::backup {

struct TimeRange {
  int64_t first_ms = 0;
  int64_t last_ms = 0;  // Inclusive.

  friend bool operator==(const TimeRange&, const TimeRange&) = default;
};

// The moments for which PlanRestore() succeeds. Sorted.
std::vector<TimeRange> RestorableRanges(absl::Span<const ShardLog> logs);

// It points into the logs.
struct RestorePlan {
  struct Part {
    const ShardLog* log = nullptr;
    ShardLog::Cut cut;
    slots::SlotSet slots;
    bool overlay = false;  // As in FullPart.
  };

  std::vector<Part> parts;
  int64_t skew_ms = 0;
};

// FAILED_PRECONDITION if a slot cannot be restored to `ms`.
absl::StatusOr<RestorePlan> PlanRestore(absl::Span<const ShardLog> logs, int64_t ms);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_REPOSITORY_RESTORE_PLAN_H_

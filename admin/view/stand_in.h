// Judges whether a member's copy can replace that of a replica which leaves the shard (SAFETY 61).
//
// The guard of an operation asks this before the change, and the replica itself after it. Pure.
#ifndef SLOTMESH_ADMIN_VIEW_STAND_IN_H_
#define SLOTMESH_ADMIN_VIEW_STAND_IN_H_

#include <cstdint>

#include "absl/status/statusor.h"
#include "admin/view/cluster_control.h"

namespace slotmesh::admin {

// What the caller knows of the member that it has asked, and of the copy that leaves.
struct StandInQuestion {
  slots::ShardId shard;
  uint64_t leaving_offset = 0;
  slots::BootId boot = 0;  // Of the process that is known to have had the data. 0: unknown.
  bool is_primary = false;
};

inline bool CanStandIn(const absl::StatusOr<Holdings>& answer, const StandInQuestion& question) {
  // An older release does not describe its copy, but a primary's running process has all writes.
  if (!answer.ok()) return question.is_primary && absl::IsUnimplemented(answer.status());
  if (question.boot != 0 && answer->boot != 0 && answer->boot != question.boot) return false;
  if (!answer->copy.has_value()) return question.is_primary;
  const OwnCopy& copy = *answer->copy;
  return copy.shard == question.shard && copy.state == CopyState::kCurrent &&
         (copy.has_all_writes || copy.offset >= question.leaving_offset);
}

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_VIEW_STAND_IN_H_

// A member's announcement that a tool is about to stop it (admin/cli/change/stop_claim.h).
//
// The announcement ends with the process. It also expires, in case the tool has died. Thread-safe.
#ifndef SLOTMESH_ADMIN_SERVICE_PLANNED_STOP_H_
#define SLOTMESH_ADMIN_SERVICE_PLANNED_STOP_H_

#include <mutex>
#include <string>
#include <utility>

#include "absl/time/time.h"

namespace slotmesh::admin {

// Exceeds the time that the stop hook gives a replica to take over.
inline constexpr absl::Duration kPlannedStopLease = absl::Seconds(90);

class PlannedStop {
 public:
  // Announces or withdraws the stop. Returns true if `obstacle` is neither empty nor the last one.
  bool Announce(absl::Time now, bool stopping, const std::string& obstacle) {
    const std::lock_guard<std::mutex> lock(mutex_);
    until_ = stopping ? now + kPlannedStopLease : absl::InfinitePast();
    return !obstacle.empty() && std::exchange(obstacle_, obstacle) != obstacle;
  }

  bool IsAnnounced(absl::Time now) const {
    const std::lock_guard<std::mutex> lock(mutex_);
    return now < until_;
  }

 private:
  mutable std::mutex mutex_;
  absl::Time until_ = absl::InfinitePast();
  std::string obstacle_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_SERVICE_PLANNED_STOP_H_

#include "node/backup/base_schedule.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace slotmesh::node {

// A wrong clock may have given a base a time in the future.
int64_t BaseSchedule::MillisSinceBase(const backup::Mark& mark) const {
  return std::min(std::abs(mark.ms - mark.base_ms), std::abs(mark.ms - cut_ms_));
}

void BaseSchedule::CheckPeriod(const RecordingTick& tick, const backup::Mark& mark, bool leads) {
  // The primary takes a base itself if its replica's is late by this share of the period.
  constexpr int64_t kLateShare = 4;
  constexpr int64_t kLateMillisMin = 5000;
  if (pending()) return;
  const int64_t every_ms = tick.settings.base_every_ms;
  const int64_t late_ms = MillisSinceBase(mark) - every_ms;
  if (mark.base_ms == 0) {
    demanded_ = leads;
  } else if (tick.taker == (leads ? BaseTaker::kPrimary : BaseTaker::kThisReplica)) {
    demanded_ = late_ms >= 0;
  } else {
    demanded_ = leads && late_ms >= std::max(every_ms / kLateShare, kLateMillisMin);
  }
}

void BaseSchedule::CheckLogSize(const RecordingTick& tick, const backup::Mark& mark,
                                const backup::Audit& audit) {
  if (pending() || !audit.base.has_value()) return;
  const uint64_t log_bytes_max = std::max(kLogBytesMin, kLogToBaseMax * audit.base_bytes);
  demanded_ = tick.now.offset > audit.base->position.offset + log_bytes_max &&
              MillisSinceBase(mark) >= tick.settings.base_every_ms / kEarlyBasesPerPeriodMax;
}

bool BaseSchedule::TakeDemand(int64_t monotonic_ms, bool base_runs) {
  if (base_runs) return false;
  demanded_ |= std::exchange(running_, false);
  if (!demanded_ || monotonic_ms < begun_ms_ + pause_ms_) return false;
  demanded_ = false;
  running_ = true;
  begun_ms_ = monotonic_ms;
  pause_ms_ = std::clamp(2 * pause_ms_, kPauseMillisMin, kPauseMillisMax);
  return true;
}

void BaseSchedule::EndBackoff() {
  if (!pending()) pause_ms_ = 0;
}

}  // namespace slotmesh::node

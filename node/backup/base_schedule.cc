#include "node/backup/base_schedule.h"

#include <algorithm>
#include <cstdlib>

namespace slotmesh::node {

// A wrong clock may have given a base a time in the future.
int64_t BaseSchedule::MillisSinceBase(const backup::Mark& mark) const {
  return std::min(std::abs(mark.ms - mark.base_ms), std::abs(mark.ms - snapshot_ms_));
}

void BaseSchedule::CheckPeriod(const RecordingTick& tick, const backup::Mark& mark,
                               bool records_as_primary) {
  // The primary takes a base itself if its replica's is late by this share of the period.
  constexpr int64_t kLateShare = 4;
  constexpr int64_t kLateMillisMin = 5000;
  if (running_) return;
  const int64_t every_ms = tick.settings.base_every_ms;
  const int64_t late_ms = MillisSinceBase(mark) - every_ms;
  const BaseTaker self = records_as_primary ? BaseTaker::kPrimary : BaseTaker::kThisReplica;
  if (mark.base_ms == 0) {
    // Nothing is restorable without a base, so the primary does not wait for a replica.
    due_ = records_as_primary;
  } else if (tick.taker == self) {
    due_ = late_ms >= 0;
  } else {
    due_ = records_as_primary && late_ms >= std::max(every_ms / kLateShare, kLateMillisMin);
  }
}

void BaseSchedule::CheckLogSize(const RecordingTick& tick, const backup::Mark& mark,
                                const backup::Audit& audit) {
  if (pending() || !audit.base.has_value()) return;
  // A restore replays the whole log since the base, so a new base bounds its duration.
  const uint64_t log_bytes_max = std::max(kLogBytesMin, kLogToBaseMax * audit.base_bytes);
  demanded_ = tick.now.offset > audit.base->position.offset + log_bytes_max &&
              MillisSinceBase(mark) >= tick.settings.base_every_ms / kEarlyBasesPerPeriodMax;
}

bool BaseSchedule::StartIfDue(int64_t monotonic_ms, bool base_runs) {
  if (running_) ran_ms_ = monotonic_ms;
  if (base_runs) return false;
  if (running_) {
    // The base has ended without OnStored(), so it has failed and is wanted again.
    running_ = false;
    demanded_ |= runs_on_demand_;
    due_ = true;
    snapshot_ms_ = 0;
  }
  if (!pending() || monotonic_ms < ran_ms_ + pause_ms_) return false;
  runs_on_demand_ = demanded_;
  demanded_ = false;
  due_ = false;
  running_ = true;
  ran_ms_ = monotonic_ms;
  pause_ms_ = std::clamp(2 * pause_ms_, kPauseMillisMin, kPauseMillisMax);
  return true;
}

void BaseSchedule::EndBackoff() {
  if (!pending()) pause_ms_ = 0;
}

}  // namespace slotmesh::node

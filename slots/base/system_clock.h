// The machine's clocks.
#ifndef SLOTMESH_SLOTS_BASE_SYSTEM_CLOCK_H_
#define SLOTMESH_SLOTS_BASE_SYSTEM_CLOCK_H_

#include "slots/base/clock.h"

namespace slotmesh {

// Thread-safe. Construction calibrates the tick counter against the monotonic clock (about 5 ms).
class SystemClock : public Clock {
 public:
  SystemClock();

  int64_t WallMicros() override;
  int64_t MonotonicNanos() override;
  uint64_t Ticks() override;
  double ticks_per_micro() const override { return ticks_per_micro_; }

 private:
  double ticks_per_micro_ = 1;
};

}  // namespace slotmesh

#endif  // SLOTMESH_SLOTS_BASE_SYSTEM_CLOCK_H_

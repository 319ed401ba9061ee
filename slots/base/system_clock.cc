#include "slots/base/system_clock.h"

#include <time.h>

#include <cstdint>

#if defined(__x86_64__)
#include <x86intrin.h>
#endif

#include "slots/base/time_units.h"

namespace slotmesh {
namespace {

constexpr int64_t kCalibrationNanos = 5'000'000;

int64_t Nanos(clockid_t id) {
  timespec now;
  clock_gettime(id, &now);
  return int64_t{now.tv_sec} * kNanosPerSecond + now.tv_nsec;
}

// The processor's counter, which runs at a constant rate.
uint64_t ReadCounter() {
#if defined(__x86_64__)
  return __rdtsc();
#elif defined(__aarch64__)
  uint64_t ticks;
  asm volatile("mrs %0, cntvct_el0" : "=r"(ticks));
  return ticks;
#else
#error "slotmesh supports x86-64 and arm64."
#endif
}

struct Reading {
  uint64_t ticks = 0;
  int64_t nanos = 0;
};

// Both clocks at one moment: of some tries the one that took the shortest time, since whatever
// interrupts the process between the two readings would be an error of all durations to come.
Reading ReadBoth() {
  constexpr int kTries = 20;
  Reading best;
  uint64_t shortest = UINT64_MAX;
  for (int i = 0; i < kTries; ++i) {
    const uint64_t before = ReadCounter();
    const int64_t nanos = Nanos(CLOCK_MONOTONIC);
    const uint64_t after = ReadCounter();
    if (after - before >= shortest) continue;
    shortest = after - before;
    best = {before + (after - before) / 2, nanos};
  }
  return best;
}

}  // namespace

SystemClock::SystemClock() {
  const Reading begin = ReadBoth();
  while (Nanos(CLOCK_MONOTONIC) - begin.nanos < kCalibrationNanos) {
  }
  const Reading end = ReadBoth();
  ticks_per_micro_ = static_cast<double>(end.ticks - begin.ticks) * 1000 /
                     static_cast<double>(end.nanos - begin.nanos);
}

int64_t SystemClock::WallMicros() { return Nanos(CLOCK_REALTIME) / 1000; }
// CLOCK_MONOTONIC stops while the machine is suspended, so a lease would outlast its successor's
// start. CLOCK_BOOTTIME counts that time. Linux reads both without a system call.
int64_t SystemClock::MonotonicNanos() { return Nanos(CLOCK_BOOTTIME); }
uint64_t SystemClock::Ticks() { return ReadCounter(); }

}  // namespace slotmesh

#include "slots/base/system_clock.h"

#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include <cstdint>

#include "gtest/gtest.h"

namespace {

constexpr int64_t kSuspendedSeconds = 1'000'000'000;

}  // namespace

// Replaces the C library's function with that of a machine that was suspended for a long time.
// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name)
extern "C" int clock_gettime(clockid_t id, timespec* time) noexcept {
  const auto result = static_cast<int>(syscall(SYS_clock_gettime, id, time));
  if (result == 0 && id == CLOCK_BOOTTIME) time->tv_sec += kSuspendedSeconds;
  return result;
}

namespace slotmesh {
namespace {

TEST(SystemClock, Safety07TheClockOfLeasesCountsTheTimeOfASuspension) {
  const int64_t seconds = SystemClock().MonotonicNanos() / 1'000'000'000;
  EXPECT_GE(seconds, kSuspendedSeconds);
  EXPECT_LT(seconds, kSuspendedSeconds * 3 / 2) << "This is the wall clock.";
}

}  // namespace
}  // namespace slotmesh

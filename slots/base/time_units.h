// Factors between the units in which the engine counts time as integers.
#ifndef SLOTMESH_SLOTS_BASE_TIME_UNITS_H_
#define SLOTMESH_SLOTS_BASE_TIME_UNITS_H_

#include <cstdint>

namespace slotmesh {

inline constexpr int64_t kSecondsPerDay = 86'400;
inline constexpr int64_t kMillisPerSecond = 1000;
inline constexpr int64_t kMicrosPerMilli = 1000;
inline constexpr int64_t kMicrosPerSecond = 1'000'000;
inline constexpr int64_t kNanosPerMicro = 1000;
inline constexpr int64_t kNanosPerMilli = 1'000'000;
inline constexpr int64_t kNanosPerSecond = 1'000'000'000;

}  // namespace slotmesh

#endif  // SLOTMESH_SLOTS_BASE_TIME_UNITS_H_

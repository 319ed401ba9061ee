// How much a snapshot may cost the engine before a forked child finishes it.
//
// A fork stops the engine for a time that grows with the process, so the limits grow with it too.
// All functions are pure.
#ifndef SLOTMESH_NODE_SNAPSHOT_SNAPSHOT_LIMITS_H_
#define SLOTMESH_NODE_SNAPSHOT_SNAPSHOT_LIMITS_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "absl/time/time.h"
#include "node/keyspace/entry.h"

namespace slotmesh::node {

// From this weight on, a value is big: encoding it takes about 0.1 ms or more.
inline constexpr size_t kBigWeight = 256 << 10;

// The cost of encoding a value, in bytes copied. It is 0 for a module's value, whose callbacks may
// be slow. Each allocation adds the price of its cache miss.
inline size_t WeightOf(const Entry& entry) {
  constexpr size_t kWeightOfAllocation = 256;
  if (entry.is_string()) return entry.is_integer() ? 0 : entry.string_length();
  if (entry.kind() == ValueKind::kModule) return 0;
  return entry.MemoryUsage(/*samples=*/1) + kWeightOfAllocation * entry.FreeEffort();
}

struct SnapshotLimits {
  // The limits of a process that uses so much memory.
  static SnapshotLimits For(uint64_t used_bytes, bool has_maxmemory) {
    constexpr uint64_t kHealthyBytesPerMilli = 100'000;
    const SnapshotLimits least;
    return {.burst_weight = least.burst_weight + used_bytes / 256,
            .surplus_bytes = std::max(least.surplus_bytes, used_bytes / 64),
            .slow_after = least.slow_after + absl::Milliseconds(used_bytes / kHealthyBytesPerMilli),
            .keeps_flushed_keys = !has_maxmemory};
  }

  // The weight of the big values that writes may save in quick succession. This much takes
  // under a millisecond, and the share of a large process takes less than its fork.
  uint64_t burst_weight = 4 << 20;
  // The bound of SnapshotConsumer::surplus_bytes().
  uint64_t surplus_bytes = 24 << 20;
  // A snapshot of this age is slow, and must not hold up others any longer.
  absl::Duration slow_after = absl::Seconds(5);
  // False if flushed keys would count against maxmemory. Nothing counts their bytes to exempt them.
  bool keeps_flushed_keys = true;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SNAPSHOT_SNAPSHOT_LIMITS_H_

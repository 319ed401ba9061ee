// The samples of a time series, and the limits of the type. Plain values.
#ifndef SLOTMESH_NODE_TIMESERIES_SAMPLE_H_
#define SLOTMESH_NODE_TIMESERIES_SAMPLE_H_

#include <cstddef>
#include <cstdint>

namespace slotmesh::node::timeseries {

// Milliseconds. Commands accept up to kTimestampMax, so a sum of two cannot overflow.
using Timestamp = uint64_t;
inline constexpr Timestamp kTimestampMax = INT64_MAX;

// An uncompressed chunk stores this layout.
struct Sample {
  Timestamp time;
  double value;  // May be NaN.
};

// Includes both ends. It is empty if `from` is after `to`.
struct TimeRange {
  bool empty() const { return from > to; }
  bool Contains(Timestamp time) const { return time >= from && time <= to; }

  Timestamp from = 0;
  Timestamp to = kTimestampMax;
};

enum class Order : uint8_t { kAscending, kDescending };

// The limits of one series.
inline constexpr size_t kLabelsMax = 1024;
inline constexpr size_t kLabelBytesMax = size_t{1} << 20;
inline constexpr size_t kRulesMax = 1024;
inline constexpr size_t kChunksMax = size_t{1} << 24;
// The bounds of CHUNK_SIZE, which are Redis's.
inline constexpr int64_t kChunkBytesMin = 48;
inline constexpr int64_t kChunkBytesMax = 1 << 20;

constexpr bool IsChunkSize(int64_t bytes) {
  return bytes >= kChunkBytesMin && bytes <= kChunkBytesMax && bytes % 8 == 0;
}

}  // namespace slotmesh::node::timeseries

#endif  // SLOTMESH_NODE_TIMESERIES_SAMPLE_H_

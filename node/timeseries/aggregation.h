// Buckets of time, and the aggregators that reduce the samples of one to a value.
//
// Ranges, groups and compaction rules all use the Accumulator, so they agree. Plain values.
#ifndef SLOTMESH_NODE_TIMESERIES_AGGREGATION_H_
#define SLOTMESH_NODE_TIMESERIES_AGGREGATION_H_

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "node/timeseries/sample.h"

namespace slotmesh::node::timeseries {

// The numbers are stored.
enum class Aggregator : uint8_t {
  kMin = 1,
  kMax = 2,
  kSum = 3,
  kAvg = 4,
  kCount = 5,
  kFirst = 6,
  kLast = 7,
  kRange = 8,
  kStdP = 9,
  kStdS = 10,
  kVarP = 11,
  kVarS = 12,
  kTwa = 13,  // The time-weighted average.
  kCountNan = 14,
  kCountAll = 15,
};

// In lower case.
std::string_view NameOf(Aggregator aggregator);
// In any case.
std::optional<Aggregator> AggregatorNamed(std::string_view name);

struct Buckets {
  // The bucket that contains `time`. The first bucket begins at 0, and may be shorter.
  TimeRange Around(Timestamp time) const {
    const uint64_t offset = (time + duration - alignment % duration) % duration;
    return {offset > time ? 0 : time - offset, time + (duration - offset - 1)};
  }

  bool operator==(const Buckets&) const = default;

  uint64_t duration = 1;  // Not 0.
  Timestamp alignment = 0;
};

// The samples of one bucket so far. A rule stores all fields except `origin`.
//
// The samples may also arrive in descending order. "First", "previous" and "next" then follow that
// order.
struct Accumulator {
  // Begins a bucket that is entered at `edge`.
  void Begin(Timestamp edge);
  void Add(std::span<const Sample> samples);
  // Only kTwa uses the arguments: where the bucket is left, and the next number after it.
  double Result(Timestamp edge = 0, const std::optional<Sample>& next = {}) const;

  Aggregator aggregator;
  // For kAvg: the sum has overflowed, so `value` is the mean.
  bool holds_mean = false;
  // The samples that the aggregator accepts. Most ignore NaN.
  uint64_t count = 0;
  // The minimum, the first or last value, the area under the line, or else the sum.
  double value = 0;
  // The maximum, or the sum of squares.
  double second = 0;
  // Variances are computed from the distances to this value. They lose fewer digits if it is near
  // the samples.
  double origin = 0;
  // For kTwa: the start of the area, and the last number, which may be of an earlier bucket.
  Timestamp begin = 0;
  std::optional<Sample> previous = {};
};

}  // namespace slotmesh::node::timeseries

#endif  // SLOTMESH_NODE_TIMESERIES_AGGREGATION_H_

// Reads the samples of a series in either order, a batch at a time.
//
// Thread-compatible. A cursor borrows its store and its filter, which must not change.
#ifndef SLOTMESH_NODE_TIMESERIES_SAMPLE_CURSOR_H_
#define SLOTMESH_NODE_TIMESERIES_SAMPLE_CURSOR_H_

#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "node/timeseries/sample_store.h"

namespace slotmesh::node::timeseries {

// The samples that reads see.
struct SampleView {
  const SampleStore* store;
  Timestamp retained_from = 0;  // Earlier samples have expired, but their chunk may remain.
  // For LATEST: the open bucket of the rule that writes this series. It is after all samples.
  std::optional<Sample> latest = {};
};

// FILTER_BY_TS and FILTER_BY_VALUE.
struct SampleFilter {
  struct Values {
    double min;
    double max;
  };

  std::vector<Timestamp> times;  // Sorted. Empty for all.
  std::optional<Values> values;
};

class SampleCursor {
 public:
  // `filter` may be null.
  SampleCursor(const SampleView& view, TimeRange range, Order order,
               const SampleFilter* filter = nullptr);

  // Empty only at the end. Valid until the next call.
  std::span<const Sample> Next();

 private:
  std::span<Sample> NextUnfiltered();
  std::span<Sample> ReadForward(const Chunk& chunk);
  std::span<Sample> ReadBackward(const Chunk& chunk);
  bool Skips(const Chunk& chunk) const;
  std::span<Sample> Buffer(size_t size);

  const SampleFilter* const filter_;
  const Order order_;
  TimeRange range_;
  std::span<const Chunk* const> chunks_;  // Those that are left.
  std::optional<Chunk::Mark> mark_;  // In the first of them, once an ascending read has begun it.
  std::optional<Sample> latest_;     // Until it is returned.
  Sample single_ = {};
  std::unique_ptr<Sample[]> buffer_;
  size_t buffer_size_ = 0;
};

// The nearest sample on that side of `time` whose value is not NaN.
std::optional<Sample> FindNumberBeyond(const SampleView& view, Timestamp time, Order side,
                                       const SampleFilter* filter = nullptr);

}  // namespace slotmesh::node::timeseries

#endif  // SLOTMESH_NODE_TIMESERIES_SAMPLE_CURSOR_H_

// The rows of a range of one series: its samples, or one value for each aggregator and bucket.
//
// A descending scan has the same rows as an ascending one. Thread-compatible. A scan borrows the
// series and the query, which must not change.
#ifndef SLOTMESH_NODE_TIMESERIES_RANGE_SCAN_H_
#define SLOTMESH_NODE_TIMESERIES_RANGE_SCAN_H_

#include <cstdint>
#include <optional>
#include <span>

#include "absl/container/inlined_vector.h"
#include "node/timeseries/aggregation.h"
#include "node/timeseries/sample_cursor.h"

namespace slotmesh::node::timeseries {

// The most values that one series may add to a reply, and that EMPTY may make up among them.
inline constexpr uint64_t kReplyValuesMax = uint64_t{1} << 25;
inline constexpr uint64_t kEmptyValuesMax = uint64_t{1} << 22;

struct RangeQuery {
  enum class BucketTime : uint8_t { kStart, kMiddle, kEnd };

  TimeRange range;
  Order order = Order::kAscending;
  SampleFilter filter;
  uint64_t rows_max = UINT64_MAX;
  // The following matter only with aggregators.
  Buckets buckets;
  BucketTime bucket_time = BucketTime::kStart;
  // Buckets without samples have rows too, if there are samples on both sides of them.
  bool reports_empty = false;
};

class RangeScan {
 public:
  RangeScan(const SampleView& view, const RangeQuery& query,
            std::span<const Aggregator> aggregators);

  // Moves to the next row. Returns false at the end, or if the scan exceeds a limit.
  bool Next() {
    if (rows_left_ == 0) return false;
    if (!(columns_.empty() ? NextSample() : NextBucket())) return false;
    --rows_left_;
    values_ += row_.size();
    return !exceeds_limit();
  }
  Timestamp time() const { return time_; }
  std::span<const double> row() const { return row_; }
  bool exceeds_limit() const { return values_ > kReplyValuesMax; }

 private:
  bool Fill() {
    if (pending_.empty()) pending_ = cursor_.Next();
    return !pending_.empty();
  }
  bool NextSample() {
    if (!Fill()) return false;
    time_ = pending_.front().time;
    row_.front() = pending_.front().value;
    pending_ = pending_.subspan(1);
    return true;
  }
  bool NextBucket();
  // A time in the bucket that is next, or nothing at the end.
  std::optional<Timestamp> FindBucket();
  bool AdmitEmptyBuckets(Timestamp from);
  // Returns true if an aggregator has accepted a sample.
  bool Accumulate(TimeRange bucket);
  void MakeRow(TimeRange bucket);
  // The nearest number after `passed`, in the scan's order.
  const std::optional<Sample>& Ahead(Timestamp passed);
  void Exceed() { values_ = kReplyValuesMax + 1; }

  const SampleView view_;
  const RangeQuery& query_;
  const bool ascends_;
  SampleCursor cursor_;
  std::span<const Sample> pending_;  // The rest of the cursor's batch.
  absl::InlinedVector<Accumulator, 1> columns_;
  uint64_t rows_left_;
  uint64_t values_ = 0;
  uint64_t empty_values_ = 0;
  Timestamp time_ = 0;
  absl::InlinedVector<double, 4> row_;

  // For kTwa and EMPTY, which look at the numbers around a bucket.
  bool needs_neighbours_ = false;
  std::optional<Sample> behind_;
  std::optional<Sample> ahead_;
  bool has_looked_ahead_ = false;
  std::optional<TimeRange> last_bucket_;
};

}  // namespace slotmesh::node::timeseries

#endif  // SLOTMESH_NODE_TIMESERIES_RANGE_SCAN_H_

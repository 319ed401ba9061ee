#include "node/timeseries/range_scan.h"

#include <algorithm>
#include <cmath>

namespace slotmesh::node::timeseries {
namespace {

bool IsNumber(const Sample& sample) { return !std::isnan(sample.value); }

Order Opposite(Order order) {
  return order == Order::kAscending ? Order::kDescending : Order::kAscending;
}

// An Accumulator takes "first" and "last" in the order of the scan.
Aggregator InOrder(Aggregator aggregator, Order order) {
  if (order == Order::kAscending) return aggregator;
  if (aggregator == Aggregator::kFirst) return Aggregator::kLast;
  return aggregator == Aggregator::kLast ? Aggregator::kFirst : aggregator;
}

}  // namespace

RangeScan::RangeScan(const SampleView& view, const RangeQuery& query,
                     std::span<const Aggregator> aggregators)
    : view_(view),
      query_(query),
      ascends_(query.order == Order::kAscending),
      cursor_(view, query.range, query.order, &query.filter),
      rows_left_(query.range.empty() ? 0 : query.rows_max),
      row_(std::max<size_t>(aggregators.size(), 1)) {
  const TimeRange& range = query.range;
  for (const Aggregator aggregator : aggregators) {
    columns_.push_back({.aggregator = InOrder(aggregator, query.order)});
    // Among several aggregators, kLast can have a row although its bucket has only NaN.
    needs_neighbours_ |= query.reports_empty || aggregator == Aggregator::kTwa ||
                         (aggregator == Aggregator::kLast && aggregators.size() > 1);
  }
  if (needs_neighbours_) {
    behind_ = FindNumberBeyond(view, ascends_ ? range.from : range.to, Opposite(query.order),
                               &query.filter);
  }
  // Plain samples can be counted, so their refusal need not wait until the limit is reached.
  const bool is_plain = columns_.empty() && query.filter.times.empty() && !query.filter.values;
  if (!is_plain || std::min(rows_left_, view.store->size()) <= kReplyValuesMax) return;
  const uint64_t before = view.store->CountBefore(std::max(range.from, view.retained_from));
  if (view.store->CountBefore(range.to + 1) > before + kReplyValuesMax) Exceed();
}

const std::optional<Sample>& RangeScan::Ahead(Timestamp passed) {
  const bool is_passed = ahead_ && (ascends_ ? ahead_->time <= passed : ahead_->time >= passed);
  if (has_looked_ahead_ && !is_passed) return ahead_;
  has_looked_ahead_ = true;
  const auto number = std::ranges::find_if(pending_, IsNumber);
  ahead_ = number != pending_.end() ? *number
                                    : FindNumberBeyond(view_, passed, query_.order, &query_.filter);
  return ahead_;
}

// Counts one empty bucket, but refuses at once if the whole gap is too long.
bool RangeScan::AdmitEmptyBuckets(Timestamp from) {
  const Timestamp edge = ascends_ ? query_.range.to : query_.range.from;
  const Timestamp to = pending_.empty() ? edge : pending_.front().time;
  const uint64_t rows = (ascends_ ? to - from : from - to) / query_.buckets.duration;
  if (std::min(rows, rows_left_) > (kEmptyValuesMax - empty_values_) / row_.size()) {
    Exceed();
    return false;
  }
  if (rows > 0) empty_values_ += row_.size();
  return true;
}

std::optional<Timestamp> RangeScan::FindBucket() {
  const bool has_sample = Fill();
  if (!query_.reports_empty || (!last_bucket_ && !behind_))
    return has_sample ? std::optional(pending_.front().time) : std::nullopt;
  const TimeRange& range = query_.range;
  Timestamp time = ascends_ ? range.from : range.to;
  if (last_bucket_) {
    if (last_bucket_->Contains(ascends_ ? range.to : range.from)) return std::nullopt;
    time = ascends_ ? last_bucket_->to + 1 : last_bucket_->from - 1;
  }
  if (!has_sample && !Ahead(time)) return std::nullopt;
  return AdmitEmptyBuckets(time) ? std::optional(time) : std::nullopt;
}

bool RangeScan::Accumulate(TimeRange bucket) {
  const TimeRange& range = query_.range;
  const Timestamp entry =
      ascends_ ? std::max(bucket.from, range.from) : std::min(bucket.to + 1, range.to);
  const bool has_origin = !pending_.empty() && std::isfinite(pending_.front().value);
  for (Accumulator& column : columns_) {
    column.previous = behind_;
    column.Begin(entry);
    if (has_origin) column.origin = pending_.front().value;
  }
  const auto is_outside = [bucket](const Sample& sample) { return !bucket.Contains(sample.time); };
  while (Fill() && !is_outside(pending_.front())) {
    const auto end =
        is_outside(pending_.back()) ? std::ranges::find_if(pending_, is_outside) : pending_.end();
    const std::span<const Sample> inside(pending_.begin(), end);
    for (Accumulator& column : columns_) column.Add(inside);
    if (needs_neighbours_) {
      const auto number = std::find_if(inside.rbegin(), inside.rend(), IsNumber);
      if (number != inside.rend()) behind_ = *number;
    }
    pending_ = pending_.subspan(inside.size());
  }
  return std::ranges::any_of(columns_, [](const Accumulator& column) { return column.count > 0; });
}

void RangeScan::MakeRow(TimeRange bucket) {
  const TimeRange& range = query_.range;
  const Timestamp passed =
      ascends_ ? std::min(bucket.to, range.to) : std::max(bucket.from, range.from);
  const Timestamp exit = ascends_ ? std::min(bucket.to + 1, range.to) : passed;
  for (size_t i = 0; i < columns_.size(); ++i) {
    const Accumulator& column = columns_[i];
    row_[i] = column.aggregator == Aggregator::kTwa ? column.Result(exit, Ahead(passed))
                                                    : column.Result();
    if (column.count > 0 || column.aggregator != InOrder(Aggregator::kLast, query_.order)) continue;
    // An empty bucket repeats the last value before its start, which may lie before the range.
    const std::optional<Sample> earlier =
        bucket.from < range.from
            ? FindNumberBeyond(view_, bucket.from, Order::kDescending, &query_.filter)
        : ascends_ ? behind_
                   : Ahead(passed);
    if (earlier) row_[i] = earlier->value;
  }
  time_ = bucket.from;
  if (query_.bucket_time == RangeQuery::BucketTime::kMiddle) time_ += query_.buckets.duration / 2;
  if (query_.bucket_time == RangeQuery::BucketTime::kEnd) time_ += query_.buckets.duration;
  time_ = std::min(time_, kTimestampMax);
}

bool RangeScan::NextBucket() {
  while (const std::optional<Timestamp> time = FindBucket()) {
    last_bucket_ = query_.buckets.Around(*time);
    if (!Accumulate(*last_bucket_) && !query_.reports_empty) continue;
    MakeRow(*last_bucket_);
    return true;
  }
  return false;
}

}  // namespace slotmesh::node::timeseries

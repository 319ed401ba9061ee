#include "node/timeseries/rule.h"

#include <algorithm>
#include <cmath>

namespace slotmesh::node::timeseries {
namespace {

Accumulator AccumulateBucket(const SampleView& source, Aggregator aggregator, TimeRange bucket) {
  Accumulator accumulator = {.aggregator = aggregator, .begin = bucket.from};
  if (aggregator == Aggregator::kTwa)
    accumulator.previous = FindNumberBeyond(source, bucket.from, Order::kDescending);
  SampleCursor cursor(source, bucket, Order::kAscending);
  for (auto batch = cursor.Next(); !batch.empty(); batch = cursor.Next()) accumulator.Add(batch);
  return accumulator;
}

// Calculates the bucket of `time` again. A closed one goes into *changes.
void Recalculate(Rule& rule, const SampleView& source, Timestamp time, TargetChanges* changes) {
  const TimeRange bucket = rule.buckets.Around(time);
  const Accumulator accumulator = AccumulateBucket(source, rule.aggregator(), bucket);
  const Timestamp open_from =
      rule.state.open.value_or(rule.buckets.Around(source.store->last().time)).from;
  if (bucket.from == open_from) rule.state = {bucket, accumulator};
  if (bucket.from >= open_from) return;
  TargetChange& change = changes->emplace_back(TargetChange{.range = {bucket.from, bucket.from}});
  if (accumulator.count == 0) return;
  const bool interpolates = rule.aggregator() == Aggregator::kTwa;
  change.value = accumulator.Result(
      bucket.to + 1,
      interpolates ? FindNumberBeyond(source, bucket.to, Order::kAscending) : std::nullopt);
}

// Calculates the first and last bucket of the changed range again. A time-weighted average also
// depends on the numbers next to its bucket, so their buckets follow.
void RecalculateEdges(Rule& rule, const SampleView& source, TimeRange changed,
                      TargetChanges* changes) {
  const TimeRange first = rule.buckets.Around(changed.from);
  const TimeRange last = rule.buckets.Around(changed.to);
  Recalculate(rule, source, first.from, changes);
  if (last.from != first.from) Recalculate(rule, source, last.from, changes);
  if (rule.aggregator() != Aggregator::kTwa) return;
  const std::optional<Sample> before = FindNumberBeyond(source, changed.from, Order::kDescending);
  // The target is more exact than a bucket that has lost samples.
  if (before && before->time < first.from &&
      rule.buckets.Around(before->time).from >= source.retained_from)
    Recalculate(rule, source, before->time, changes);
  const Timestamp after =
      FindNumberBeyond(source, changed.to, Order::kAscending).value_or(source.store->last()).time;
  if (after > last.to) Recalculate(rule, source, after, changes);
}

}  // namespace

std::optional<Sample> Rule::Latest() const {
  const bool has_value = state.accumulator.count > 0 || aggregator() == Aggregator::kCountNan;
  if (!state.open || !has_value) return std::nullopt;
  return Sample{state.open->from, state.accumulator.Result()};
}

std::optional<Timestamp> Rule::EarliestChange(Timestamp time, bool appends) const {
  if (appends && (!state.open || state.open->Contains(time))) return std::nullopt;
  if (appends && time > state.open->to) return state.open->from;
  if (aggregator() == Aggregator::kTwa) return 0;
  if (state.open && state.open->Contains(time)) return std::nullopt;
  return buckets.Around(time).from;
}

TargetChanges Rule::OnAppended(const SampleView& source, Sample sample) {
  // A deletion can leave a bucket open that is after all samples.
  if (state.open && sample.time < state.open->from) return OnChanged(source, sample.time);
  TargetChanges changes;
  Accumulator& accumulator = state.accumulator;
  if (!state.open || sample.time > state.open->to) {
    if (state.open && accumulator.count > 0) {
      const std::optional<Sample> next =
          std::isnan(sample.value) ? std::nullopt : std::optional(sample);
      changes.push_back(
          {*state.open, accumulator.Result(state.open->to + 1, next), /*closes_bucket=*/true});
    }
    state.open = buckets.Around(sample.time);
    accumulator.Begin(state.open->from);
  }
  accumulator.Add({&sample, 1});
  return changes;
}

TargetChanges Rule::OnChanged(const SampleView& source, Timestamp time) {
  TargetChanges changes;
  RecalculateEdges(*this, source, {time, time}, &changes);
  return changes;
}

TargetChanges Rule::OnErased(const SampleView& source, TimeRange range) {
  TargetChanges changes = {{.range = {buckets.Around(range.from).from, range.to}}};
  if (source.store->empty()) {
    Reopen(source);
    return changes;
  }
  // As in Redis, an earlier bucket opens again. One that has lost samples stays in the target.
  const TimeRange latest = buckets.Around(source.store->last().time);
  const bool open_is_gone = state.open && latest.from < state.open->from;
  if (open_is_gone && latest.from >= source.retained_from) {
    Reopen(source);
    changes.push_back({.range = {latest.from, latest.from}});
  } else if (open_is_gone) {
    Recalculate(*this, source, state.open->from, &changes);
  }
  RecalculateEdges(*this, source, range, &changes);
  return changes;
}

void Rule::Reopen(const SampleView& source) {
  state = {.accumulator = {.aggregator = aggregator()}};
  if (source.store->empty()) return;
  state.open = buckets.Around(source.store->last().time);
  state.accumulator = AccumulateBucket(source, aggregator(), *state.open);
}

}  // namespace slotmesh::node::timeseries

// A compaction rule, which aggregates the buckets of its *source* series into a *target* series.
//
// The bucket of the latest sample is *open*. The rule accumulates it as samples arrive, so the
// source's retention may be shorter than a bucket. The target gets it when a later bucket opens.
// After any other change, the rule calculates the affected buckets again from the source.
//
// A rule only says what must change in the target. It may be moved with memcpy. Thread-compatible.
#ifndef SLOTMESH_NODE_TIMESERIES_RULE_H_
#define SLOTMESH_NODE_TIMESERIES_RULE_H_

#include <optional>
#include <string_view>

#include "absl/container/inlined_vector.h"
#include "node/records/block.h"
#include "node/timeseries/aggregation.h"
#include "node/timeseries/sample_cursor.h"

namespace slotmesh::node::timeseries {

// The target gets the value at the start of the range, or else loses its samples in the range.
struct TargetChange {
  TimeRange range;
  std::optional<double> value = {};
  bool closes_bucket = false;
};
using TargetChanges = absl::InlinedVector<TargetChange, 2>;

struct Rule {
  struct State {
    std::optional<TimeRange> open;  // Nothing until the first sample since the rule was made.
    Accumulator accumulator;
  };

  Rule(std::string_view target, Aggregator aggregator, Buckets rule_buckets)
      : block(Block::CopyOf(target)),
        buckets(rule_buckets),
        state{.accumulator = {.aggregator = aggregator}} {}

  std::string_view target() const { return block.view(); }
  Aggregator aggregator() const { return state.accumulator.aggregator; }
  // The open bucket's value so far, if it has one.
  std::optional<Sample> Latest() const;
  // The earliest timestamp in the target that a write to the source at `time` can change. Nothing
  // if the target stays as it is.
  std::optional<Timestamp> EarliestChange(Timestamp time, bool appends) const;

  // Call one of these three after each change of the source.
  TargetChanges OnAppended(const SampleView& source, Sample sample);
  TargetChanges OnChanged(const SampleView& source, Timestamp time);
  // `source` has the retention of before the deletion.
  TargetChanges OnErased(const SampleView& source, TimeRange range);
  // Opens the bucket of the source's latest sample, with all its samples.
  void Reopen(const SampleView& source);

  Block block;  // The target's name.
  Buckets buckets;
  State state;
};

}  // namespace slotmesh::node::timeseries

#endif  // SLOTMESH_NODE_TIMESERIES_RULE_H_

// Parses a range and its options, for the commands that read one or many series.
//
// As in Redis, options may stand in any order, and unknown words are ignored. Grafana sends one.
// Pure.
#ifndef SLOTMESH_NODE_COMMANDS_TIMESERIES_RANGE_WORDS_H_
#define SLOTMESH_NODE_COMMANDS_TIMESERIES_RANGE_WORDS_H_

#include <cstddef>
#include <optional>
#include <span>
#include <string_view>

#include "absl/container/inlined_vector.h"
#include "absl/status/statusor.h"
#include "node/resp/args.h"
#include "node/timeseries/range_scan.h"

namespace slotmesh::node::timeseries {

inline constexpr size_t kAggregatorsMax = 16;  // For one series, as in Redis.
using Aggregators = absl::InlinedVector<Aggregator, kAggregatorsMax>;

struct RangeRequest {
  // Empty without AGGREGATION.
  std::span<const Aggregator> AggregatorsOf(size_t key) const {
    return aggregators.empty() ? std::span<const Aggregator>() : aggregators[key];
  }

  RangeQuery query;
  bool latest = false;
  absl::InlinedVector<Aggregators, 1> aggregators;  // For each key, or none.
};

absl::StatusOr<TimeRange> ParseTimeRange(std::string_view from, std::string_view to);
absl::StatusOr<Aggregators> ParseAggregators(std::string_view word);
absl::StatusOr<uint64_t> ParseBucketDuration(std::string_view word);

class RangeParser {
 public:
  // AGGREGATION has a word for each of the keys. `command` is the row's name. Borrows the words.
  RangeParser(std::string_view command, Order order, size_t keys = 1)
      : command_(command), keys_(keys) {
    request_.query.order = order;
  }

  // True for the keywords that may follow a list of names.
  static bool IsKeyword(std::string_view word);

  absl::Status TakeRange(Args* words);
  // Removes one option or one unknown word. REQUIRES: a word is left.
  absl::Status TakeOption(Args* words);
  absl::StatusOr<RangeRequest> Finish();
  // All three, for words that have nothing else.
  absl::StatusOr<RangeRequest> Parse(Args words);

 private:
  absl::Status TakeAggregation(Args* words);
  absl::Status TakeBucketTime(Args* words);
  absl::Status Align(std::string_view word);

  const std::string_view command_;
  const size_t keys_;
  std::string_view from_;
  std::string_view to_;
  std::optional<std::string_view> align_;
  RangeRequest request_;
};

}  // namespace slotmesh::node::timeseries

#endif  // SLOTMESH_NODE_COMMANDS_TIMESERIES_RANGE_WORDS_H_

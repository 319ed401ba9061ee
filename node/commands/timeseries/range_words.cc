#include "node/commands/timeseries/range_words.h"

#include <algorithm>
#include <utility>

#include "node/commands/timeseries/series_errors.h"
#include "node/resp/numbers.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node::timeseries {
namespace {

std::string_view TakeWord(Args* words) {
  const std::string_view word = words->front();
  words->remove_prefix(1);
  return word;
}

std::optional<Timestamp> ParseTimestamp(std::string_view word) {
  const std::optional<int64_t> time = ParseInt64(word);
  return time && *time >= 0 ? std::optional<Timestamp>(*time) : std::nullopt;
}

bool IsEither(std::string_view word, std::string_view sign, std::string_view name) {
  return word == sign || EqualsIgnoreCase(word, name);
}

absl::Status TakeCount(Args* words, RangeQuery* query) {
  if (words->empty()) return SeriesError("COUNT argument is missing");
  const std::optional<int64_t> count = ParseInt64(TakeWord(words));
  if (!count) return SeriesError("Couldn't parse COUNT");
  if (*count <= 0) return SeriesError("Invalid COUNT value");
  query->rows_max = *count;
  return absl::OkStatus();
}

absl::Status TakeTimes(Args* words, SampleFilter* filter) {
  std::vector<Timestamp> times;
  for (; !words->empty(); words->remove_prefix(1)) {
    const std::optional<Timestamp> time = ParseTimestamp(words->front());
    if (!time) break;
    times.push_back(*time);
  }
  if (times.empty()) return SeriesError("FILTER_BY_TS one or more arguments are missing");
  std::ranges::sort(times);
  filter->times = std::move(times);
  return absl::OkStatus();
}

absl::Status TakeValues(Args* words, SampleFilter* filter) {
  if (words->size() < 2) return SeriesError("FILTER_BY_VALUE one or more arguments are missing");
  const std::optional<double> min = ParseDouble(TakeWord(words));
  if (!min) return SeriesError("Couldn't parse MIN");
  const std::optional<double> max = ParseDouble(TakeWord(words));
  if (!max) return SeriesError("Couldn't parse MAX");
  filter->values = {*min, *max};
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<TimeRange> ParseTimeRange(std::string_view from, std::string_view to) {
  const std::optional<Timestamp> first = from == "-" ? 0 : ParseTimestamp(from);
  if (!first) return SeriesError("wrong fromTimestamp");
  const std::optional<Timestamp> last = to == "+" ? kTimestampMax : ParseTimestamp(to);
  if (!last) return SeriesError("wrong toTimestamp");
  return TimeRange{*first, *last};
}

absl::StatusOr<Aggregators> ParseAggregators(std::string_view word) {
  Aggregators aggregators;
  for (size_t begin = 0; begin <= word.size();) {
    const size_t end = std::min(word.find(',', begin), word.size());
    if (end == begin && !word.empty()) return SeriesError("Empty aggregation type in list");
    if (aggregators.size() == kAggregatorsMax) return SeriesError("Too many aggregation types");
    const std::optional<Aggregator> aggregator = AggregatorNamed(word.substr(begin, end - begin));
    if (!aggregator) return SeriesError("Unknown aggregation type");
    aggregators.push_back(*aggregator);
    begin = end + 1;
  }
  return aggregators;
}

absl::StatusOr<uint64_t> ParseBucketDuration(std::string_view word) {
  const std::optional<int64_t> duration = ParseInt64(word);
  if (!duration) return SeriesError("Couldn't parse AGGREGATION");
  if (*duration <= 0) return SeriesError("bucketDuration must be greater than zero");
  return *duration;
}

bool RangeParser::IsKeyword(std::string_view word) {
  constexpr std::string_view kKeywords[] = {"LATEST", "FILTER_BY_TS", "FILTER_BY_VALUE",
                                            "COUNT",  "ALIGN",        "AGGREGATION"};
  return std::ranges::any_of(kKeywords,
                             [&](std::string_view one) { return EqualsIgnoreCase(word, one); });
}

absl::Status RangeParser::TakeRange(Args* words) {
  if (words->size() < 2) return ArityError(command_);
  from_ = TakeWord(words);
  to_ = TakeWord(words);
  ASSIGN_OR_RETURN(request_.query.range, ParseTimeRange(from_, to_));
  return absl::OkStatus();
}

absl::Status RangeParser::TakeAggregation(Args* words) {
  const auto is_integer = [](std::string_view word) { return ParseInt64(word).has_value(); };
  const size_t names = std::ranges::find_if(*words, is_integer) - words->begin();
  if (keys_ > 1 && names != keys_ && names < words->size())
    return SeriesError("the number of AGGREGATION arguments must be equal to numkeys");
  ASSIGN_OR_RETURN(request_.query.buckets.duration,
                   ParseBucketDuration(keys_ < words->size() ? (*words)[keys_] : ""));
  request_.aggregators.resize(keys_);
  for (Aggregators& aggregators : request_.aggregators) {
    ASSIGN_OR_RETURN(aggregators, ParseAggregators(TakeWord(words)));
  }
  words->remove_prefix(1);
  return absl::OkStatus();
}

absl::Status RangeParser::TakeBucketTime(Args* words) {
  using enum RangeQuery::BucketTime;
  if (words->empty()) return ArityError(command_);
  const std::string_view word = TakeWord(words);
  const bool is_end = IsEither(word, "+", "END");
  const bool is_middle = IsEither(word, "~", "MID");
  if (!is_end && !is_middle && !IsEither(word, "-", "START"))
    return SeriesError("unknown BUCKETTIMESTAMP parameter");
  request_.query.bucket_time = is_end ? kEnd : is_middle ? kMiddle : kStart;
  return absl::OkStatus();
}

absl::Status RangeParser::TakeOption(Args* words) {
  RangeQuery& query = request_.query;
  const std::string_view word = TakeWord(words);
  const auto is = [word](std::string_view keyword) { return EqualsIgnoreCase(word, keyword); };
  if (is("AGGREGATION")) return TakeAggregation(words);
  if (is("COUNT")) return TakeCount(words, &query);
  if (is("FILTER_BY_TS")) return TakeTimes(words, &query.filter);
  if (is("FILTER_BY_VALUE")) return TakeValues(words, &query.filter);
  if (is("BUCKETTIMESTAMP")) return TakeBucketTime(words);
  if (is("ALIGN")) {
    if (words->empty()) return ArityError(command_);
    align_ = TakeWord(words);
  }
  request_.latest |= is("LATEST");
  query.reports_empty |= is("EMPTY");
  return absl::OkStatus();
}

absl::Status RangeParser::Align(std::string_view word) {
  RangeQuery& query = request_.query;
  std::optional<Timestamp> alignment = ParseTimestamp(word);
  if (IsEither(word, "-", "START")) alignment = query.range.from;
  if (IsEither(word, "+", "END")) alignment = query.range.to;
  if (!alignment) return SeriesError("unknown ALIGN parameter");
  if (request_.aggregators.empty())
    return SeriesError("ALIGN parameter can only be used with AGGREGATION");
  if (from_ == "-" && IsEither(word, "-", "START"))
    return SeriesError("start alignment can only be used with explicit start timestamp");
  if (to_ == "+" && IsEither(word, "+", "END"))
    return SeriesError("end alignment can only be used with explicit end timestamp");
  query.buckets.alignment = *alignment;
  return absl::OkStatus();
}

absl::StatusOr<RangeRequest> RangeParser::Finish() {
  if (align_) RETURN_IF_ERROR(Align(*align_));
  return std::move(request_);
}

absl::StatusOr<RangeRequest> RangeParser::Parse(Args words) {
  RETURN_IF_ERROR(TakeRange(&words));
  while (!words.empty()) RETURN_IF_ERROR(TakeOption(&words));
  return Finish();
}

}  // namespace slotmesh::node::timeseries

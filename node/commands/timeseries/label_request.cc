#include "node/commands/timeseries/label_request.h"

#include <algorithm>
#include <utility>

#include "node/commands/timeseries/option_words.h"
#include "node/commands/timeseries/series_errors.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node::timeseries {
namespace {

absl::Status TakeSelectedLabels(Args* words, LabelRequest* request) {
  const auto ends_list = [](std::string_view word) {
    return RangeParser::IsKeyword(word) || EqualsIgnoreCase(word, "WITHLABELS") ||
           EqualsIgnoreCase(word, "EXCLUDEEMPTY");
  };
  const size_t count = std::ranges::find_if(*words, ends_list) - words->begin();
  if (count == 0) return SeriesError("SELECT_LABELS should have at least 1 parameter");
  if (count > kLabelsMax) return TooManyLabels();
  request->selected_labels = words->first(count);
  words->remove_prefix(count);
  return absl::OkStatus();
}

// The words lie between the range and FILTER.
absl::Status ParseReplyOptions(Args words, RangeParser& parser, LabelRequest* request) {
  while (!words.empty()) {
    const auto is = [word = words.front()](std::string_view keyword) {
      return EqualsIgnoreCase(word, keyword);
    };
    if (is("SELECTED_LABELS")) {
      words.remove_prefix(1);
      RETURN_IF_ERROR(TakeSelectedLabels(&words, request));
      continue;
    }
    if (is("GROUPBY")) return SeriesError("GROUPBY should always come after filter");
    request->with_labels |= is("WITHLABELS");
    request->excludes_empty |= is("EXCLUDEEMPTY");
    RETURN_IF_ERROR(parser.TakeOption(&words));
  }
  if (request->with_labels && !request->selected_labels.empty())
    return SeriesError("cannot accept WITHLABELS and SELECT_LABELS together");
  ASSIGN_OR_RETURN(request->range, parser.Finish());
  return absl::OkStatus();
}

// The words follow GROUPBY.
absl::Status ParseGrouping(std::string_view name, Args words, LabelRequest* request) {
  using enum Aggregator;
  if (words.size() != 3 || !EqualsIgnoreCase(words[1], "REDUCE")) return ArityError(name);
  const std::optional<Aggregator> reducer = AggregatorNamed(words[2]);
  // The series of a group have no order.
  if (!reducer || reducer == kFirst || reducer == kLast || reducer == kTwa)
    return SeriesError("Invalid reducer type");
  if (request->range.AggregatorsOf(0).size() > 1)
    return SeriesError("GROUPBY is not allowed when multiple aggregators are specified");
  if (request->excludes_empty) return SeriesError("EXCLUDEEMPTY is not allowed with GROUPBY");
  request->grouping = {words[0], *reducer};
  return absl::OkStatus();
}

// Returns the words of the filter.
absl::StatusOr<Args> ParseSampleQuery(std::string_view name, Args words, LabelRequest* request) {
  const bool has_range = request->command != LabelCommand::kMGet;
  RangeParser parser(
      name, request->command == LabelCommand::kMRevRange ? Order::kDescending : Order::kAscending);
  if (has_range) RETURN_IF_ERROR(parser.TakeRange(&words));
  const std::optional<Args> filter = WordsAfter(words, "FILTER");
  if (!filter) return has_range ? SeriesError("missing FILTER argument") : ArityError(name);
  RETURN_IF_ERROR(
      ParseReplyOptions(words.first(words.size() - filter->size() - 1), parser, request));
  if (!has_range) return *filter;
  const std::optional<Args> grouping = WordsAfter(*filter, "GROUPBY");
  const Args matchers = grouping ? filter->first(filter->size() - grouping->size() - 1) : *filter;
  if (matchers.empty()) return SeriesError("missing labels for filter argument");
  if (grouping) RETURN_IF_ERROR(ParseGrouping(name, *grouping, request));
  return matchers;
}

// Returns the words of the filter, which are none without FILTER.
absl::StatusOr<Args> ParseLabelListing(std::string_view name, Args words, LabelRequest* request) {
  if (words.empty()) return ArityError(name);
  if (EqualsIgnoreCase(words.front(), "VALUES")) {
    if (words.size() < 2) return ArityError(name);
    request->values_of = words[1];
  } else if (!EqualsIgnoreCase(words.front(), "LABELS")) {
    return SeriesError("unknown subtype, must be one of LABELS|VALUES");
  }
  words.remove_prefix(request->values_of ? 2 : 1);
  if (words.empty()) return words;
  if (!EqualsIgnoreCase(words.front(), "FILTER"))
    return SeriesError("unknown argument, expected FILTER");
  if (words.size() == 1) return SeriesError("FILTER given with no filter expressions");
  return words.subspan(1);
}

}  // namespace

absl::StatusOr<LabelRequest> ParseLabelRequest(LabelCommand command, std::string_view name,
                                               Args words) {
  LabelRequest request = {.command = command};
  if (command == LabelCommand::kQueryLabels) {
    ASSIGN_OR_RETURN(words, ParseLabelListing(name, words, &request));
    if (words.empty()) return request;
  } else if (request.reads_samples()) {
    ASSIGN_OR_RETURN(words, ParseSampleQuery(name, words, &request));
  }
  ASSIGN_OR_RETURN(request.filter, LabelFilter::Parse(words));
  return request;
}

}  // namespace slotmesh::node::timeseries

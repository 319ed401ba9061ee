#include "node/timeseries/label_filter.h"

#include <algorithm>
#include <utility>

#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node::timeseries {
namespace {

absl::Status MalformedFilter() { return absl::InvalidArgumentError("TSDB: failed parsing labels"); }

absl::Status FilterTooLarge() {
  return absl::InvalidArgumentError(StrCat("TSDB: a filter may have at most ",
                                           LabelFilter::kMatchersMax, " expressions with ",
                                           LabelFilter::kValuesMax, " values"));
}

// `list` is the text between the parentheses.
absl::Status ParseValueList(std::string_view list, std::vector<std::string_view>* values) {
  if (list.empty()) return absl::OkStatus();
  for (size_t begin = 0; begin <= list.size();) {
    const size_t end = std::min(list.find(',', begin), list.size());
    if (end == begin) return MalformedFilter();
    if (values->size() == LabelFilter::kValuesMax) return FilterTooLarge();
    values->push_back(list.substr(begin, end - begin));
    begin = end + 1;
  }
  std::ranges::sort(*values);
  values->erase(std::unique(values->begin(), values->end()), values->end());
  return absl::OkStatus();
}

absl::StatusOr<LabelMatcher> ParseMatcher(std::string_view word) {
  const size_t equals = word.find('=');
  if (equals == word.npos) return MalformedFilter();
  LabelMatcher matcher = {.name = word.substr(0, equals)};
  matcher.negated = matcher.name.ends_with('!');
  if (matcher.negated) matcher.name.remove_suffix(1);
  if (matcher.name.empty()) return MalformedFilter();
  // Redis also accepts "name==value".
  const std::string_view value =
      word.substr(std::min(word.find_first_not_of('=', equals), word.size()));
  if (value.empty()) {
    matcher.any_value = true;
    matcher.negated = !matcher.negated;
  } else if (!value.starts_with('(')) {
    matcher.values = {value};
  } else {
    if (!value.ends_with(')')) return MalformedFilter();
    RETURN_IF_ERROR(ParseValueList(value.substr(1, value.size() - 2), &matcher.values));
  }
  return matcher;
}

}  // namespace

bool LabelMatcher::Matches(const Labels& labels) const {
  for (const Label label : labels) {
    if (label.name == name && (any_value || std::ranges::binary_search(values, label.value)))
      return !negated;
  }
  return negated;
}

absl::StatusOr<LabelFilter> LabelFilter::Parse(std::span<const std::string_view> words) {
  if (words.size() > kMatchersMax) return FilterTooLarge();
  LabelFilter filter;
  filter.matchers.reserve(words.size());
  size_t values = 0;
  for (const std::string_view word : words) {
    ASSIGN_OR_RETURN(LabelMatcher matcher, ParseMatcher(word));
    values += matcher.values.size();
    if (values > kValuesMax) return FilterTooLarge();
    filter.matchers.push_back(std::move(matcher));
  }
  if (std::ranges::none_of(filter.matchers, &LabelMatcher::selects))
    return absl::InvalidArgumentError("TSDB: please provide at least one matcher");
  return filter;
}

bool LabelFilter::Matches(const Labels& labels) const {
  return std::ranges::all_of(matchers,
                             [&](const LabelMatcher& one) { return one.Matches(labels); });
}

}  // namespace slotmesh::node::timeseries

// The FILTER of a query by label: matchers that must all hold.
//
//   name=value   name=(a,b)    the series has such a label      name=    it lacks the name
//   name!=value  name!=(a,b)   it has no such label             name!=   it has the name
//
// A filter borrows the words that it was parsed from. Thread-compatible.
#ifndef SLOTMESH_NODE_TIMESERIES_LABEL_FILTER_H_
#define SLOTMESH_NODE_TIMESERIES_LABEL_FILTER_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "node/timeseries/labels.h"

namespace slotmesh::node::timeseries {

struct LabelMatcher {
  // True if an index can list the series that it matches.
  bool selects() const { return !negated && !any_value; }
  bool Matches(const Labels& labels) const;

  std::string_view name;
  std::vector<std::string_view> values;  // Sorted, without repeats.
  bool any_value = false;
  bool negated = false;
};

struct LabelFilter {
  static constexpr size_t kMatchersMax = 256;
  static constexpr size_t kValuesMax = 16'384;  // Of all matchers.

  // Fails unless one matcher selects(). The messages are Redis's.
  static absl::StatusOr<LabelFilter> Parse(std::span<const std::string_view> words);
  bool Matches(const Labels& labels) const;

  std::vector<LabelMatcher> matchers;  // Empty for all series that have labels.
};

}  // namespace slotmesh::node::timeseries

#endif  // SLOTMESH_NODE_TIMESERIES_LABEL_FILTER_H_

// Any bytes as the words of a filter, which blanks separate. A matcher that selects must match a
// label with each of its values.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_split.h"
#include "node/timeseries/label_filter.h"
#include "slots/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace slotmesh::node::timeseries;
  const std::vector<std::string> words =
      absl::StrSplit(absl::string_view(reinterpret_cast<const char*>(data), size), ' ');
  const auto filter = LabelFilter::Parse(std::vector<std::string_view>(words.begin(), words.end()));
  if (!filter.ok()) return 0;
  CHECK(!filter->Matches({}));
  for (const LabelMatcher& matcher : filter->matchers) {
    CHECK(!matcher.name.empty());
    for (const std::string_view value : matcher.values) {
      Labels labels;
      if (labels.Add({matcher.name, value})) CHECK_EQ(matcher.Matches(labels), matcher.selects());
    }
  }
  return 0;
}

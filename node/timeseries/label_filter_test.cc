#include "node/timeseries/label_filter.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "node/timeseries/testing/series_helpers.h"
#include "slots/base/strings.h"

namespace slotmesh::node::timeseries {
namespace {

absl::StatusOr<LabelFilter> Parse(const std::vector<std::string_view>& words) {
  return LabelFilter::Parse(words);
}

TEST(LabelFilterTest, EachFormMatchesWhatTheManualSays) {
  const Labels labels = LabelsOf("all 1 room hall room yard url a=b");
  for (const std::string_view word :
       {"room=hall", "room==yard", "room=(x,hall)", "room!=x", "room!=(x,y)", "room!=", "room!=()",
        "floor=", "floor!=1", "url=a=b"})
    EXPECT_TRUE(Parse({"all=1", word})->Matches(labels)) << word;
  for (const std::string_view word : {"room=Hall", "room=(x,y)", "room=()", "room!=yard",
                                      "room!=(x,hall)", "room=", "floor!=", "floor=1"})
    EXPECT_FALSE(Parse({"all=1", word})->Matches(labels)) << word;
}

TEST(LabelFilterTest, RefusesMalformedWordsAndFiltersThatSelectNothing) {
  for (const std::string_view word : {"", "room", "=a", "!=a", "a=(", "a=(b", "a=(b,)", "a=(,b)"})
    EXPECT_EQ(Parse({"all=1", word}).status().message(), "TSDB: failed parsing labels") << word;
  EXPECT_EQ(Parse({"a=", "b!=c", "d!="}).status().message(),
            "TSDB: please provide at least one matcher");
}

TEST(LabelFilterTest, RefusesOnlyBeyondItsLimits) {
  std::vector<std::string_view> words(LabelFilter::kMatchersMax, "a=b");
  EXPECT_TRUE(Parse(words).ok());
  words.emplace_back("a=b");
  EXPECT_FALSE(Parse(words).ok());
  std::string list = "a=(0";
  for (size_t i = 1; i < LabelFilter::kValuesMax; ++i) list += StrCat(",", i);
  EXPECT_TRUE(Parse({list + ")"}).ok());
  EXPECT_FALSE(Parse({list + ",x)"}).ok());
  EXPECT_FALSE(Parse({list + ")", "a=b"}).ok());
}

}  // namespace
}  // namespace slotmesh::node::timeseries

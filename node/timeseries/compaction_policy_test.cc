#include "node/timeseries/compaction_policy.h"

#include <gtest/gtest.h>

namespace slotmesh::node::timeseries {
namespace {

TEST(CompactionPolicyTest, ReadsRulesAndNamesTheirTargetsAsRedisDoes) {
  const std::vector<PolicyRule> rules = *ParseCompactionPolicy("max:1M:1h;std.p:2s:3d:500m;");
  ASSERT_EQ(rules.size(), 2);
  EXPECT_EQ(rules[0].TargetOf("cpu"), "cpu_MAX_60000");
  EXPECT_EQ(rules[0].retention, 3'600'000);
  EXPECT_EQ(rules[1].TargetOf("cpu"), "cpu_STD.P_2000_500");
  EXPECT_EQ(rules[1].retention, 259'200'000);
  EXPECT_EQ(ParseCompactionPolicy("avg:1M:0:0")->at(0).retention, 0);
  EXPECT_TRUE(ParseCompactionPolicy("")->empty());
}

TEST(CompactionPolicyTest, RefusesMalformedRules) {
  for (const std::string_view text :
       {"max", "max:1M", "top:1M:1h", "max:0s:1h", "max:1:1h", "max:1w:1h", "max:-1s:1h",
        "max:1s:1h:1s:1s", "max:999999999999999d:1h"})
    EXPECT_EQ(ParseCompactionPolicy(text), std::nullopt) << text;
}

}  // namespace
}  // namespace slotmesh::node::timeseries

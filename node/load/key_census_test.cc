#include "node/load/key_census.h"

#include <algorithm>
#include <string>

#include "gtest/gtest.h"
#include "node/commands/testing/test_engine.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

class KeyCensusTest : public testing::Test {
 protected:
  void Fill(slots::Slot slot, int keys, size_t value_bytes, const std::string& prefix = "key") {
    Keyspace& keyspace = node_.engine().keyspace;
    for (int i = 0; i < keys; ++i) {
      const std::string key = StrCat(prefix, added_++);
      keyspace.database(0).Insert(keyspace.Hash(key, slot),
                                  Entry::NewString(key, std::string(value_bytes, 'x'), kNoExpiry),
                                  0);
    }
  }
  // Returns the number of steps.
  int Finish() {
    int steps = 0;
    for (; census_.running(); ++steps) census_.Step();
    return steps;
  }

  TestEngine node_{{.cluster = true}};
  KeyCensus census_{node_.engine()};
  int added_ = 0;
};

TEST_F(KeyCensusTest, AWalkTakesSeveralStepsAndFindsOneHugeKey) {
  Fill(1, 30'000, 100);
  Fill(2, 1, 5'000'000);
  census_.Remeasure();
  census_.Step();
  EXPECT_NEAR(census_.percent_measured().value_or(0), 33, 3);
  EXPECT_EQ(census_.age_seconds(), std::nullopt);
  EXPECT_GE(Finish(), 2);
  EXPECT_EQ(census_.percent_measured(), std::nullopt);
  EXPECT_GT(census_.MeasuredBytes(1), 3'000'000U);
  EXPECT_EQ(census_.MeasuredBytes(3), 0U);
  EXPECT_EQ(std::ranges::max(census_.biggest(), {}, &admin::KeyLoad::bytes).name, "key30000");
}

TEST_F(KeyCensusTest, ANewKeyBesideAHugeOneCountsAsOfMeanSize) {
  Fill(1, 10'000, 100);
  Fill(2, 1, 5'000'000);
  census_.Remeasure();
  Finish();
  EXPECT_LT(census_.EstimateBytes(2, 2) - census_.MeasuredBytes(2), 1000U);
  EXPECT_NEAR(census_.EstimateBytes(1, 5000), census_.MeasuredBytes(1) / 2.0, 10'000);
  EXPECT_EQ(census_.EstimateBytes(2, 0), 0U);
}

TEST_F(KeyCensusTest, ASecondCallerGetsAWalkThatBeginsAfterItsCall) {
  Fill(9, 30'000, 10);
  census_.Remeasure();
  census_.Step();
  Fill(1, 1, 1'000'000);
  census_.Remeasure();
  Finish();
  EXPECT_GT(census_.MeasuredBytes(1), 1'000'000U);
}

TEST_F(KeyCensusTest, ALargePrefixKeepsItsSumAmongTooManySmallOnes) {
  Fill(1, 500, 1000, "large:");
  for (int i = 0; i < 5000; ++i) Fill(1, 1, i % 100, StrCat(i, ":"));
  census_.Refresh();
  Finish();
  const admin::CensusReport report = census_.Report();
  ASSERT_EQ(report.prefixes.size(), KeyCensus::kReportedPrefixes);
  EXPECT_EQ(report.prefixes[0].name, "large:");
  EXPECT_EQ(report.prefixes[0].keys, 500U);
  EXPECT_EQ(report.keys, 5500U);
}

TEST_F(KeyCensusTest, AResultIsOutdatedAfterAPauseOrAMove) {
  const auto is_current_after = [this](int64_t millis) {
    node_.AdvanceMillis(millis);
    census_.Refresh();
    const bool current = !census_.percent_refreshed().has_value();
    Finish();
    return current;
  };
  EXPECT_FALSE(is_current_after(0));
  EXPECT_TRUE(is_current_after(KeyCensus::kRestMillis));
  EXPECT_FALSE(is_current_after(KeyCensus::kRestMillis + KeyCensus::kOutdatedMillis + 1));
  census_.Invalidate();
  EXPECT_FALSE(is_current_after(0));
  EXPECT_TRUE(is_current_after(0));
}

TEST_F(KeyCensusTest, RefreshRestsBetweenWalks) {
  Fill(1, 1, 10);
  census_.Refresh();
  EXPECT_EQ(Finish(), 1);
  node_.AdvanceMillis(KeyCensus::kRestMillis - 1);
  census_.Refresh();
  EXPECT_FALSE(census_.running());
  node_.AdvanceMillis(1);
  census_.Refresh();
  EXPECT_TRUE(census_.running());
}

}  // namespace
}  // namespace slotmesh::node

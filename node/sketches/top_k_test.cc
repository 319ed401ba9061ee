#include "node/sketches/top_k.h"

#include <cmath>
#include <string>
#include <string_view>

#include "gtest/gtest.h"
#include "node/sketches/testing/sketch_helpers.h"

namespace slotmesh::node {
namespace {

void IgnoreExpelled(std::string_view) {}

TEST(TopKTest, FindsTheMostFrequentItemsOfASkewedStream) {
  const auto top = *TopK::Create({.k = 10, .shape = {200, 5}}, AdmitAll);
  for (int round = 1; round <= 2000; ++round) {
    for (int item = round; item > 0; --item) {
      if (round % item == 0) top->Add(std::to_string(item), 1, IgnoreExpelled);
    }
  }
  const auto ranking = top->leaders().Ranking();
  ASSERT_EQ(ranking.size(), 10u);
  for (int item = 1; item <= 10; ++item) {
    EXPECT_EQ(ranking[item - 1]->name(), std::to_string(item));
    EXPECT_NEAR(ranking[item - 1]->count, 2000.0 / item, 5);
  }
}

TEST(TopKTest, TakingABucketCostsTheExpectedOccurrencesWithAnyIncrement) {
  constexpr int kTrials = 300;
  double expected = -1;  // The occurrence that empties the bucket counts for the new item.
  for (int count = 1; count <= 30; ++count) expected += std::pow(0.9, -count);
  for (const int increment : {1, 20, 600}) {
    double lost = 0;
    for (int trial = 0; trial < kTrials; ++trial) {
      const auto top = *TopK::Create({.k = 1, .shape = {1, 1}}, AdmitAll);
      top->Add("old", 30, IgnoreExpelled);
      const std::string item = std::to_string(trial);
      for (int i = 0; i < 600; i += increment) top->Add(item, increment, IgnoreExpelled);
      lost += 600 - top->Count(item);
    }
    EXPECT_NEAR(lost / kTrials, expected, expected / 25) << increment;
  }
}

}  // namespace
}  // namespace slotmesh::node

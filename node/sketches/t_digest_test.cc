#include "node/sketches/t_digest.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <random>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "node/sketches/t_digest_estimates.h"
#include "node/sketches/testing/sketch_helpers.h"

namespace slotmesh::node {
namespace {

void ExpectAccurate(const TDigest& digest, const std::vector<double>& sorted) {
  const auto size = static_cast<double>(sorted.size());
  EXPECT_EQ(digest.weight(), size);
  EXPECT_LT(digest.centroids().size(), 100u);
  for (const double quantile : {0.001, 0.01, 0.1, 0.5, 0.9, 0.99, 0.999}) {
    const double position = quantile * size;
    // A centroid at this quantile may be six times as wide.
    const double tolerance = 4 + 0.1 * position * (1 - quantile);
    const auto estimate =
        std::lower_bound(sorted.begin(), sorted.end(), ValueAtPosition(digest, position));
    EXPECT_NEAR(estimate - sorted.begin(), position, tolerance);
    EXPECT_NEAR(PositionOfValue(digest, sorted[static_cast<size_t>(position)]), position,
                tolerance);
  }
}

TEST(TDigestTest, IsAccurateForAnyOrderAndBatchSize) {
  std::mt19937_64 random(1);
  std::vector<double> shuffled(20'000);
  for (double& value : shuffled) value = -std::log(static_cast<double>(random()) * 0x1p-64);
  std::vector<double> sorted = shuffled;
  std::sort(sorted.begin(), sorted.end());
  for (const size_t batch : {1, 10, 100, 5000}) {
    SCOPED_TRACE(batch);
    for (std::vector<double> values : {shuffled, sorted}) {
      TDigest digest(100);
      for (size_t at = 0; at < values.size(); at += batch)
        ASSERT_TRUE(digest.Add({&values[at], batch}).ok());
      ExpectAccurate(digest, sorted);
    }
  }
}

TEST(TDigestTest, HugeValuesDoNotOverflow) {
  std::vector<double> values(100, -1.5e308);
  values.resize(200, 1.5e308);
  TDigest digest(10);
  ASSERT_TRUE(digest.Add(values).ok());
  for (int position = 0; position <= 200; ++position)
    ASSERT_TRUE(std::isfinite(ValueAtPosition(digest, position)));
  EXPECT_NEAR(PositionOfValue(digest, 0), 100, 30);
  EXPECT_NEAR(TrimmedMean(digest, 0, 1), 0, 1e300);
}

TEST(TDigestTest, StaysLoadableUpToTheLimitOfWeight) {
  TDigest digest(1);
  ExerciseSketch(digest, 1, 64);
  while (digest.weight() < TDigest::kWeightMax) {
    const AnySketch copy = LoadSketch({StoredSketch(digest)});
    ASSERT_NE(copy, nullptr);
    ASSERT_TRUE(digest.Merge(static_cast<TDigest&>(*copy)).ok());
  }
  const std::string before = StoredSketch(digest);
  double value = -1;
  EXPECT_TRUE(absl::IsOutOfRange(digest.Add({&value, 1})));
  EXPECT_EQ(StoredSketch(digest), before);
}

}  // namespace
}  // namespace slotmesh::node

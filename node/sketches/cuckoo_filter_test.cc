#include "node/sketches/cuckoo_filter.h"

#include <cstddef>
#include <cstdint>
#include <random>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "gtest/gtest.h"
#include "node/sketches/testing/sketch_helpers.h"

namespace slotmesh::node {
namespace {

TEST(CuckooFilterTest, NeverLosesAnItemThroughGrowthRemovalAndCompaction) {
  for (uint64_t seed = 0; seed < 12; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937_64 random(seed);
    const auto filter =
        *CuckooFilter::Create(CuckooShape::For(64, 1 + seed % 4, 20, seed % 3), AdmitAll);
    std::vector<CuckooFilter::Hash> model;
    for (int step = 0; step < 2000 || !model.empty(); ++step) {
      if (step < 2000 && (model.empty() || random() % 3 != 0)) {
        const auto hash = CuckooFilter::HashOf(std::to_string(random() % 1000));
        if (filter->Add(hash) == FilterAdd::kAdded) {
          model.push_back(hash);
        } else if (filter->scales()) {
          ASSERT_TRUE(filter->Grow(AdmitAll).ok());
        }
      } else {
        std::swap(model[random() % model.size()], model.back());
        ASSERT_TRUE(filter->Contains(model.back()));
        ASSERT_TRUE(filter->Remove(model.back()));
        model.pop_back();
      }
      if (step % 300 == 0) filter->Compact();
      ASSERT_EQ(filter->counts().items, model.size());
    }
    EXPECT_EQ(filter->layers().size(), 1u);
    EXPECT_EQ(filter->ReadChunk(0).find_first_not_of('\0'), std::string_view::npos);
  }
}

TEST(CuckooFilterTest, AFailedInsertionChangesNothing) {
  const auto filter = *CuckooFilter::Create(CuckooShape::For(48, 3, 20, 0), AdmitAll);
  for (int i = 0; i < 200; ++i) {
    const std::string before = StoredSketch(*filter);
    const FilterAdd outcome = filter->Add(CuckooFilter::HashOf(std::to_string(i)));
    ASSERT_EQ(StoredSketch(*filter) == before, outcome == FilterAdd::kFull);
  }
  EXPECT_EQ(filter->counts().items, 48u);
}

TEST(CuckooFilterTest, GrowthEndsAtTheLimitOfLayers) {
  const auto filter = *CuckooFilter::Create(CuckooShape::For(4, 2, 20, 1), AdmitAll);
  for (size_t i = 1; i < kFilterLayersMax; ++i) ASSERT_TRUE(filter->Grow(AdmitAll).ok());
  EXPECT_TRUE(absl::IsOutOfRange(filter->Grow(AdmitAll)));
  EXPECT_NE(LoadSketch({StoredSketch(*filter)}), nullptr);
}

}  // namespace
}  // namespace slotmesh::node

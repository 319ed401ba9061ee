#include "node/sketches/bloom_filter.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>

#include "gtest/gtest.h"
#include "node/sketches/bloom_format.h"
#include "node/sketches/packed.h"
#include "node/sketches/testing/sketch_helpers.h"

namespace slotmesh::node {
namespace {

TEST(BloomFilterTest, AGrownFilterKeepsItsItemsAndItsErrorRate) {
  for (const auto& seed : {std::optional<BloomSeed>(), std::optional(BloomSeed{1})}) {
    const auto filter = *BloomFilter::Create({1000, {2, 0.01}, seed}, AdmitAll);
    const auto hash = [&](int i) { return filter->HashOf(std::to_string(i)); };
    for (int i = 0; i < 15'000; ++i) {
      while (filter->AddIfAbsent(hash(i)) == FilterAdd::kFull)
        ASSERT_TRUE(filter->Grow(AdmitAll).ok());
    }
    EXPECT_EQ(filter->layers().size(), 4u);
    for (int i = 0; i < 15'000; ++i) ASSERT_TRUE(filter->Contains(hash(i)));
    int false_positives = 0;
    for (int i = 1; i <= 50'000; ++i) false_positives += filter->Contains(hash(-i));
    // Valkey's first layer alone has the full rate.
    EXPECT_NEAR(false_positives / 50'000.0, seed ? 0.0185 : 0.0093, 0.002);
  }
}

TEST(BloomFilterTest, SetsTheBitsThatValkeysLibrarySets) {
  BloomSeed seed;
  for (size_t i = 0; i < seed.size(); ++i) seed[i] = static_cast<char>(i);
  const auto filter = *BloomFilter::Create({100, {2, 0.01}, seed}, AdmitAll);
  filter->AddIfAbsent(filter->HashOf("hello world"));
  std::array<uint8_t, 120> expected = {};
  for (const int bit : {33, 51, 839, 890, 941, 32, 787}) expected[bit / 8] |= 1 << bit % 8;
  EXPECT_EQ(filter->layers()[0].block.view().substr(45), PackedBytes(expected));
}

TEST(BloomFilterTest, GrowthEndsBeforeTheErrorRateIsZero) {
  const auto filter = *BloomFilter::Create({1, {1, 0.25}}, AdmitAll);
  while (filter->Grow(AdmitAll).ok()) {
  }
  EXPECT_EQ(filter->layers().back().info.error, std::numeric_limits<double>::denorm_min());
  EXPECT_NE(LoadSketch({StoredSketch(*filter)}), nullptr);
}

TEST(BloomFilterTest, RefusesAStoredLayerWithTooManyHashesOrBits) {
  BloomFilter filter(SketchKind::kBloom, {});
  const auto adopts = [&](uint64_t hashes, uint64_t bits) {
    return filter.AdoptLayer({.hashes = hashes, .capacity = 1, .error = 0.1}, bits,
                             *Block::Zeroed(8));
  };
  EXPECT_TRUE(adopts(BloomFilter::kHashesMax, 64));
  EXPECT_FALSE(adopts(BloomFilter::kHashesMax + 1, 64));
  EXPECT_FALSE(adopts(1, 65));
}

TEST(BloomFilterTest, ALargeLayerHasSeveralChunksAndItsHeaderNeedsAdmission) {
  const auto filter = *BloomFilter::Create({20'000'000, {2, 0.01}}, AdmitAll);
  EXPECT_EQ(filter->ReadChunk(0).size(), kFilterChunkBytesMax);
  EXPECT_EQ(filter->ReadChunk(kFilterChunkBytesMax).size(), 27'569'384 - kFilterChunkBytesMax);
  const auto too_little = [](uint64_t bytes) { return bytes < 27'569'384; };
  EXPECT_TRUE(absl::IsCancelled(BloomFromChunkHeader(ChunkHeaderOf(*filter), too_little).status()));
}

}  // namespace
}  // namespace slotmesh::node

#include "admin/planning/copy_forecast.h"

#include <string>

#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

// A server with 1 MB of overhead, and room for 99,000 keys of 1000 bytes.
InfoFields InfoOfCache(uint64_t keys) {
  return {{"used_memory", std::to_string(1'000'000 + keys * 1000)},
          {"used_memory_dataset", std::to_string(keys * (1000 - kTableBytesPerKey))},
          {"maxmemory", "100000000"},
          {"maxmemory_policy", "allkeys-lru"},
          {"db0", "keys=" + std::to_string(keys) + ",expires=0,avg_ttl=0"}};
}

uint64_t BytesEvictedByCopy(const InfoFields& info, uint64_t bytes, uint64_t replaced_bytes = 0) {
  CopyReceiver receiver = CopyReceiver::OfInfo("node", info, std::nullopt);
  receiver.arrivals[NodeMemory::kHashSlots] = {{bytes / 1000, 0, bytes}, replaced_bytes};
  return receiver.Forecast().bytes;
}

TEST(CopyForecastTest, OnlyTheExcessIsEvicted) {
  EXPECT_EQ(BytesEvictedByCopy(InfoOfCache(50'000), 49'000'000), 0u);
  EXPECT_EQ(BytesEvictedByCopy(InfoOfCache(50'000), 50'000'000), 1'000'000u);
  EXPECT_EQ(BytesEvictedByCopy({}, 500'000'000), 0u);
}

TEST(CopyForecastTest, ReplacedKeysFreeAtMostWhatTheDestinationHolds) {
  EXPECT_EQ(BytesEvictedByCopy(InfoOfCache(99'000), 99'000'000, 99'000'000), 0u);
  EXPECT_EQ(BytesEvictedByCopy(InfoOfCache(1000), 200'000'000, 200'000'000), 101'000'000u);
}

TEST(CopyForecastTest, OnlyACacheThatEvictsAnywayTakesAFewKeysMore) {
  InfoFields info = InfoOfCache(99'000);
  EXPECT_EQ(BytesEvictedByCopy(info, 5000), 5000u);
  info["evicted_keys"] = "1";
  EXPECT_EQ(BytesEvictedByCopy(info, 5000), 0u);
  EXPECT_EQ(BytesEvictedByCopy(info, 2'000'000), 2'000'000u);
}

TEST(CopyForecastTest, AWholeDatabaseMeetsItsOwnLimit) {
  CopyReceiver receiver = CopyReceiver::OfInfo("node", InfoOfCache(0), std::nullopt);
  receiver.arrivals[20'000].pool = {30, 0, 3000, {1000, ""}};
  EXPECT_EQ(receiver.Forecast().keys, 20u);
}

TEST(CopyForecastTest, AFullCacheFitsIntoAnEqualNodeWhateverTheSampleSays) {
  InfoFields info = InfoOfCache(99'000);
  EXPECT_EQ(EstimateCopiedBytes(info, 900'000'000, false), 49'500'000u);
  info["slotmesh_version"] = "1";
  EXPECT_EQ(BytesEvictedByCopy(InfoOfCache(0), EstimateCopiedBytes(info, 900'000'000, false)), 0u);
}

TEST(CopyForecastTest, TheSampleDecidesOnlyOnASharedServer) {
  EXPECT_EQ(EstimateCopiedBytes(InfoOfCache(99'000), 1000, true), 500u);
  EXPECT_GT(EstimateCopiedBytes(InfoOfCache(99'000), 1000, false), 45'000'000u);
}

}  // namespace
}  // namespace slotmesh::admin

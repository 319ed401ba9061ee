#include "admin/planning/eviction_forecast.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

constexpr slots::Slot kForecastDatabase = slots::kSlotCount;

// A node at its limit. A tenth of its keys expire.
NodeMemory FullNode(const std::string& policy) {
  return {.used_bytes = 10'000'000,
          .limit = {10'000'000, policy},
          .pools = {{NodeMemory::kHashSlots, {8000, 800, 8'000'000}}}};
}

Overflow AfterLimit(const NodeMemory& before, const slots::DatabaseLimit& limit) {
  NodeMemory after = before;
  after.limit = limit;
  return ForecastOverflow("a", before, after);
}

TEST(EvictionForecastTest, ThePolicyDecidesWhatALowerLimitCosts) {
  const NodeMemory node = FullNode("noeviction");
  const Overflow all = AfterLimit(node, {6'000'000, "allkeys-lru"});
  EXPECT_EQ(DescribeEvictedKeys({all}),
            "this change evicts about 4000 keys (4.00 MB) on a (10.0 MB for a limit of 6.00 MB)");
  EXPECT_EQ(DescribeRefusedWrites({all}), "");
  const Overflow expiring = AfterLimit(node, {6'000'000, "volatile-ttl"});
  EXPECT_EQ(expiring.keys, 800);
  EXPECT_TRUE(expiring.refuses_writes);
  const Overflow none = AfterLimit(node, {6'000'000, "noeviction"});
  EXPECT_EQ(DescribeEvictedKeys({none}), "");
  EXPECT_THAT(DescribeRefusedWrites({none}), testing::HasSubstr("OOM on a"));
}

TEST(EvictionForecastTest, ANodeAboveItsLimitCountsOnlyWhatTheChangeAdds) {
  NodeMemory node = FullNode("allkeys-lru");
  node.used_bytes += 50'000;
  EXPECT_EQ(AfterLimit(node, {10'000'000, "allkeys-lfu"}).keys, 0);
  EXPECT_EQ(AfterLimit(node, {10'000'001, "allkeys-lru"}).keys, 0);
  EXPECT_EQ(AfterLimit(node, {0, "allkeys-lru"}).keys, 0);
  EXPECT_EQ(AfterLimit(node, {9'000'000, "allkeys-lru"}).keys, 1000);
  node.limit.policy = "noeviction";
  EXPECT_FALSE(AfterLimit(node, node.limit).refuses_writes);
  EXPECT_EQ(AfterLimit(node, {10'000'000, "allkeys-lru"}).keys, 50);
}

TEST(EvictionForecastTest, AWholeDatabaseFollowsItsOwnPolicyOrThatOfItsNode) {
  NodeMemory node{.limit = {0, "noeviction"}};
  node.Add(kForecastDatabase, {100, 0, 100'000, {60'000, ""}});
  EXPECT_EQ(AfterLimit(node, {0, "allkeys-lru"}).keys, 40);
  node.pools[kForecastDatabase].limit = {0, "noeviction"};
  EXPECT_EQ(AfterLimit(node, {1, "allkeys-lru"}).keys, 0);
  node.pools[kForecastDatabase].limit = {0, "allkeys-lru"};
  EXPECT_EQ(AfterLimit(node, {50'000, "noeviction"}).keys, 50);
}

TEST(EvictionForecastTest, ALongListIsCutAndATinyLimitGetsAHint) {
  const std::vector<Overflow> all(100, AfterLimit(FullNode("allkeys-lru"), {8, "allkeys-lru"}));
  EXPECT_THAT(
      DescribeEvictedKeys(all),
      testing::ContainsRegex("about 800000 keys.* and on 95 more nodes. A size without a unit"));
}

}  // namespace
}  // namespace slotmesh::admin

#include "admin/planning/load_plan.h"

#include <algorithm>
#include <random>
#include <vector>

#include "admin/planning/testing/skewed_shards.h"
#include "gossip/sim/seeds.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

constexpr LoadGoal kEvenMemory{LoadMetric::kMemory, 5, 2.5};
constexpr LoadGoal kEvenCpu{LoadMetric::kCpu, 5, 2.5};

double CostOfSlot(const SlotLoad& load, LoadMetric by) {
  return static_cast<double>(by == LoadMetric::kCpu ? load.cpu_nanos : load.bytes);
}

// Fails if a move takes a slot that its source did not have at the start, or misstates its bytes.
std::vector<ShardCosts> ShardsAfter(std::vector<ShardCosts> shards, const Plan& plan) {
  slots::SlotSet moved;
  for (const Move& move : plan) {
    ShardCosts& from = *std::ranges::find(shards, move.from, &ShardCosts::shard);
    ShardCosts& to = *std::ranges::find(shards, move.to, &ShardCosts::shard);
    EXPECT_TRUE((from.owned - moved).ContainsAll(move.slots));
    moved |= move.slots;
    from.owned -= move.slots;
    to.owned |= move.slots;
    uint64_t bytes = 0;
    for (const SlotLoad& load : from.slots) {
      if (move.slots.Contains(load.slot)) bytes += to.slots.emplace_back(load).bytes;
    }
    std::erase_if(from.slots, [&](const SlotLoad& load) { return move.slots.Contains(load.slot); });
    std::ranges::sort(to.slots, {}, &SlotLoad::slot);
    EXPECT_EQ(move.bytes, bytes);
  }
  return shards;
}

double BytesMoved(const Plan& plan) {
  double bytes = 0;
  for (const Move& move : plan) bytes += static_cast<double>(move.bytes);
  return bytes;
}

double BusiestOverShare(const LoadPlan& plan, double ShardBalance::*when) {
  double worst = 0;
  for (const ShardBalance& shard : plan.shards) {
    if (shard.share > 0) worst = std::max(worst, shard.*when / shard.share);
  }
  return worst;
}

// The bytes that must move until no shard has more than `level`, if slots could be split.
double LeastBytes(const std::vector<ShardCosts>& shards, LoadMetric by, double level) {
  double bytes = 0;
  for (ShardCosts shard : shards) {
    double excess = -level;
    for (const SlotLoad& load : shard.slots) excess += CostOfSlot(load, by);
    std::ranges::sort(shard.slots, {}, [by](const SlotLoad& load) {
      return static_cast<double>(load.bytes) / CostOfSlot(load, by);
    });
    for (auto load = shard.slots.begin(); excess > 0; excess -= CostOfSlot(*load++, by))
      bytes += static_cast<double>(load->bytes) * std::min(1.0, excess / CostOfSlot(*load, by));
  }
  return bytes;
}

std::vector<ShardCosts> FirstShardHeavy() {
  return EqualRanges(4, [](int shard, slots::Slot) {
    return SlotLoad{.bytes = shard == 0 ? 5000U : 1000U, .cpu_nanos = 1000};
  });
}

TEST(PlanByLoad, SkewedShardsEndEvenWithFewBytesAndThenStay) {
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(6);
  for (uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    for (const LoadGoal& goal : {kEvenMemory, kEvenCpu}) {
      SCOPED_TRACE(testing::Message() << "seed " << seed << ", by " << static_cast<int>(goal.by));
      const std::vector<ShardCosts> shards = SkewedShards(4, seed, /*shape=*/2);
      const LoadPlan plan = PlanByLoad(shards, goal);
      const double busiest = BusiestOverShare(plan, &ShardBalance::after);
      EXPECT_LE(busiest, 1.03);
      EXPECT_LE(BytesMoved(plan.moves),
                1.3 * LeastBytes(shards, goal.by, busiest * plan.shards[0].share));
      EXPECT_TRUE(PlanByLoad(ShardsAfter(shards, plan.moves), goal).moves.empty());
    }
  }
}

TEST(PlanByLoad, EqualSlotsMoveAsRanges) {
  const std::vector<ShardCosts> shards = FirstShardHeavy();
  const LoadPlan plan = PlanByLoad(shards, kEvenMemory);
  size_t ranges = 0;
  for (const ShardCosts& shard : ShardsAfter(shards, plan.moves))
    ranges += shard.owned.Ranges().size();
  EXPECT_LE(ranges, 7);
  EXPECT_LE(BusiestOverShare(plan, &ShardBalance::after), 1.03);
  EXPECT_TRUE(PlanByLoad(shards, kEvenCpu).moves.empty());
}

TEST(PlanByLoad, AFewSmallKeysAreEvenedOutToo) {
  const std::vector<ShardCosts> shards = EqualRanges(2, [](int shard, slots::Slot slot) {
    return SlotLoad{.bytes = shard == 0 && slot % 410 == 0 ? 100U : 0U};
  });
  const LoadPlan plan = PlanByLoad(shards, kEvenMemory);
  EXPECT_LT(BusiestOverShare(plan, &ShardBalance::after), 1.1);
  EXPECT_EQ(BytesMoved(plan.moves), 1000);
}

TEST(PlanByLoad, WeightsSetTheSharesAndZeroEmptiesAShard) {
  std::vector<ShardCosts> shards = FirstShardHeavy();
  shards[1].weight = 2;
  shards[3].weight = 0;
  const LoadPlan plan = PlanByLoad(shards, kEvenMemory);
  EXPECT_TRUE(ShardsAfter(shards, plan.moves)[3].owned.empty());
  EXPECT_NEAR(plan.shards[1].after / plan.shards[0].after, 2, 0.11);
  EXPECT_NEAR(plan.shards[2].after / plan.shards[0].after, 1, 0.06);
}

TEST(PlanByLoad, AFullShardTakesOnlyWhatFitsAndTheOthersShareTheRest) {
  std::vector<ShardCosts> shards = FirstShardHeavy();
  shards[1].room_bytes = 100'000;
  const LoadPlan plan = PlanByLoad(shards, kEvenMemory);
  EXPECT_LE(plan.shards[1].after - plan.shards[1].before, 100'000);
  EXPECT_TRUE(plan.shards[1].full);
  EXPECT_FALSE(plan.shards[2].full);
  EXPECT_NEAR(plan.shards[0].after / plan.shards[2].after, 1, 0.06);
}

TEST(PlanByLoad, AHugeSlotStaysAloneAndIsNamed) {
  const std::vector<ShardCosts> shards = EqualRanges(
      4, [](int, slots::Slot slot) { return SlotLoad{.bytes = slot == 77 ? 50'000'000U : 1000U}; });
  const LoadPlan plan = PlanByLoad(shards, kEvenMemory);
  EXPECT_EQ(plan.shards[0].obstacle.value_or(SlotLoad()).slot, 77);
  EXPECT_LT(plan.shards[0].after, 1.03 * 50'000'000);
  EXPECT_LT(BytesMoved(plan.moves), 4096 * 1000);
  EXPECT_FALSE(plan.shards[1].obstacle.has_value());
  EXPECT_TRUE(PlanByLoad(ShardsAfter(shards, plan.moves), kEvenMemory).moves.empty());
}

TEST(PlanByLoad, NothingMovesAmongNearlyIdleShardsNextToAHotSlot) {
  std::vector<ShardCosts> shards = SkewedShards(4, /*seed=*/1, /*shape=*/1.2);
  shards[1].slots[0].cpu_nanos = 50'000'000'000;
  const LoadPlan plan = PlanByLoad(shards, kEvenCpu);
  EXPECT_TRUE(plan.moves.empty());
  EXPECT_TRUE(plan.shards[1].obstacle.has_value());
  shards[1].slots[0].cpu_nanos = 2'000'000'000;
  const Plan relief = PlanByLoad(shards, kEvenCpu).moves;
  EXPECT_FALSE(relief.empty());
  for (const Move& move : relief) EXPECT_EQ(move.from, shards[1].shard);
}

TEST(PlanByLoad, FiveHundredShardsEndEvenWhereTheirSlotsAllowIt) {
  const LoadPlan plan = PlanByLoad(SkewedShards(500, /*seed=*/1, /*shape=*/1.5), kEvenMemory);
  for (const ShardBalance& shard : plan.shards) {
    EXPECT_TRUE(shard.obstacle.has_value() || shard.after <= 1.1 * shard.share) << shard.after;
  }
}

TEST(PlanByLoad, AnyPlanKeepsLimitsAndPinsAndNeverRaisesTheBusiestShard) {
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(20);
  for (uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937_64 random(seed);
    std::vector<ShardCosts> shards = SkewedShards(static_cast<int>(2 + random() % 12), seed,
                                                  0.7 + static_cast<double>(random() % 20) / 10);
    LoadGoal goal = random() % 2 == 0 ? kEvenMemory : kEvenCpu;
    for (int i = 0; i < 500; ++i) goal.pinned.Add(random() % slots::kSlotCount);
    for (ShardCosts& shard : shards) {
      if (random() % 3 == 0) shard.room_bytes = random() % 50'000'000;
    }
    const LoadPlan plan = PlanByLoad(shards, goal);
    const std::vector<ShardCosts> after = ShardsAfter(shards, plan.moves);
    EXPECT_LE(BusiestOverShare(plan, &ShardBalance::after),
              1.03 * BusiestOverShare(plan, &ShardBalance::before));
    for (size_t i = 0; i < shards.size(); ++i) {
      Plan arriving = plan.moves;
      std::erase_if(arriving, [&](const Move& move) { return move.to != shards[i].shard; });
      EXPECT_LE(BytesMoved(arriving), shards[i].room_bytes.value_or(UINT64_MAX));
      EXPECT_EQ(after[i].owned & goal.pinned, shards[i].owned & goal.pinned);
      EXPECT_FALSE((after[i].owned & shards[i].owned).empty());
    }
  }
}

}  // namespace
}  // namespace slotmesh::admin

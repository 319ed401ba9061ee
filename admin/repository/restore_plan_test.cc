#include "admin/repository/restore_plan.h"

#include <array>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "gtest/gtest.h"

namespace slotmesh::backup {
namespace {

// Three shards whose clocks differ move slots among themselves, one move every ten ticks.
class MovingCluster {
 public:
  static constexpr size_t kShards = 3;
  static constexpr slots::Slot kSlots = 12;
  static constexpr int64_t kTicks = 400;
  static constexpr int64_t kSkewMax = 30;

  explicit MovingCluster(uint64_t seed) : random_(seed) {
    for (size_t i = 0; i < kShards; ++i) {
      ahead_[i] = static_cast<int64_t>(random_() % kSkewMax);
      objects_[i].shard = std::string(1, static_cast<char>('a' + i));
    }
    for (size_t slot = 0; slot < kSlots; ++slot) owners_[slot] = slot % kShards;
    for (int64_t tick = 1; tick <= kTicks; ++tick) {
      if (tick % 10 == 0) owners_[random_() % kSlots] = random_() % kShards;
      for (size_t i = 0; i < kShards; ++i) Record(i, tick);
    }
  }

  std::vector<ShardLog> Logs() const {
    std::vector<ShardLog> logs;
    logs.reserve(kShards);
    for (const ShardObjects& objects : objects_) logs.emplace_back(objects);
    return logs;
  }

 private:
  // Each tick is a segment of one byte.
  void Record(size_t shard, int64_t tick) {
    ShardObjects& objects = objects_[shard];
    const RunId run{0, 1, 1 + ahead_[shard]};
    const int64_t ms = tick + ahead_[shard];
    const auto offset = static_cast<uint64_t>(tick);
    ShardState state{.shard = objects.shard,
                     .clustered = true,
                     .sequence = offset / 10,
                     .assigned = slots::SlotSet::Of(0, kSlots - 1),
                     .shards = {"a", "b", "c"}};
    for (slots::Slot slot = 0; slot < kSlots; ++slot) {
      if (owners_[slot] == shard) state.slots.Add(slot);
    }
    objects.segments.push_back({run, offset - 1, offset, ms, ms, true});
    objects.states.push_back({run, {{offset, ms, state}}});
    if (tick % 100 == 1) objects.bases.push_back({{{run, offset - 1}, ms}, {.state = state}});
  }

  std::mt19937_64 random_;
  std::array<int64_t, kShards> ahead_{};
  std::array<size_t, kSlots> owners_{};
  std::array<ShardObjects, kShards> objects_;
};

TEST(RestorePlanTest, EachSlotComesOnceFromAShardThatHadItAtOrBeforeTheMoment) {
  for (uint64_t seed = 0; seed < 30; ++seed) {
    const std::vector<ShardLog> logs = MovingCluster(seed).Logs();
    const std::vector<TimeRange> ranges = RestorableRanges(logs);
    ASSERT_EQ(ranges.size(), 1U) << seed;
    for (int64_t ms = 2 * MovingCluster::kSkewMax; ms <= ranges[0].last_ms; ++ms) {
      const absl::StatusOr<RestorePlan> plan = PlanRestore(logs, ms);
      ASSERT_TRUE(plan.ok()) << seed << " " << ms << " " << plan.status();
      slots::SlotSet given;
      for (const RestorePlan::Part& part : plan->parts) {
        ASSERT_FALSE(given.Intersects(part.slots)) << seed << " " << ms;
        ASSERT_TRUE(part.cut.state->slots.ContainsAll(part.slots)) << seed << " " << ms;
        ASSERT_LE(part.cut.ms, ms);
        given |= part.slots;
      }
      ASSERT_EQ(given.count(), MovingCluster::kSlots) << seed << " " << ms;
    }
  }
}

// The log of shard a or b, in which b gives its only slot to a.
ShardObjects HandOver(const std::string& shard, int64_t moved_ms, int64_t end_ms) {
  const RunId run{0, 1, 1};
  const slots::Slot own = shard == "a" ? 0 : 1;
  ShardState state{.shard = shard, .clustered = true, .sequence = 1, .shards = {"a", "b"}};
  state.assigned = slots::SlotSet::Of(0, 1);
  state.slots = slots::SlotSet::Of(own, own);
  ShardState moved = state;
  moved.sequence = 2;
  moved.slots = shard == "a" ? state.assigned : slots::SlotSet();
  moved.shards = {"a"};
  return {.shard = shard,
          .segments = {{run, 0, 3, 1, end_ms, true}},
          .bases = {{{{run, 0}, 1}, {.state = state}}},
          .states = {{run, {{2, moved_ms, moved}}}}};
}

TEST(RestorePlanTest, AShardWhoseLogEndsWithItsLastSlotLeavesNoGap) {
  const std::vector<ShardLog> logs = {ShardLog(HandOver("a", 30, 50)),
                                      ShardLog(HandOver("b", 20, 20))};
  const std::vector<TimeRange> ranges = RestorableRanges(logs);
  ASSERT_EQ(ranges.size(), 1U);
  EXPECT_EQ(ranges[0].last_ms, 50);
  const absl::StatusOr<RestorePlan> plan = PlanRestore(logs, 25);
  ASSERT_TRUE(plan.ok()) << plan.status();
  ASSERT_EQ(plan->parts.size(), 2U);
  EXPECT_EQ(plan->parts[1].slots, slots::SlotSet::Of(1, 1));
  EXPECT_EQ(plan->parts[1].cut.ms, 19);
  // A log that ends while its shard has slots still leaves a gap.
  EXPECT_FALSE(PlanRestore({logs[0], ShardLog(HandOver("b", 40, 20))}, 25).ok());
}

// A shard x that has slot 1 in a later map.
ShardLog NewShard(const std::vector<std::string>& shards) {
  ShardObjects objects = HandOver("x", 50, 50);
  objects.states.clear();
  objects.bases[0].manifest.state.sequence = 9;
  objects.bases[0].manifest.state.shards = shards;
  return ShardLog(objects);
}

std::string GiverOfSlot1(const std::vector<ShardLog>& logs, int64_t ms) {
  const RestorePlan plan = PlanRestore(logs, ms).value();
  for (const RestorePlan::Part& part : plan.parts) {
    if (part.slots.Contains(1)) return part.log->shard();
  }
  return "";
}

TEST(RestorePlanTest, Safety50AShardOfACopyGivesNoSlotAndCausesNoGap) {
  const std::vector<ShardLog> logs = {NewShard({"a", "x", "y"}), ShardLog(HandOver("a", 30, 50)),
                                      ShardLog(HandOver("b", 20, 20))};
  EXPECT_EQ(GiverOfSlot1(logs, 10), "b");
  EXPECT_EQ(GiverOfSlot1(logs, 25), "b");  // The slot is in no cut of the original.
  EXPECT_EQ(GiverOfSlot1(logs, 40), "a");
}

TEST(RestorePlanTest, ANewShardCountsBeforeItsSourceLearnsOfTheMove) {
  ShardObjects source = HandOver("a", 30, 50);
  std::swap(source.bases[0].manifest.state, source.states[0].changes[0].state);
  source.states[0].changes[0].state.shards = {"a", "x"};
  EXPECT_EQ(GiverOfSlot1({ShardLog(source), NewShard({"a", "x"})}, 10), "x");
}

TEST(RestorePlanTest, ASlotThatNoLogHasIsAnError) {
  ShardObjects pruned = HandOver("b", 20, 20);
  pruned.bases[0].manifest.state.slots = {};
  const absl::StatusOr<RestorePlan> plan =
      PlanRestore({ShardLog(HandOver("a", 30, 50)), ShardLog(pruned)}, 25);
  EXPECT_EQ(plan.status().message(), "no shard's log has the slots 1 at that moment");
}

TEST(RestorePlanTest, NoMomentFromTheHorizonOnNeedsWhatPruningRemoves) {
  for (const ShardLog& log : MovingCluster(1).Logs()) {
    for (int64_t horizon = 0; horizon < MovingCluster::kTicks; horizon += 7) {
      const auto [run, offset] = *log.NeededOffsets(horizon).begin();
      const Position needed{run, offset};
      EXPECT_TRUE(horizon < 100 + 2 * MovingCluster::kSkewMax || needed.offset > 0) << horizon;
      for (int64_t ms = horizon; ms <= log.last_ms(); ++ms) {
        const std::optional<ShardLog::Cut> cut = log.Find(ms);
        ASSERT_TRUE(!cut.has_value() || cut->base->name.position >= needed) << horizon << " " << ms;
      }
    }
  }
}

}  // namespace
}  // namespace slotmesh::backup

#include "admin/planning/database_plan.h"

#include <random>
#include <string>
#include <vector>

#include "admin/view/testing/test_maps.h"
#include "gmock/gmock.h"
#include "gossip/sim/seeds.h"
#include "gtest/gtest.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

using testing::DoubleNear;
using testing::Each;
using testing::ElementsAre;
using testing::IsEmpty;
using Weights = absl::flat_hash_map<slots::ShardId, double>;

constexpr uint64_t kMebibyte = uint64_t{1} << 20;
constexpr double kThreshold = 2;

// Shards with even hash slots. Shard n has index n - 1, and sizes are in MiB.
class Model {
 public:
  // `databases` lists the sizes of each shard's databases, which are numbered from 0 in that order.
  Model(const std::vector<std::vector<uint64_t>>& databases, uint64_t hash_size)
      : data_(TestMapData(std::vector<std::string>(databases.size()))),
        bytes_per_slot_(hash_size * kMebibyte / slots::kSlotCount) {
    const std::vector<slots::SlotSet> even = *PlanCreate(static_cast<int>(databases.size()));
    for (size_t i = 0; i < databases.size(); ++i) {
      data_.shards[i].slots = even[i];
      for (const uint64_t size : databases[i]) {
        const auto number = static_cast<uint32_t>(databases_.size());
        const auto slot = static_cast<slots::Slot>(slots::kSlotCount + number);
        databases_.push_back({slot, {.number = number}, size * kMebibyte});
        data_.shards[i].slots.Add(slot);
      }
    }
  }

  ClusterLoad Load(const DownShards& down = {}) const {
    ClusterLoad load;
    for (const slots::ShardInfo& shard : data_.shards) {
      if (down.contains(shard.id)) continue;
      load.push_back({shard.id, bytes_per_slot_ * shard.slots.HashSlots().count()});
      for (const SizedDatabase& database : databases_) {
        if (shard.slots.Contains(database.slot)) load.back().databases.push_back(database);
      }
    }
    return load;
  }

  // Applies the plan, and returns its moves of databases as "NUMBER to SHARD".
  std::vector<std::string> Apply(const Plan& plan) {
    std::vector<std::string> moved;
    for (const Move& move : plan) {
      EXPECT_EQ(move.slots.WholeSlots().count(), move.database.has_value() ? 1 : 0);
      for (size_t i = 0; i < data_.shards.size(); ++i) {
        slots::ShardInfo& shard = data_.shards[i];
        if (shard.id == move.from) {
          EXPECT_TRUE(shard.slots.ContainsAll(move.slots));
          shard.slots -= move.slots;
        } else if (shard.id == move.to) {
          shard.slots |= move.slots;
          if (move.database) moved.push_back(StrCat(move.database->number, " to ", i + 1));
        }
      }
    }
    return moved;
  }

  Plan Rebalancing(const Weights& weights = {}, const RebalanceScope& scope = {}) const {
    return PlanRebalanceByBytes(*TestMap(data_), Load(scope.down), weights, kThreshold, scope)
        .value();
  }

  std::vector<int> HashSlots() const {
    std::vector<int> counts;
    counts.reserve(data_.shards.size());
    for (const auto& shard : data_.shards) counts.push_back(shard.slots.HashSlots().count());
    return counts;
  }

  std::vector<double> Sizes() const {
    std::vector<double> sizes;
    for (const ShardLoad& shard : Load()) {
      uint64_t bytes = shard.hash_slot_bytes;
      for (const SizedDatabase& database : shard.databases) bytes += database.bytes;
      sizes.push_back(static_cast<double>(bytes) / kMebibyte);
    }
    return sizes;
  }

  slots::SlotMapData& data() { return data_; }

 private:
  slots::SlotMapData data_;
  uint64_t bytes_per_slot_;
  std::vector<SizedDatabase> databases_;
};

TEST(DatabasePlan, DatabasesSpreadByBytesAndEmptyHashSlotsStayEven) {
  Model model({{600, 300, 200, 100}, {}}, /*hash_size=*/0);
  const Plan plan = model.Rebalancing();
  EXPECT_EQ(CountSlots(plan), 0);
  EXPECT_THAT(model.Apply(plan), ElementsAre("0 to 2"));
}

TEST(DatabasePlan, EmptyDatabasesSpreadByTheirNumber) {
  Model model({{0, 0, 0, 0, 0, 0}, {}, {}}, /*hash_size=*/0);
  model.Apply(model.Rebalancing());
  for (const ShardLoad& shard : model.Load()) EXPECT_EQ(shard.databases.size(), 2);
}

TEST(DatabasePlan, SmallDatabasesMoveAwayFromALargeOneThatStays) {
  Model model({{5000, 500, 400}, {}}, /*hash_size=*/0);
  EXPECT_THAT(model.Apply(model.Rebalancing()), ElementsAre("1 to 2", "2 to 2"));
}

TEST(DatabasePlan, NoDatabaseMovesForAGainBelowTheThreshold) {
  EXPECT_THAT(Model({{1000, 10}, {990}}, /*hash_size=*/0).Rebalancing(), IsEmpty());
  EXPECT_THAT(Model({{5000}, {}, {}}, /*hash_size=*/0).Rebalancing(), IsEmpty());
}

TEST(DatabasePlan, HashSlotsFillTheGaps) {
  Model model({{600}, {}, {}}, /*hash_size=*/2400);
  EXPECT_THAT(model.Apply(model.Rebalancing()), IsEmpty());
  EXPECT_THAT(model.Sizes(), Each(DoubleNear(1000, 1)));
}

TEST(DatabasePlan, AShardWithAHugeDatabaseGetsNoHashSlots) {
  Model model({{5000}, {}, {}}, /*hash_size=*/1024);
  model.Apply(model.Rebalancing());
  EXPECT_THAT(model.HashSlots(), ElementsAre(0, 8192, 8192));
}

TEST(DatabasePlan, HashSlotsThatWeighLittleBecomeEvenAgain) {
  Model model({{5000}, {}}, /*hash_size=*/16);
  model.Apply({{TestShard(1), TestShard(2), slots::SlotSet::Of(0, 8191)}});
  model.Apply(model.Rebalancing());
  EXPECT_THAT(model.HashSlots(), ElementsAre(8192, 8192));
}

TEST(DatabasePlan, WeightsDivideTheBytesAndZeroEmptiesAShard) {
  Model model({{100, 100}, {100, 100}, {100, 100, 100, 100}}, /*hash_size=*/400);
  model.Apply(model.Rebalancing({{TestShard(1), 2}, {TestShard(3), 0}}));
  EXPECT_THAT(model.Sizes(), ElementsAre(DoubleNear(800, 9), DoubleNear(400, 9), 0));
  EXPECT_TRUE(model.data().shards[2].slots.empty());
  const Weights none = {{TestShard(1), 0}, {TestShard(2), 0}, {TestShard(3), 0}};
  EXPECT_TRUE(absl::IsInvalidArgument(
      PlanRebalanceByBytes(*TestMap(model.data()), model.Load(), none, kThreshold).status()));
}

TEST(DatabasePlan, AShardThatIsDownNeitherGivesNorReceives) {
  Model model({{100, 100}, {}, {}, {100, 100}}, /*hash_size=*/0);
  const Plan plan = model.Rebalancing({}, {.down = {TestShard(2), TestShard(4)}});
  EXPECT_THAT(model.Apply(plan), ElementsAre("0 to 3"));
}

TEST(DatabasePlan, ADrainPutsTheLargestDatabaseOnTheEmptiestReceiver) {
  Model model({{100, 400, 200}, {250}, {}, {}}, /*hash_size=*/0);
  const auto plan =
      PlanDatabaseDrain(model.Load(), TestShard(1), {TestShard(1), TestShard(2), TestShard(3)});
  EXPECT_THAT(model.Apply(plan.value()), ElementsAre("1 to 3", "2 to 2", "0 to 3"));
}

TEST(DatabasePlan, ADrainCountsTheHashSlotsOfItsReceivers) {
  Model model({{100}, {}, {50}}, /*hash_size=*/3000);
  model.Apply({{TestShard(3), TestShard(2), slots::SlotSet::Of(11000, 12000)}});
  const auto plan = PlanDatabaseDrain(model.Load(), TestShard(1), {TestShard(2), TestShard(3)});
  EXPECT_THAT(model.Apply(plan.value()), ElementsAre("0 to 3"));
  EXPECT_TRUE(absl::IsFailedPrecondition(
      PlanDatabaseDrain(model.Load(), TestShard(3), {TestShard(3)}).status()));
}

TEST(DatabasePlan, ASpreadMovesDatabasesOnlyToItsReceivers) {
  Model model({{100, 100, 100, 100}, {}, {}}, /*hash_size=*/0);
  EXPECT_THAT(model.Apply(PlanDatabaseSpread(model.Load(), {TestShard(3)}, kThreshold)),
              ElementsAre("0 to 3", "1 to 3"));
}

TEST(DatabasePlan, ASecondRebalanceMovesNothing) {
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(200);
  for (uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    SCOPED_TRACE(StrCat("seed ", seed));
    std::mt19937_64 random(seed);
    std::vector<std::vector<uint64_t>> databases(2 + random() % 6);
    Weights weights = {{TestShard(1), 1}};
    for (size_t i = 0; i < databases.size(); ++i) {
      databases[i].resize(random() % 8);
      for (uint64_t& size : databases[i]) size = random() % (uint64_t{1} << random() % 14);
      weights.try_emplace(TestShard(static_cast<int>(i) + 1), random() % 4);
    }
    Model model(databases, random() % (uint64_t{1} << random() % 16));
    model.Apply(model.Rebalancing(weights));
    EXPECT_THAT(model.Rebalancing(weights), IsEmpty());
    for (const slots::ShardInfo& shard : model.data().shards) {
      EXPECT_TRUE(weights[shard.id] > 0 || shard.slots.empty());
    }
  }
}

}  // namespace
}  // namespace slotmesh::admin

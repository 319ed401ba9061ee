#include "admin/operations/auto_balancer.h"

#include <map>
#include <string>
#include <vector>

#include "admin/operations/operations.h"
#include "admin/view/testing/fake_control.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

using testing::Contains;
using testing::HasSubstr;

class BalanceByLoadTest : public testing::Test {
 protected:
  // Each sixteenth slot has `bytes`, and those from `first` to `last` have `more`.
  void Load(int first, int last, uint64_t more, uint64_t bytes = 100'000) {
    for (int slot = 0; slot < slots::kSlotCount; slot += 16)
      control_.slot_loads_[slot] = {.bytes = slot >= first && slot <= last ? more : bytes};
  }
  void Look(int times) {
    for (; times > 0; --times, now_ += policy_.interval) balancer_.Look(policy_);
  }
  absl::Status Rebalance(const NamedWeights& weights = {}) {
    return Operations(control_, environment_)
        .RebalanceByLoad(weights, {LoadMetric::kMemory, 5, 2.5}, /*dry_run=*/false);
  }

  BalancePolicy policy_{LoadMetric::kMemory, 20, absl::Minutes(1)};
  FakeControl control_{TestMapData({"0-5460", "5461-10921", "10922-16383"})};
  absl::Time now_ = absl::FromUnixSeconds(1'700'000'000);
  std::vector<std::string> said_;
  OperationEnvironment environment_{.now = [this] { return now_; },
                                    .sleep = [this](absl::Duration time) { now_ += time; },
                                    .cancelled = [] { return false; },
                                    .report =
                                        [this](const ProgressReport& report) {
                                          for (const std::string& text : report.obstacles)
                                            said_.push_back(text);
                                        }};
  AutoBalancer balancer_{control_, environment_,
                         [this](const std::string& text) { said_.push_back(text); }};
};

TEST_F(BalanceByLoadTest, ALastingImbalanceIsEvenedOutOnce) {
  Load(0, 5460, 400'000);
  Look(AutoBalancer::kLooksNeeded - 1);
  EXPECT_TRUE(control_.moves_.empty());
  Look(1);
  const size_t moves = control_.moves_.size();
  EXPECT_NEAR(control_.Shard(TestShard(1)).slots.count(), 2730, 200);
  Look(2 * AutoBalancer::kPinnedIntervals);
  EXPECT_EQ(control_.moves_.size(), moves);
}

TEST_F(BalanceByLoadTest, CpuTimeIsEvenedOutOnceWhateverTheBytes) {
  policy_.by = LoadMetric::kCpu;
  Load(10922, 16383, 400'000);
  for (auto& [slot, load] : control_.slot_loads_) load.cpu_nanos = slot <= 5460 ? 800'000 : 200'000;
  Look(AutoBalancer::kLooksNeeded);
  const size_t moves = control_.moves_.size();
  std::map<slots::ShardId, double> shares;
  for (const auto& [slot, load] : control_.slot_loads_) {
    for (const int shard : {1, 2, 3}) {
      if (control_.Shard(TestShard(shard)).slots.Contains(slot))
        shares[TestShard(shard)] += static_cast<double>(load.cpu_nanos) / 136.5e6;
    }
  }
  ASSERT_EQ(shares.size(), 3);
  for (const auto& [shard, share] : shares) EXPECT_NEAR(share, 1, 0.1);
  Look(2 * AutoBalancer::kPinnedIntervals);
  EXPECT_EQ(control_.moves_.size(), moves);
}

TEST_F(BalanceByLoadTest, ShortPeaksAndSmallAmountsMoveNothing) {
  for (int peak = 0; peak < 5; ++peak) {
    Load(0, 5460, 400'000);
    Look(AutoBalancer::kLooksNeeded - 1);
    Load(0, 5460, 120'000);
    Look(1);
  }
  Load(0, 5460, 4000, 1000);
  Look(10);
  EXPECT_TRUE(control_.moves_.empty());
}

TEST_F(BalanceByLoadTest, ASwingingLoadMovesNoSlotTwice) {
  for (int swing = 0; swing < 6; ++swing) {
    swing % 2 == 0 ? Load(0, 5460, 400'000) : Load(10922, 16383, 400'000);
    Look(8);
  }
  slots::SlotSet moved;
  for (const auto& [id, move] : control_.moves_) {
    EXPECT_TRUE((moved & move.slots).empty());
    moved |= move.slots;
  }
  EXPECT_FALSE(moved.empty());
}

TEST_F(BalanceByLoadTest, NothingMovesWhileAPrimaryIsDownOrSilent) {
  Load(0, 5460, 400'000);
  control_.health_[TestNode(3)] = NodeHealth::kFailed;
  Look(10);
  control_.health_.clear();
  control_.silent_about_load_ = TestNode(2);
  Look(10);
  EXPECT_TRUE(control_.moves_.empty());
  EXPECT_THAT(said_, testing::ElementsAre(HasSubstr("127.0.0.1:7001 does not report its load")));
}

TEST_F(BalanceByLoadTest, AFailedMoveCausesAPause) {
  Load(0, 5460, 400'000);
  control_.abort_move_ = 1;
  Look(AutoBalancer::kLooksNeeded + AutoBalancer::kLooksAfterFailure);
  EXPECT_EQ(control_.moves_.size(), 1);
  Look(AutoBalancer::kLooksNeeded);
  EXPECT_GT(control_.moves_.size(), 1);
}

TEST_F(BalanceByLoadTest, TheCommandNamesTheKeyThatNoMoveCanSplit) {
  Load(32, 32, 900'000'000);
  control_.notable_keys_ = {{.name = "hu\nge", .slot = 32, .keys = 1, .bytes = 810'000'000}};
  EXPECT_EQ(Rebalance(), absl::OkStatus());
  EXPECT_THAT(said_, Contains(testing::AllOf(HasSubstr("no move can split slot 32"),
                                             HasSubstr("ge\" has 90% of its bytes"),
                                             testing::Not(HasSubstr("\n")))));
}

TEST_F(BalanceByLoadTest, AShardIsNotEmptiedIntoFullOnes) {
  Load(0, 0, 100'000);
  control_.maxmemory_ = {{TestNode(1), 45'000'000}, {TestNode(2), 45'000'000}};
  EXPECT_THAT(std::string(Rebalance({{"127.0.0.1:7002", 0}}).message()),
              HasSubstr("does not fit below the maxmemory"));
  EXPECT_TRUE(control_.moves_.empty());
}

}  // namespace
}  // namespace slotmesh::admin

#include "node/app/defrag_policy.h"

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

MemoryUse UseOf(uint64_t used_mb, uint64_t waste_mb) {
  return {.allocated_bytes = used_mb << 20, .active_bytes = (used_mb + waste_mb) << 20};
}

class DefragPolicyTest : public testing::Test {
 protected:
  static constexpr int64_t kRoundMillis = 1000;
  static constexpr int64_t kAuto = DefragPolicy::kAutoTimePercent;

  int64_t FirstPercent(uint64_t used_mb, uint64_t waste_mb) const {
    return DefragPolicy().Step(config_, UseOf(used_mb, waste_mb), 0);
  }
  int64_t Step(uint64_t waste_mb) { return policy_.Step(config_, UseOf(1000, waste_mb), now_ms_); }
  void Round(uint64_t before_mb, uint64_t after_mb) {
    ASSERT_GT(Step(before_mb), 0);
    policy_.EndRound(UseOf(1000, after_mb), now_ms_ += kRoundMillis, kRoundMillis);
  }

  Config config_;
  DefragPolicy policy_;
  int64_t now_ms_ = 0;
};

TEST_F(DefragPolicyTest, YesBeginsAtTheLowerThresholdAndTheIgnoredBytes) {
  config_.activedefrag = ActiveDefrag::kYes;
  EXPECT_EQ(FirstPercent(2000, 199), 0);
  EXPECT_EQ(FirstPercent(2000, 200), 1);
  EXPECT_EQ(FirstPercent(90, 99), 0);
  EXPECT_EQ(FirstPercent(90, 100), 25);
  EXPECT_EQ(FirstPercent(0, 0), 0);
}

TEST_F(DefragPolicyTest, YesRisesFromTheLeastToTheMost) {
  config_.activedefrag = ActiveDefrag::kYes;
  EXPECT_EQ(FirstPercent(1000, 550), 13);
  EXPECT_EQ(FirstPercent(1000, 1000), 25);
  EXPECT_EQ(FirstPercent(1000, 8000), 25);
}

// CONFIG SET may change one bound at a time.
TEST_F(DefragPolicyTest, CrossedBoundsGiveTheLeast) {
  config_.activedefrag = ActiveDefrag::kYes;
  config_.active_defrag_cycle_min = 60;
  EXPECT_EQ(FirstPercent(1000, 1000), 60);
  config_.active_defrag_threshold_lower = 200;
  EXPECT_EQ(FirstPercent(1000, 1500), 0);
  EXPECT_EQ(FirstPercent(1000, 2000), 60);
}

TEST_F(DefragPolicyTest, TheDefaultNeedsMuchWasteAndNeverTakesMoreTime) {
  EXPECT_EQ(FirstPercent(1000, 199), 0);
  EXPECT_EQ(FirstPercent(1000, 200), kAuto);
  EXPECT_EQ(FirstPercent(5, 15), 0);
  EXPECT_EQ(FirstPercent(5, 9000), kAuto);
}

TEST_F(DefragPolicyTest, TheDefaultContinuesBelowItsThresholdOnlyWhileThatHelps) {
  Round(3000, 150);
  Round(150, 60);
  Round(60, 59);
  EXPECT_EQ(Step(59), 0);
  EXPECT_EQ(Step(150), 0);
}

TEST_F(DefragPolicyTest, ARoundIsFinishedUnlessTheModeIsNo) {
  EXPECT_EQ(Step(500), kAuto);
  EXPECT_EQ(Step(0), kAuto);
  config_.activedefrag = ActiveDefrag::kNo;
  EXPECT_EQ(Step(500), 0);
}

TEST_F(DefragPolicyTest, WasteThatStaysDoublesThePauseUpToItsLimit) {
  Round(500, 500);
  int64_t pause_ms = DefragPolicy::kPauseRounds * kRoundMillis;
  for (int round = 0; round < 100; ++round) {
    Round(500, 500);
    now_ms_ += pause_ms - 1;
    ASSERT_EQ(Step(500), 0) << round;
    ++now_ms_;
    pause_ms = std::min(2 * pause_ms, DefragPolicy::kPauseMillisMax);
  }
}

TEST_F(DefragPolicyTest, NewWasteOrANewModeEndsAPause) {
  Round(500, 500);
  Round(500, 500);
  EXPECT_EQ(Step(0), 0);
  Round(400, 400);
  Round(400, 400);
  EXPECT_EQ(Step(500), 0);
  config_.activedefrag = ActiveDefrag::kYes;
  EXPECT_EQ(Step(400), 9);
}

}  // namespace
}  // namespace slotmesh::node

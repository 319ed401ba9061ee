#include "node/cluster/control/generation_guard.h"

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

class GenerationGuardTest : public ::testing::Test {
 protected:
  GenerationGuardTest() {
    guard_.Step(now_, {.generation = 1, .sequence = 9});
    guard_.OnSurveyed(now_);
  }
  void HearLeader(uint64_t own_generation) {
    guard_.Step(
        now_,
        {.generation = own_generation, .sequence = 9, .has_majority = true, .ledger_works = true});
  }
  bool Accepts(uint64_t generation) {
    return guard_.Judge(now_, {.generation = generation, .forked_at = 9}) ==
           GenerationGuard::Verdict::kAccept;
  }

  const absl::Time now_ = absl::UnixEpoch();
  GenerationGuard guard_{absl::Seconds(3), now_};
};

TEST_F(GenerationGuardTest, ASurvivorThatHearsTheNewLeaderBeforeItsMapKeepsFollowing) {
  ASSERT_TRUE(Accepts(2));
  HearLeader(1);
  EXPECT_TRUE(Accepts(2));
  HearLeader(2);
  EXPECT_FALSE(Accepts(3)) << "a survey admits one recovery";
}

TEST_F(GenerationGuardTest, Safety41ASurveyEndsWhenTheOwnLedgerWorksAgain) {
  HearLeader(1);
  EXPECT_FALSE(Accepts(2));
}

}  // namespace
}  // namespace slotmesh::node

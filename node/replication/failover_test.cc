// FAILOVER between nodes whose network delivers the bytes of different links in any order.
#include "node/replication/failover.h"

#include <gtest/gtest.h>

#include "node/replication/testing/world.h"

namespace slotmesh::node {
namespace {

class HandOverSeeds : public testing::TestWithParam<int> {
 protected:
  HandOverSeeds() {
    target_.Follow(primary_);
    primary_.Run({"SET", "a", "1"});
    world_.Settle();
    world_.AdvanceMillis(1000);  // The replica acknowledges once a second.
    world_.Settle();
  }
  uint64_t offset() { return primary_.engine().engine().journal.offset(); }
  Failover& failover() { return primary_.replication().failover(); }

  World world_{2, static_cast<uint64_t>(GetParam()), "repl-diskless-sync-delay 0\n"};
  TestNode& primary_ = world_.node(0);
  TestNode& target_ = world_.node(1);
};

TEST_P(HandOverSeeds, TheTargetHasTheWholeStreamWhenItIsAskedToTakeOver) {
  ASSERT_EQ(failover().Begin({}), "");
  for (int step = 0; step < 1000 && failover().state() == Failover::State::kWaitsForSync; ++step) {
    world_.Step();
    failover().Tick();
  }
  ASSERT_EQ(failover().state(), Failover::State::kInProgress) << "no time needs to pass";
  EXPECT_EQ(target_.engine().engine().journal.offset(), offset());
  world_.Settle();
  EXPECT_EQ(target_.replication().link(), nullptr);
  EXPECT_EQ(target_.engine().engine().stats.full_syncs, 0U);
}

TEST_P(HandOverSeeds, ATargetWithAllDataTakesOverIfItDoesNotAcknowledgeTheRest) {
  ASSERT_EQ(failover().Begin({}), "");
  world_.tasks().Run();
  EXPECT_EQ(failover().state(), Failover::State::kWaitsForSync);
  world_.AdvanceMillis(100);
  EXPECT_EQ(failover().state(), Failover::State::kInProgress);
}

INSTANTIATE_TEST_SUITE_P(Failover, HandOverSeeds, testing::Range(0, 20));

}  // namespace
}  // namespace slotmesh::node

// Writes that clients make on a replica reach the other nodes once that replica is promoted.
#include <gtest/gtest.h>

#include "node/replication/testing/world.h"

namespace slotmesh::node {
namespace {

class OwnWritesTest : public testing::Test {
 protected:
  OwnWritesTest() {
    second_.Follow(first_);
    third_.Follow(first_);
    first_.Run({"SET", "a", "1"});
    world_.Settle();
  }
  // Returns the number of full syncs that the third node needs to follow the second.
  uint64_t PromoteSecond() {
    second_.Run({"REPLICAOF", "NO", "ONE"});
    third_.Follow(second_);
    world_.Settle();
    EXPECT_EQ(third_.Digest(), second_.Digest());
    return second_.engine().engine().stats.full_syncs;
  }

  World world_{3, 1, "repl-diskless-sync-delay 0\nreplica-read-only no\n"};
  TestNode& first_ = world_.node(0);
  TestNode& second_ = world_.node(1);
  TestNode& third_ = world_.node(2);
};

TEST_F(OwnWritesTest, AWriteBetweenTwoRoleChangesOfATransactionIsReplicated) {
  first_.Run({"CONFIG", "SET", "replica-read-only", "yes"});
  first_.Run({"MULTI"});
  first_.Run({"REPLICAOF", "test", "2"});
  first_.Run({"SET", "b", "1"});
  first_.Run({"REPLICAOF", "NO", "ONE"});
  first_.Run({"EXEC"});
  world_.AdvanceMillis(2000);
  world_.Settle();
  EXPECT_EQ(second_.Run({"GET", "b"}), "$1\r\n1\r\n");
}

TEST_F(OwnWritesTest, APromotedReplicaPassesOnWhatClientsWroteToIt) {
  ASSERT_EQ(second_.Run({"SET", "b", "1"}), "+OK\r\n");
  EXPECT_EQ(PromoteSecond(), 1u);
}

TEST_F(OwnWritesTest, WritesOfThePrimaryCostNoFullSync) {
  first_.Run({"MULTI"});
  first_.Run({"SET", "b", "1"});
  first_.Run({"SET", "c", "1"});
  first_.Run({"EXEC"});
  world_.Settle();
  EXPECT_EQ(PromoteSecond(), 0u);
}

TEST_F(OwnWritesTest, WritesThatAFullSyncHasReplacedCostNoFurtherOne) {
  second_.Run({"SET", "b", "1"});
  first_.replication().ForgetHistory();
  world_.Cut();
  world_.AdvanceMillis(2000);
  world_.Settle();
  ASSERT_EQ(second_.Run({"EXISTS", "b"}), ":0\r\n");
  EXPECT_EQ(PromoteSecond(), 0u);
}

}  // namespace
}  // namespace slotmesh::node

#include "node/cluster/policy/empty_primary.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/cluster/testing/picture_maker.h"

namespace slotmesh::node {
namespace {

using machine_sim::NodeOf;
using testing::HasSubstr;

// Node 0 is the primary that has restarted.
class EmptyPrimaryTest : public testing::Test {
 protected:
  EmptyPrimaryTest() { log_.AddPrimary(0, 0, slots::SlotSet::Of(0, 9)); }

  void RestartWith(int replicas) {
    for (int node = 1; node <= replicas; ++node) log_.AddReplica(node, 0);
    log_.Restart(0);
  }
  EmptyPrimary::Output Step() {
    ClusterPicture picture = cluster_.PictureOf(0);
    picture.data_missing = true;
    now_ms_ += EmptyPrimary::kNoteWaitMillis;
    return machine_.Step(picture, {NodeOf(0), 2}, now_ms_);
  }
  bool Waits() {
    const EmptyPrimary::Output out = Step();
    return !out.serve && !out.hand_over.has_value();
  }

  PictureMaker cluster_;
  machine_sim::Log& log_ = cluster_.log();
  EmptyPrimary machine_;
  int64_t now_ms_ = 0;
};

TEST_F(EmptyPrimaryTest, WithoutReplicasItServesAsSoonAsTheMapIsCurrent) {
  EXPECT_TRUE(Waits());
  RestartWith(0);
  EXPECT_TRUE(Step().serve);
  EXPECT_EQ(Step().note, "");
}

TEST_F(EmptyPrimaryTest, ItWaitsUntilEveryReplicaIsEmptyOrRemoved) {
  RestartWith(2);
  cluster_.peer(1).held_keys = 0;
  EXPECT_TRUE(Waits());
  EXPECT_THAT(Step().note, HasSubstr("slotmesh remove-node"));
  EXPECT_EQ(Step().note, "");
  cluster_.peer(2).replication_offset = 9;
  EXPECT_TRUE(Waits());
  cluster_.peer(2) = {.state = gossip::State::kDead, .held_keys = 0};
  EXPECT_TRUE(Waits());
  log_.MustApply(ledger::MemberLeft{{NodeOf(2), 1}, true});
  EXPECT_TRUE(Step().serve);
}

TEST_F(EmptyPrimaryTest, TheReplicaWithTheMostKeysGetsTheShard) {
  RestartWith(3);
  cluster_.peer(1).held_keys = 5;
  cluster_.peer(2).held_keys = 8;
  cluster_.peer(3).held_keys = 0;
  const EmptyPrimary::Output out = Step();
  EXPECT_FALSE(out.serve);
  ASSERT_TRUE(out.hand_over.has_value());
  log_.MustApply(*out.hand_over);
  EXPECT_EQ(log_.shard(0).primary, NodeOf(2));
}

TEST_F(EmptyPrimaryTest, AMemberOfTheLastSetGetsTheShardEvenWithFewerKeys) {
  log_.AddReplica(1, 0);
  log_.AddReplica(2, 0);
  const slots::ShardInfo shard = log_.shard(0);
  log_.MustApply(ledger::InSyncChanged{
      shard.id, shard.epoch, shard.in_sync_version, {{NodeOf(0), 1}, {NodeOf(1), 1}}});
  for (int node = 0; node <= 2; ++node) log_.Restart(node);
  cluster_.peer(1).held_keys = 5;
  cluster_.peer(2).held_keys = 8;
  EXPECT_EQ(Step().hand_over.value_or(ledger::PrimaryChanged()).primary.node, NodeOf(1));
}

TEST_F(EmptyPrimaryTest, Safety13AReplicaOutsideTheSetIsNeitherPromotedNorWiped) {
  log_.AddReplica(1, 0);
  log_.SetSynced(0, true);
  RestartWith(0);
  log_.Restart(1);
  cluster_.peer(1).held_keys = 5;
  EXPECT_TRUE(Waits());
  EXPECT_THAT(Step().note, HasSubstr("--force --accept-data-loss"));
  cluster_.peer(1).held_keys = 0;
  EXPECT_TRUE(Step().serve);
}

TEST_F(EmptyPrimaryTest, AReplicaThatOptsOutOfFailoversIsNeitherPromotedNorWiped) {
  RestartWith(1);
  log_.MustApply(ledger::MemberLabelled{{NodeOf(1), 1}, {.no_failover = true}});
  cluster_.peer(1).held_keys = 5;
  EXPECT_TRUE(Waits());
}

}  // namespace
}  // namespace slotmesh::node

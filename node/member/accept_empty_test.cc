#include "node/member/accept_empty.h"

#include <cstdint>
#include <optional>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/cluster/testing/picture_maker.h"

namespace slotmesh::node {
namespace {

// Node 0 is a primary that has restarted without its data. Nodes 1 and 2 are its replicas.
class AcceptEmptyTest : public testing::Test {
 protected:
  AcceptEmptyTest() {
    log_.AddPrimary(0, 0, slots::SlotSet::Of(0, 9));
    log_.AddReplica(1, 0);
    log_.AddReplica(2, 0);
    log_.Restart(0);
  }

  ClusterPicture Picture() {
    ClusterPicture picture = cluster_.PictureOf(0);
    picture.data_missing = data_missing_;
    return picture;
  }
  absl::StatusOr<AcceptEmptyDecision> Decide() {
    return DecideAcceptEmpty(
        Picture(), {.self = machine_sim::NodeOf(0),
                    .loading = loading_,
                    .accept_data_loss = accept_data_loss_,
                    .reported_keys = [this](const slots::NodeId&) { return reported_keys_; }});
  }
  bool Serves() {
    const auto decision = Decide();
    return decision.ok() && decision->accepts_data;
  }
  // The replica's new process is outside the in-sync set of a synced shard.
  void RestartReplicaOfSyncedShard(int replica) {
    log_.SetSynced(0, true);
    log_.Restart(replica);
  }

  PictureMaker cluster_;
  machine_sim::Log& log_ = cluster_.log();
  bool data_missing_ = true;
  bool loading_ = false;
  bool accept_data_loss_ = false;
  std::optional<uint64_t> reported_keys_;
};

TEST_F(AcceptEmptyTest, ANodeKnowsItsReplicasOnceItIsRegisteredAndAllHaveReported) {
  const slots::NodeId self = machine_sim::NodeOf(0);
  cluster_.peer(1).held_keys = 0;
  EXPECT_FALSE(KnowsItsReplicas(Picture(), {self, 2}));
  cluster_.peer(2).replication_offset = 5;
  EXPECT_TRUE(KnowsItsReplicas(Picture(), {self, 2}));
  EXPECT_FALSE(KnowsItsReplicas(Picture(), {self, 3}));
}

TEST_F(AcceptEmptyTest, Safety61ThePrimaryServesOnlyIfEachReplicaIsKnownToBeEmpty) {
  cluster_.peer(1).held_keys = 0;
  cluster_.peer(2).held_keys = 0;
  EXPECT_TRUE(Serves());
  cluster_.Kill(2);
  EXPECT_THAT(Decide().status().ToString(), testing::HasSubstr("7002 is down"));
  accept_data_loss_ = true;
  EXPECT_TRUE(Serves());
}

TEST_F(AcceptEmptyTest, Safety14AReplicaWithKeysGetsTheShardInstead) {
  cluster_.peer(2).held_keys = 8;
  EXPECT_FALSE(Decide().ok()) << "the other replica may have newer keys";
  cluster_.peer(1).held_keys = 0;
  log_.MustApply(Decide().value().promotion.value());
  EXPECT_EQ(log_.shard(0).primary, machine_sim::NodeOf(2));
}

TEST_F(AcceptEmptyTest, Safety61NeitherOlderKeysNorTheEmptyPrimaryWinOverAReplicaWithAnOffset) {
  cluster_.peer(1).replication_offset = 5;
  cluster_.peer(2).held_keys = 8;
  EXPECT_FALSE(Serves());
  EXPECT_FALSE(Decide().value().promotion.has_value());
}

TEST_F(AcceptEmptyTest, Safety13AReplicaOutsideTheSetIsNeitherPromotedNorEmptied) {
  RestartReplicaOfSyncedShard(1);
  cluster_.peer(1).held_keys = 8;
  EXPECT_THAT(Decide().status().ToString(), testing::HasSubstr("7001 holds keys, which"));
  reported_keys_ = 8;
  EXPECT_EQ(
      Decide().status(),
      absl::FailedPreconditionError(
          "the replica 192.0.2.1:7001 holds 8 keys, which it discards if this node serves "
          "empty. To keep them, run 'slotmesh failover 192.0.2.1:7001 --force "
          "--accept-data-loss=recent-writes'; to discard them, add --accept-data-loss=last-copy"));
}

TEST_F(AcceptEmptyTest, AnAcceptedLossOverridesAllReplicas) {
  RestartReplicaOfSyncedShard(1);
  cluster_.peer(1).held_keys = 8;
  cluster_.peer(2).held_keys = 8;
  EXPECT_FALSE(Serves());
  accept_data_loss_ = true;
  EXPECT_TRUE(Serves());
}

TEST_F(AcceptEmptyTest, APrimaryThatHasOrLoadsItsDataKeepsItsShard) {
  cluster_.peer(1).held_keys = 8;
  loading_ = true;
  EXPECT_TRUE(Serves());
  loading_ = false;
  data_missing_ = false;
  EXPECT_TRUE(Serves());
}

}  // namespace
}  // namespace slotmesh::node

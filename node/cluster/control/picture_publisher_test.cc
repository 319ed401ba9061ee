// What the engine sees of the cluster, and when.
#include "node/cluster/control/picture_publisher.h"

#include <map>
#include <memory>

#include "gtest/gtest.h"
#include "node/cluster/control/testing/machine_sim.h"

namespace slotmesh::node {
namespace {

using machine_sim::NodeOf;

// Node 0 in a cluster of three. It has a stream to node 1, and has heard only that node.
class PicturePublisherTest : public testing::Test {
 protected:
  PicturePublisherTest() {
    log_.AddPrimary(0, 0, slots::SlotSet::All());
    log_.AddReplica(1, 0);
    log_.AddReplica(2, 0);
    view_ = std::make_shared<const ledger::View>(log_.view());
    publisher_.SetMap(log_.state().map(), view_);
    peers_.Hear(now_, {.node = NodeOf(0), .protocol = 4});
    peers_.Hear(now_, {.node = NodeOf(1), .protocol = 3, .report = "report"});
  }

  ClusterPicture Publish() {
    ControlOutput out;
    publisher_.Publish({log_.Facts(now_, NodeOf(0), peers_, local_), failover_, stored_, linked_},
                       {.lease_tenure = 7}, &out);
    return *out.picture;
  }
  void RestoreStoredMap() {
    ControlOutput out;
    stored_.Restore(
        {.view = view_, .log = view_->map.version.log}, [](const auto& view) { return view; },
        &out);
  }

  absl::Time now_ = machine_sim::kStart;
  const ControlOptions options_{.boot = 2};
  machine_sim::Log log_;
  machine_sim::Peers peers_;
  LocalState local_;
  std::shared_ptr<const ledger::View> view_;
  const FailoverMachine failover_{options_, now_};
  StoredMap stored_{options_, NodeOf(0), now_};
  const std::map<slots::NodeId, absl::Time> linked_ = {{NodeOf(1), now_}};
  PicturePublisher publisher_{options_.node_timeout};
};

TEST_F(PicturePublisherTest, DelaysAChangeUnlessItIsUrgent) {
  EXPECT_LE(publisher_.NextDeadline(), now_);
  Publish();
  EXPECT_EQ(publisher_.NextDeadline(), absl::InfiniteFuture());
  publisher_.MarkChanged();
  EXPECT_EQ(publisher_.NextDeadline(), now_ + PicturePublisher::kInterval);
  publisher_.MarkUrgent();
  EXPECT_LE(publisher_.NextDeadline(), now_);
}

TEST_F(PicturePublisherTest, GossipAloneMakesARoutinePictureThatWaitsForAnotherStep) {
  const auto publishes_routine = [this] {
    ControlOutput out;
    publisher_.Publish({log_.Facts(now_, NodeOf(0), peers_, local_), failover_, stored_, linked_},
                       {}, &out);
    return out.picture_is_routine;
  };
  EXPECT_FALSE(publishes_routine());
  publisher_.MarkHeard();
  EXPECT_FALSE(publisher_.IsDue(now_));
  EXPECT_TRUE(publisher_.IsDue(now_ + PicturePublisher::kInterval));
  EXPECT_EQ(publisher_.NextDeadline(), now_ + PicturePublisher::kRoutineInterval);
  EXPECT_TRUE(publishes_routine());
  publisher_.MarkHeard();
  publisher_.MarkChanged();
  EXPECT_FALSE(publishes_routine());
}

TEST_F(PicturePublisherTest, AddsTheMapAndTheOtherMembersToTheCallersFields) {
  const ClusterPicture picture = Publish();
  EXPECT_EQ(picture.lease_tenure, 7);
  EXPECT_EQ(picture.map, log_.state().map());
  EXPECT_EQ(picture.decided, view_);
  EXPECT_EQ(picture.protocol, 3);
  EXPECT_TRUE(picture.data_missing);  // The map names the node's previous process.
  ASSERT_EQ(picture.peers.size(), 1);
  EXPECT_EQ(picture.peers[0].report, "report");
  EXPECT_EQ(picture.peers[0].connected_since_ms, absl::ToUnixMillis(now_));
  EXPECT_EQ(picture.peers[0].pong_received_ms, absl::ToUnixMillis(now_));
}

TEST_F(PicturePublisherTest, OnlyAnIsolatedNodeShowsASilentMemberAsSuspect) {
  peers_.set_isolated(true);
  EXPECT_EQ(Publish().peers.at(0).state, gossip::State::kAlive);
  now_ += options_.node_timeout;
  EXPECT_EQ(Publish().peers.at(0).state, gossip::State::kSuspect);
  peers_.set_isolated(false);
  EXPECT_EQ(Publish().peers.at(0).state, gossip::State::kAlive);
}

TEST_F(PicturePublisherTest, AWaitingNodeShowsItsStoredMapAndServesByNone) {
  RestoreStoredMap();
  stored_.OnHeard(now_, NodeOf(1));
  const ClusterPicture picture = Publish();
  EXPECT_EQ(picture.remembered, stored_.map());
  EXPECT_TRUE(picture.map->data().nodes.empty());
  EXPECT_TRUE(picture.decided->members.empty());
  EXPECT_FALSE(picture.has_majority);
  EXPECT_FALSE(picture.data_missing);
  ASSERT_EQ(picture.peers.size(), 2);
  EXPECT_EQ(picture.peers[0].state, gossip::State::kAlive);
  EXPECT_EQ(picture.peers[0].report, "report");
  EXPECT_EQ(picture.peers[1].state, gossip::State::kSuspect);
  EXPECT_FALSE(picture.peers[1].connected);
}

TEST_F(PicturePublisherTest, TheEngineSeesNoNewMapWhenAWaitingNodeLeavesItsLog) {
  RestoreStoredMap();
  const ClusterPicture waiting = Publish();
  publisher_.ClearMap();
  stored_.StopWaiting();
  const ClusterPicture after = Publish();
  EXPECT_EQ(after.remembered, nullptr);
  EXPECT_EQ(after.map, waiting.map);
  EXPECT_EQ(after.decided, waiting.decided);
}

}  // namespace
}  // namespace slotmesh::node

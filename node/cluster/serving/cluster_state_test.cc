// Requests that arrive while a primary hands its shard over.
#include <cstdint>
#include <memory>
#include <utility>

#include "absl/time/time.h"
#include "gtest/gtest.h"
#include "node/cluster/migration/testing/move_world.h"

namespace slotmesh::node {
namespace {

TEST(HandOver, RequestsWaitAlsoIfTheLeaseEndsAfterTheNextTick) {
  MoveWorld world{3, 1};
  MoveNode& node = world.node(1);
  const std::unique_ptr<MoveClient> client = node.Connect();
  ASSERT_EQ(client->Run("SET key 1"), "+OK\r\n");

  node.state.AwaitHandOver();
  node.state.EndWaitForLease();
  static_cast<FakeControlLink&>(node.state.link()).lease().Set(/*tenure=*/0, /*until_ns=*/0);
  EXPECT_EQ(client->Run("SET key 2"), "");
  ASSERT_TRUE(client->waits());

  for (int timeouts = 0; timeouts < 2; ++timeouts) {
    world.Settle();
    ASSERT_TRUE(client->waits());
    world.Advance(absl::Milliseconds(node.engine().config.cluster_node_timeout));
    node.Connect()->Run("PING");  // Updates the engine's time.
    node.state.EndWaitForLease();
  }
  ASSERT_TRUE(world.RunUntil([&] { return !client->waits(); }));
  EXPECT_EQ(client->TakeReply(), "-CLUSTERDOWN The cluster is down\r\n");
}

TEST(FirstMap, RequestsWaitASecondAndThenLearnThatTheClusterIsDown) {
  MoveWorld world{3, 1};
  MoveNode& node = world.node(1);
  const std::unique_ptr<MoveClient> client = node.Connect();
  ASSERT_EQ(client->Run("SET key 1"), "+OK\r\n");
  static_cast<FakeControlLink&>(node.state.link()).EditPictures([](ClusterPicture& picture) {
    picture.remembered = std::exchange(picture.map, slots::SlotMap::Empty());
    picture.has_majority = false;
  });
  ClusterState restarted(node.state.link(), node.engine());
  RoutingRole role(restarted);
  ShardRole* const earlier = std::exchange(node.engine().role, &role);
  EXPECT_EQ(client->Run("GET key"), "");
  for (const int millis : {900, 200}) {
    world.Settle();
    EXPECT_TRUE(client->waits());
    world.Advance(absl::Milliseconds(millis));
    node.Connect()->Run("PING");  // Updates the engine's time.
    restarted.EndWaitForMap();
  }
  EXPECT_TRUE(world.RunUntil([&] { return !client->waits(); }));
  EXPECT_EQ(client->TakeReply(), "-CLUSTERDOWN The cluster is down\r\n");
  node.engine().role = earlier;
}

TEST(HandOver, SyncedReadsWaitWhileTheLeaseStillHolds) {
  MoveWorld world{3, 1};
  MoveNode& node = world.node(1);
  Engine& engine = node.engine();
  const std::unique_ptr<MoveClient> client = node.Connect();
  ASSERT_EQ(client->Run("SET key 1"), "+OK\r\n");
  // This world has neither CONFIG nor CLIENT.
  const_cast<Config&>(engine.config).write_safety = WriteSafety::kSynced;

  engine.pause.Start(Pause::Purpose::kFailover, Pause::Kind::kWrite, INT64_MAX, engine.now_ms);
  node.state.AwaitHandOver();
  EXPECT_EQ(client->Run("GET key"), "");
  ASSERT_TRUE(client->waits());

  engine.pause.Lift(Pause::Purpose::kFailover);
  node.state.EndWaitForLease();
  ASSERT_TRUE(world.RunUntil([&] { return !client->waits(); }));
  EXPECT_EQ(client->TakeReply(), "$1\r\n1\r\n");
}

}  // namespace
}  // namespace slotmesh::node

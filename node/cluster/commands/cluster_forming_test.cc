// Changes that are asked for while the cluster is still forming, and what nodes show of themselves.
#include "gtest/gtest.h"
#include "node/cluster/commands/cluster_failover.h"
#include "node/cluster/commands/cluster_propose.h"
#include "node/cluster/migration/testing/move_world.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

class ClusterForming : public testing::Test {
 protected:
  explicit ClusterForming(int nodes = 3) : world(5, nodes) {}

  std::string Finish(MoveClient& client, std::string reply) {
    if (!client.waits()) return reply;
    EXPECT_TRUE(world.RunUntil([&] { return !client.waits(); }));
    return client.TakeReply();
  }
  std::string Run(uint64_t node, std::string_view words) {
    std::unique_ptr<MoveClient> client = world.node(node).Connect();
    return Finish(*client, client->Run(words));
  }
  // As while the cluster becomes part of another one.
  void Seal() {
    const ledger::LogSealed seal{.into = slots::LogId::FromBytes(std::string(20, 'o')),
                                 .into_created = absl::UnixEpoch()};
    ASSERT_TRUE(world.control().Apply(seal).ok());
  }
  void Unseal() {
    const ledger::Seal& seal = *world.control().state().view().seal;
    ASSERT_TRUE(world.control().Apply(ledger::LogUnsealed{seal.into, seal.at}).ok());
  }
  std::string IdOf(uint64_t number) { return FakeControl::NodeIdOf(number).ToHex(); }

  MoveWorld world;
};

class LoneNodeForming : public ClusterForming {
 protected:
  LoneNodeForming() : ClusterForming(1) {}
};

TEST_F(LoneNodeForming, SetConfigEpochWaitsUntilTheLedgerCanDecide) {
  Seal();
  std::unique_ptr<MoveClient> client = world.node(1).Connect();
  EXPECT_EQ(client->Run("CLUSTER SET-CONFIG-EPOCH 7"), "");
  EXPECT_FALSE(world.RunUntil([&] { return !client->waits(); }, absl::Seconds(1)));
  Unseal();
  EXPECT_EQ(Finish(*client, ""), "+OK\r\n");
  EXPECT_EQ(Run(1, "CLUSTER SET-CONFIG-EPOCH 7"), "-ERR Node config epoch is already non-zero\r\n");
}

TEST_F(ClusterForming, ChangesWaitUntilTheClusterCanDecide) {
  ASSERT_EQ(Run(1, "CLUSTER DELSLOTSRANGE 5 6"), "+OK\r\n");
  Seal();
  struct Asked {
    uint64_t node;
    std::string words;
    std::unique_ptr<MoveClient> client;
  };
  std::vector<Asked> all;
  all.push_back({1, "CLUSTER ADDSLOTS 5 6", nullptr});
  all.push_back({1, "CLUSTER DELSLOTS 100", nullptr});
  all.push_back({3, StrCat("CLUSTER REPLICATE ", IdOf(1)), nullptr});
  for (Asked& asked : all) {
    asked.client = world.node(asked.node).Connect();
    EXPECT_EQ(asked.client->Run(asked.words), "") << asked.words;
  }
  for (int i = 0; i < 200; ++i) {
    world.Advance(absl::Milliseconds(10));
    world.Tick();
    world.Settle();
  }
  for (Asked& asked : all) EXPECT_TRUE(asked.client->waits()) << asked.words;
  Unseal();
  for (Asked& asked : all) EXPECT_EQ(Finish(*asked.client, ""), "+OK\r\n") << asked.words;
  EXPECT_EQ(world.control().state().map()->assigned_slots(), slots::kSlotCount - 1);
}

TEST_F(ClusterForming, AJoinersOwnShardDoesNotUndoItsReplicate) {
  const slots::NodeId joiner = FakeControl::NodeIdOf(4);
  std::unique_ptr<MoveClient> client = world.Add(4, world.control().AddJoiner(4)).Connect();
  world.Settle();
  EXPECT_EQ(client->Run(StrCat("CLUSTER REPLICATE ", IdOf(1))), "");
  EXPECT_FALSE(world.RunUntil([&] { return !client->waits(); }, absl::Seconds(1)));
  ASSERT_TRUE(
      world.control().Apply(ledger::ShardCreated{FakeControl::ShardIdOf(4), {joiner, 1}}).ok());
  EXPECT_EQ(Finish(*client, ""), "+OK\r\n");
  EXPECT_EQ(world.control().state().map()->ShardOf(joiner)->id, FakeControl::ShardIdOf(1));
}

TEST_F(ClusterForming, ReplicateWaitsWhileAJoinerListsItsPrimaryButLacksTheSettings) {
  FakeControlLink& link = world.control().AddNode(4);
  std::unique_ptr<MoveClient> client = world.Add(4, link).Connect();
  bool awaited = true;
  link.EditPictures([&awaited](ClusterPicture& picture) {
    picture.config.awaited = awaited;
    if (awaited) picture.remembered = std::exchange(picture.map, ClusterPicture().map);
  });
  world.Settle();
  EXPECT_EQ(client->Run(StrCat("CLUSTER REPLICATE ", IdOf(1))), "");
  EXPECT_FALSE(world.RunUntil([&] { return !client->waits(); }, absl::Seconds(1)));
  awaited = false;
  link.EditPictures([](ClusterPicture&) {});
  EXPECT_EQ(Finish(*client, ""), "+OK\r\n");
}

TEST_F(ClusterForming, AWaitThatIsTooLongEndsWithWhatIsInItsWay) {
  Seal();
  std::unique_ptr<MoveClient> client = world.node(1).Connect();
  EXPECT_EQ(client->Run("CLUSTER DELSLOTS 5"), "");
  EXPECT_FALSE(world.RunUntil([&] { return !client->waits(); },
                              absl::Milliseconds(cluster_commands::kFormingMillis - 1000)));
  EXPECT_NE(Finish(*client, "").find("is sealed into log"), std::string::npos);
}

TEST_F(ClusterForming, ALongerNodeTimeoutLengthensTheWait) {
  constexpr int64_t kTimeoutMillis = 3 * cluster_commands::kFormingMillis;
  ASSERT_TRUE(world.node(1).settings().Set({"cluster-node-timeout", StrCat(kTimeoutMillis)}).ok());
  Seal();
  std::unique_ptr<MoveClient> client = world.node(1).Connect();
  EXPECT_EQ(client->Run("CLUSTER DELSLOTS 5"), "");
  const auto answered = [&] { return !client->waits(); };
  EXPECT_FALSE(world.RunUntil(answered, absl::Milliseconds(kTimeoutMillis - 1000)));
  EXPECT_TRUE(world.RunUntil(answered, absl::Seconds(2)));
}

TEST_F(ClusterForming, WhatIsWrongIsRefusedAtOnce) {
  EXPECT_EQ(Run(2, "CLUSTER ADDSLOTS 5"), "-ERR Slot 5 is already busy\r\n");
  EXPECT_EQ(Run(2, StrCat("CLUSTER REPLICATE ", IdOf(2))), "-ERR Can't replicate myself\r\n");
  ASSERT_EQ(Run(1, "CLUSTER DELSLOTS 5"), "+OK\r\n");
  EXPECT_EQ(Run(1, "CLUSTER DELSLOTS 5"), "-ERR Slot 5 is already unassigned\r\n");
  EXPECT_EQ(Run(1, StrCat("CLUSTER REPLICATE ", IdOf(2))),
            "-ERR To set a master the node must be empty and without assigned slots.\r\n");
}

TEST_F(ClusterForming, AReplicaIsListedWithoutANewline) {
  ASSERT_EQ(Run(3, StrCat("CLUSTER REPLICATE ", IdOf(1))), "+OK\r\n");
  world.Settle();
  const std::string reply = Run(1, StrCat("CLUSTER REPLICAS ", IdOf(1)));
  EXPECT_TRUE(reply.ends_with("connected\r\n")) << reply;
}

TEST_F(ClusterForming, ANodeShowsAtOnceWhatItSaysOfItself) {
  slots::NodeInfo info = world.node(1).state.own_info();
  info.ip = "192.0.2.1";
  info.port = 7700;
  info.hostname = "one.example";
  info.zone = "west";
  info.labels = {.client_ipv4 = "198.51.100.1", .no_failover = true};
  world.node(1).state.link().Announce(info);
  const std::string nodes = Run(1, "CLUSTER NODES");
  EXPECT_NE(nodes.find(" 198.51.100.1:7700@"), std::string::npos) << nodes;
  EXPECT_NE(nodes.find(",one.example myself,master,nofailover "), std::string::npos) << nodes;
  EXPECT_NE(Run(1, "CLUSTER SLOTS").find("198.51.100.1"), std::string::npos);
  EXPECT_NE(Run(1, "CLUSTER SLOTS").find("availability-zone\r\n$4\r\nwest"), std::string::npos);
  EXPECT_NE(Run(1, "CLUSTER SHARDS").find("one.example"), std::string::npos);
}

TEST_F(ClusterForming, TheTopologyShowsThePortAnnouncedForClients) {
  slots::NodeInfo info = world.node(1).state.own_info();
  info.for_clients = {.port = 30001, .tls_port = 30101};
  world.node(1).state.link().Announce(info);
  EXPECT_NE(Run(1, "CLUSTER NODES").find(":30001@"), std::string::npos);
  EXPECT_NE(Run(1, "CLUSTER SLOTS").find(":30001\r\n"), std::string::npos);
  const std::string shards = Run(1, "CLUSTER SHARDS");
  EXPECT_NE(shards.find("port\r\n:30001\r\n"), std::string::npos);
  EXPECT_EQ(shards.find("tls-port"), std::string::npos) << "the node has no TLS listener";
}

TEST_F(ClusterForming, AReplicaThatHasNotReachedItsLivePrimaryIsNotToldOfALoss) {
  world.Add(4, world.control().AddReplica(4, 1));
  const ClusterFamily family{.state = &world.node(4).state,
                             .has_copy = [] { return false; },
                             .held_keys = [] { return 7; }};
  ASSERT_TRUE(world.RunUntil([&] { return family.state->self_shard() != nullptr; }));
  EXPECT_EQ(CheckFailover(family, {}).message(),
            "This replica has not connected to its primary yet. Try again when it has");
  EXPECT_TRUE(CheckFailover(family, {.force = true}).message().find("ACCEPT-DATA-LOSS") !=
              std::string::npos);
}

TEST_F(ClusterForming, AReplicaShowsItsShardsOpenSlots) {
  FakeControlLink& link = world.control().AddReplica(4, 1);
  world.Add(4, link);
  ASSERT_EQ(Run(1, StrCat("CLUSTER SETSLOT 9 MIGRATING ", IdOf(2))), "+OK\r\n");
  ASSERT_TRUE(world.RunUntil([&] {
    return Run(4, "CLUSTER NODES").find(StrCat("[9->-", IdOf(2), "]")) != std::string::npos;
  }));
}

}  // namespace
}  // namespace slotmesh::node

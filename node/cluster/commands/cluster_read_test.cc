// What CLUSTER INFO, LINKS and SLOTS say, in the order that programs expect.
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/cluster/migration/testing/move_world.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

// A node that owns all slots, a primary without any and one that is dead.
class ClusterReadTest : public testing::Test {
 protected:
  ClusterReadTest() {
    world.control().SetHealth(FakeControl::NodeIdOf(3), gossip::State::kDead);
    world.Settle();
  }

  // The reply's text, without its header.
  std::string Run(std::string_view words) {
    const std::string reply = world.node(1).Connect()->Run(words);
    return reply.substr(reply.find("\r\n") + 2);
  }

  MoveWorld world{11, 3};
};

TEST_F(ClusterReadTest, InfoBeginsWithTheStateAndHasTheOrderOfValkey) {
  const std::string text = Run("CLUSTER INFO");
  EXPECT_THAT(text, StartsWith("cluster_state:ok\r\n"
                               "cluster_slots_assigned:16384\r\n"
                               "cluster_slots_ok:16384\r\n"
                               "cluster_slots_pfail:0\r\n"
                               "cluster_slots_fail:0\r\n"
                               "cluster_nodes_pfail:0\r\n"
                               "cluster_nodes_fail:1\r\n"
                               "cluster_voting_nodes_pfail:0\r\n"
                               "cluster_voting_nodes_fail:0\r\n"
                               "cluster_known_nodes:3\r\n"
                               "cluster_size:1\r\n"
                               "cluster_current_epoch:"));
  EXPECT_THAT(text, HasSubstr("\r\ncluster_stats_bytes_sent:0\r\n"));
  EXPECT_THAT(text, HasSubstr("\r\ncluster_enabled:1\r\n"));
}

TEST_F(ClusterReadTest, HelpNamesTheCommandsThatChangeRolesAndSlots) {
  for (const char* name : {"+FAILOVER ", "+FLUSHSLOT ", "+MIGRATION ", "+REPLICATE "}) {
    EXPECT_THAT(Run("CLUSTER HELP"), HasSubstr(name));
  }
}

TEST_F(ClusterReadTest, EachConnectedPeerHasALinkEitherWay) {
  const std::string peer = FakeControl::NodeIdOf(2).ToHex();
  const auto link = [&](std::string_view direction) {
    return StrCat("$9\r\ndirection\r\n$", direction.size(), "\r\n", direction,
                  "\r\n$4\r\nnode\r\n$40\r\n", peer, "\r\n");
  };
  const std::string reply = world.node(1).Connect()->Run("CLUSTER LINKS");
  EXPECT_THAT(reply, StartsWith("*2\r\n"));
  EXPECT_THAT(reply, HasSubstr(link("to")));
  EXPECT_THAT(reply, HasSubstr(link("from")));
}

TEST_F(ClusterReadTest, SlotsFollowEachChangeOfTheMap) {
  const std::string whole = world.node(1).Connect()->Run("CLUSTER SLOTS");
  EXPECT_THAT(whole, StartsWith("*1\r\n*3\r\n:0\r\n:16383\r\n"));
  EXPECT_EQ(world.node(1).Connect()->Run("CLUSTER SLOTS"), whole);
  const auto client = world.node(1).Connect();
  client->Run("CLUSTER DELSLOTSRANGE 5 6");
  world.Settle();
  const std::string split = world.node(1).Connect()->Run("CLUSTER SLOTS");
  EXPECT_THAT(split, StartsWith("*2\r\n*3\r\n:0\r\n:4\r\n"));
  EXPECT_THAT(split, HasSubstr("*3\r\n:7\r\n:16383\r\n"));
}

}  // namespace
}  // namespace slotmesh::node

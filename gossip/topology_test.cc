#include "gossip/topology.h"

#include <gtest/gtest.h>

#include <string>

#include "slots/cluster_size.h"

namespace slotmesh::gossip {
namespace {

class HubWatchTest : public testing::Test {
 protected:
  static slots::NodeId Node(char name) { return slots::NodeId::FromBytes(std::string(20, name)); }
  bool Hear(char from, const HubNews& news, uint32_t protocol = HubWatch::kSince) {
    return watch_.OnMessage(now_,
                            {.beat = {.node = Node(from), .protocol = protocol}, .news = news});
  }
  Topology OfLarge() const { return watch_.TopologyOf(now_, slots::kSmallClusterMax + 1); }

  const Options options_{.self = Node('s'), .protocol = HubWatch::kSince};
  absl::Time now_ = absl::UnixEpoch();
  HubWatch watch_{options_, now_};
};

TEST_F(HubWatchTest, DirectPeersAreTheShardAndEitherTheVotersOrTheHub) {
  const Member mine{.id = Node('m'), .shard = slots::ShardId::FromBytes(std::string(20, 's'))};
  const Member voter{.id = Node('v'), .voter = true};
  const Member hub{.id = Node('h'), .voter = true};
  for (const Topology& topology : {Topology(), Topology{.star = true, .hub = hub.id}}) {
    EXPECT_TRUE(topology.AreDirect(mine, {.id = Node('a'), .shard = mine.shard}));
    EXPECT_FALSE(topology.AreDirect(mine, {.id = Node('a')}));
    EXPECT_FALSE(topology.AreDirect({.id = Node('a')}, {.id = Node('b')})) << "neither has a shard";
    EXPECT_TRUE(topology.AreDirect(mine, hub) && topology.AreDirect(hub, mine));
    EXPECT_TRUE(topology.AreDirect(voter, {.id = Node('a'), .voter = true}));
    EXPECT_EQ(topology.AreDirect(mine, voter), !topology.star);
    EXPECT_EQ(topology.AreDirect(voter, mine), !topology.star);
  }
}

TEST_F(HubWatchTest, OnlyALargeClusterHasAHub) {
  EXPECT_TRUE(Hear('a', {Node('a'), 1}));
  EXPECT_EQ(OfLarge().hub, Node('a'));
  EXPECT_FALSE(watch_.TopologyOf(now_, slots::kSmallClusterMax).star);
}

TEST_F(HubWatchTest, ItFollowsHearsayButPassesOnOnlyWhatItHasLatelyHeard) {
  Hear('b', {Node('a'), 1});
  EXPECT_EQ(OfLarge().hub, Node('a'));
  EXPECT_TRUE(watch_.News(now_).hub.is_zero());
  EXPECT_EQ(watch_.leader_heard(), absl::InfinitePast());
  Hear('a', {Node('a'), 1});
  EXPECT_EQ(watch_.News(now_).hub, Node('a'));
  EXPECT_TRUE(watch_.News(now_ + options_.silence_limit()).hub.is_zero());
}

TEST_F(HubWatchTest, ALowerTermCountsOnlyOnceTheHigherOneIsSilent) {
  Hear('a', {Node('a'), 7});
  EXPECT_FALSE(Hear('b', {Node('b'), 6}));
  now_ += options_.silence_limit();
  EXPECT_TRUE(Hear('b', {Node('b'), 6}));
  EXPECT_EQ(OfLarge().hub, Node('b'));
}

TEST_F(HubWatchTest, TheFirstVoterStandsInUntilThereIsALeader) {
  watch_.OnRound(now_, /*first_voter=*/true);
  EXPECT_EQ(OfLarge(), Topology{.star = true});
  now_ += options_.node_timeout;
  watch_.OnRound(now_, /*first_voter=*/true);
  EXPECT_EQ(OfLarge().hub, options_.self);
  EXPECT_EQ(watch_.News(now_).term, 0u);
  Hear('a', {Node('a'), 1});
  watch_.OnRound(now_, /*first_voter=*/true);
  EXPECT_EQ(OfLarge().hub, Node('a'));
}

TEST_F(HubWatchTest, AStandInIsNoSignOfAMajority) {
  EXPECT_FALSE(Hear('a', {Node('a'), 0}));
  EXPECT_EQ(OfLarge().hub, Node('a'));
  EXPECT_EQ(watch_.leader_heard(), absl::InfinitePast());
}

TEST_F(HubWatchTest, TheStarReturnsAfterTheLastOlderMember) {
  Hear('o', {}, HubWatch::kSince - 1);
  EXPECT_FALSE(OfLarge().star);
  EXPECT_TRUE(watch_.News(now_).hears_older_member);
  now_ += 2 * options_.node_timeout;
  Hear('a', {Node('a'), 1, /*hears_older_member=*/true});
  EXPECT_FALSE(OfLarge().star);
  EXPECT_FALSE(watch_.News(now_).hears_older_member);
  now_ += 2 * options_.node_timeout;
  Hear('a', {Node('a'), 1});
  EXPECT_TRUE(OfLarge().star);
}

}  // namespace
}  // namespace slotmesh::gossip

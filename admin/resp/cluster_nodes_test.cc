#include "admin/resp/cluster_nodes.h"

#include <random>

#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

constexpr char kListing[] =
    "b ::1:7001@17001 slave a 0 0 1 connected\n"
    "d ::1:7003@17003 slave,fail a 0 0 1 disconnected\n"
    "c 10.0.0.3:7002@x master,fail - 0 0 1 disconnected\n"
    "a :7000@17005,name myself,master - 0 0 1 connected 0-5 9 [3->-c] [7-<-c]\n";

TEST(ClusterNodesTest, GivesTheShardsAndTheAskedNodesMoves) {
  const Layout layout = ParseClusterNodes(kListing, "asked");
  EXPECT_EQ(layout.members, (std::vector<std::string>{"b", "d", "c", "a"}));
  EXPECT_EQ(layout.self.id, "a");
  EXPECT_EQ(layout.self.bus_port, 17005);
  EXPECT_EQ(layout.self.slots.ToString(), "0-5,9");
  EXPECT_EQ(layout.self.replicas, 2U);
  EXPECT_EQ(layout.self.leaving, (std::map<slots::Slot, HostPort>{{3, {"10.0.0.3", 7002}}}));
  ASSERT_EQ(layout.shards.size(), 1U);
  EXPECT_EQ(layout.shards[0].primary, (HostPort{"asked", 7000}));
  EXPECT_EQ(layout.shards[0].replicas, (std::vector<HostPort>{{"::1", 7001}}));
}

TEST(ClusterNodesTest, AListingWithoutTheAskedNodeHasNoSelf) {
  EXPECT_TRUE(ParseClusterNodes("x 1:2@3 master - 0 0 1 connected\n", "").self.id.empty());
}

TEST(ClusterNodesTest, DamagedListingsGiveOnlyValidSlots) {
  const std::string alphabet = " \n:@,[]->9";
  for (unsigned seed = 0; seed < 2000; ++seed) {
    std::mt19937 random(seed);
    std::string text = kListing;
    for (int i = 0; i < 4; ++i)
      text.replace(random() % text.size(), random() % 4, random() % 7,
                   alphabet[random() % alphabet.size()]);
    const Layout layout = ParseClusterNodes(text, "asked");
    for (const auto& move : layout.self.leaving) ASSERT_LT(move.first, slots::kSlotCount) << seed;
  }
}

}  // namespace
}  // namespace slotmesh::admin

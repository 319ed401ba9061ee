#include "admin/resp/cluster_nodes.h"

#include <random>

#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

constexpr char kListing[] =
    "b ::1:7001@17001 slave a 0 0 1 connected\n"
    "c 10.0.0.3:7002@x master,fail - 0 0 1 disconnected\n"
    "a :7000@17005,name myself,master - 0 0 1 connected 0-5 9 [3->-c] [7-<-c]\n";

TEST(ClusterNodesTest, TheAskedNodeComesFirstWithItsSlotsAndMoves) {
  const std::vector<ListedNode> nodes = ParseClusterNodes(kListing, "asked");
  ASSERT_EQ(nodes.size(), 3U);
  EXPECT_EQ(nodes[0].id, "a");
  EXPECT_EQ(nodes[0].address, (HostPort{"asked", 7000}));
  EXPECT_EQ(nodes[0].bus_port, 17005);
  EXPECT_TRUE(nodes[0].is_healthy_primary);
  EXPECT_EQ(nodes[0].slots.ToString(), "0-5,9");
  EXPECT_EQ(nodes[0].leaving, (std::map<slots::Slot, std::string>{{3, "c"}}));
  EXPECT_EQ(nodes[1].address, (HostPort{"::1", 7001}));
  EXPECT_EQ(nodes[1].primary, "a");
  EXPECT_EQ(nodes[2].bus_port, 0);
  EXPECT_FALSE(nodes[2].is_healthy_primary);
}

TEST(ClusterNodesTest, AListingWithoutTheAskedNodeIsEmpty) {
  EXPECT_TRUE(ParseClusterNodes("x 1:2@3 master - 0 0 1 connected\n", "").empty());
}

TEST(ClusterNodesTest, DamagedListingsGiveOnlyValidSlots) {
  const std::string alphabet = " \n:@,[]->9";
  for (unsigned seed = 0; seed < 2000; ++seed) {
    std::mt19937 random(seed);
    std::string text = kListing;
    for (int i = 0; i < 4; ++i)
      text.replace(random() % text.size(), random() % 4, random() % 7,
                   alphabet[random() % alphabet.size()]);
    for (const ListedNode& node : ParseClusterNodes(text, "asked")) {
      for (const auto& move : node.leaving) ASSERT_LT(move.first, slots::kSlotCount) << seed;
    }
  }
}

}  // namespace
}  // namespace slotmesh::admin

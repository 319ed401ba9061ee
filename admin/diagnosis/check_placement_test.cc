// Tests the advice of the findings about placement.
#include <gtest/gtest.h>

#include <string>

#include "admin/diagnosis/check.h"
#include "admin/view/testing/test_view.h"

namespace slotmesh::admin {
namespace {

// Each letter is the machine of a node of TestView.
TestView OnMachines(const std::string& letters) {
  TestView test(/*replicas=*/true);
  if (letters.size() > 6) test.AddReplica(7, 1);
  for (int number = 1; number <= static_cast<int>(letters.size()); ++number) {
    test.view.machines.Set(TestNode(number), letters[number - 1]);
  }
  return test;
}

Finding FindingOn(TestView test, ClusterCondition state) {
  for (const Finding& finding : Check(test.Build())) {
    if (finding.state == state) return finding;
  }
  return {.command = "no finding"};
}

TEST(CheckPlacement, AdvisesAnExchangeOnlyWhereItHelps) {
  constexpr auto kState = ClusterCondition::kCopiesTogether;
  EXPECT_EQ(FindingOn(OnMachines("abcabc"), kState).command,
            "slotmesh rebalance --roles --allow-fewer-copies --node 127.0.0.1:7000");
  EXPECT_EQ(FindingOn(OnMachines("abcabcd"), kState).command,
            "slotmesh rebalance --roles --node 127.0.0.1:7000");
  EXPECT_EQ(FindingOn(OnMachines("aaaaab"), kState).command, "");
  EXPECT_EQ(FindingOn(OnMachines("abcbca"), kState).command, "no finding");
}

TEST(CheckPlacement, NotesUnevenPrimariesIfAHandOverCanEvenThem) {
  constexpr auto kState = ClusterCondition::kPrimariesUneven;
  TestView test = OnMachines("aabbcc");
  EXPECT_EQ(
      FindingOn(test, kState).cause,
      "the machine of 127.0.0.1:7001 has 2 of the primaries, and that of 127.0.0.1:7004 has 0");
  test.node(5).health = NodeHealth::kFailed;
  EXPECT_EQ(FindingOn(test, kState).command, "no finding");

  test = OnMachines("aaabbb");
  for (size_t i = 3; i < 6; ++i) test.map.nodes[i].labels.no_failover = true;
  EXPECT_EQ(FindingOn(test, kState).command, "no finding");
  EXPECT_EQ(FindingOn(OnMachines("abcbca"), kState).command, "no finding");
}

TEST(CheckPlacement, AStandbyHandsBackToARegularReplica) {
  constexpr auto kState = ClusterCondition::kStandbyIsPrimary;
  TestView test(/*replicas=*/true);
  test.map.nodes[1].labels.no_failover = true;
  EXPECT_EQ(FindingOn(test, kState).command,
            "slotmesh failover 127.0.0.1:7004 --promote --node 127.0.0.1:7000");
  test.node(5).health = NodeHealth::kFailed;
  EXPECT_EQ(FindingOn(test, kState).command, "");
  test.map.nodes[4].labels.no_failover = true;
  EXPECT_EQ(FindingOn(test, kState).command, "no finding");
}

}  // namespace
}  // namespace slotmesh::admin

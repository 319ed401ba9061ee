#include "admin/view/voters.h"

#include <gtest/gtest.h>

#include "admin/view/testing/test_view.h"

namespace slotmesh::admin {
namespace {

TEST(Voters, ALeaderIsSteadyAfterANodeTimeoutIfNoVoteIsAboutToMove) {
  TestView test(/*replicas=*/true);
  EXPECT_FALSE(LeaderIsSteady(test.Build())) << "nobody reports to lead";
  test.report(1).leader_term = 2;
  EXPECT_TRUE(LeaderIsSteady(test.Build()));
  test.report(1).Set(Symptom::kNewLeader);
  EXPECT_FALSE(LeaderIsSteady(test.Build()));
  test.report(1).symptoms = 0;
  std::swap(test.map.nodes[2].voter, test.map.nodes[5].voter);
  EXPECT_FALSE(LeaderIsSteady(test.Build())) << "a primary lacks its vote";
}

TEST(Voters, OnlyANewLeaderWithAPredecessorAwaitsLeases) {
  TestView test(/*replicas=*/true);
  test.report(1).leader_term = 2;
  EXPECT_FALSE(LeaderAwaitsLeases(test.Build()));
  test.report(1).Set(Symptom::kNewLeader);
  EXPECT_TRUE(LeaderAwaitsLeases(test.Build()));
  test.report(1).leader_term = 1;
  EXPECT_FALSE(LeaderAwaitsLeases(test.Build()));
}

}  // namespace
}  // namespace slotmesh::admin

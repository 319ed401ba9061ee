#include "admin/diagnosis/check.h"
#include "admin/view/testing/test_view.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using FaultKind = node::PeerFault::Kind;

// Node 1 reaches nobody, so that the diagnosis would advise recover-quorum.
void CutOffAskedNode(TestView& test, FaultKind kind) {
  test.view.ok = test.view.ledger.has_majority = false;
  for (int number = 2; number <= 6; ++number) {
    test.node(number).health = NodeHealth::kUnreachable;
    test.view.faults.push_back({TestNode(number), kind});
  }
}

TEST(CheckPeers, ABystanderNamesBothEndsOfABrokenLinkOnce) {
  TestView test(/*replicas=*/true);
  test.report(2).fault = node::PeerFault{TestNode(3), FaultKind::kLinkBroken};
  test.report(3).fault = node::PeerFault{TestNode(2), FaultKind::kLinkBroken};
  const std::vector<Finding> findings = Check(test.Build());
  ASSERT_EQ(findings.size(), 1u);
  EXPECT_EQ(findings[0].state, ClusterCondition::kLinkBroken);
  EXPECT_THAT(findings[0].cause, HasSubstr("127.0.0.1:7001 and 127.0.0.1:7002"));
}

TEST(CheckPeers, TheMajorityNamesAWrongSecretAndRemovesNobody) {
  TestView test(/*replicas=*/true);
  test.node(6).health = NodeHealth::kFailed;
  test.report(3).fault = node::PeerFault{TestNode(6), FaultKind::kCredentials};
  const std::vector<Finding> findings = Check(test.Build());
  EXPECT_THAT(findings.at(0).cause, HasSubstr("127.0.0.1:7005 runs with another cluster-secret"));
  for (const Finding& finding : findings) EXPECT_EQ(finding.command, "") << finding.cause;
}

TEST(CheckPeers, ARefusedNodeNamesTheSecretAndAdvisesNoRecovery) {
  TestView test(/*replicas=*/true);
  CutOffAskedNode(test, FaultKind::kCredentials);
  const std::vector<Finding> findings = Check(test.Build());
  EXPECT_EQ(findings.at(0).state, ClusterCondition::kWrongCredentials);
  for (const Finding& finding : findings) EXPECT_EQ(finding.command, "") << finding.cause;
}

TEST(CheckPeers, BothProcessesOfOneIdNameBothAddresses) {
  TestView member(/*replicas=*/true);
  member.view.faults = {{TestNode(2), FaultKind::kDuplicate, "10.0.0.9:7001"}};
  EXPECT_THAT(Check(member.Build()).at(0).cause,
              AllOf(HasSubstr("10.0.0.9:7001"), HasSubstr("127.0.0.1:7001")));
  TestView copy(/*replicas=*/true);
  CutOffAskedNode(copy, FaultKind::kRefusedAsDuplicate);
  copy.view.own_info = {.ip = "10.0.0.9", .port = 7000};
  const std::vector<Finding> findings = Check(copy.Build());
  ASSERT_EQ(findings.size(), 1u);
  EXPECT_THAT(findings[0].cause, AllOf(HasSubstr("10.0.0.9:7000"), HasSubstr("127.0.0.1:7000")));
}

TEST(CheckPeers, ASplitSaysWhichSideHasRecovered) {
  TestView test(/*replicas=*/true);
  test.node(6).health = NodeHealth::kFailed;
  test.view.faults = {{TestNode(6), FaultKind::kLaterGeneration}};
  const Finding finding = Check(test.Build()).at(0);
  EXPECT_EQ(finding.state, ClusterCondition::kClusterSplit);
  EXPECT_THAT(finding.cause, HasSubstr("recover-quorum ran on the side of 127.0.0.1:7005"));
}

TEST(CheckPeers, ARelayFailsOnlyWhileItsOwnerIsAPrimary) {
  TestView test(/*replicas=*/true);
  test.report(3).fault = node::PeerFault{TestNode(2), FaultKind::kRelayFails};
  EXPECT_EQ(StateNames(Check(test.Build())), "relay-fails");
  test.report(3).fault = node::PeerFault{TestNode(5), FaultKind::kRelayFails};
  EXPECT_EQ(StateNames(Check(test.Build())), "");
}

}  // namespace
}  // namespace slotmesh::admin

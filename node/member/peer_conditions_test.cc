#include "node/member/peer_conditions.h"

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

using admin::NodeHealth;

class PeerConditionsTest : public testing::Test {
 protected:
  // The peer's report with this time arrives when this node's clocks show `second`.
  void Receive(uint32_t peer_seconds, int second) {
    const admin::HealthReport report{.version = "1.0", .keys = 7, .wall_seconds = peer_seconds};
    reports_.Update({{.node = peer_, .report = EncodeHealthReport(report)}}, absl::Seconds(second));
  }
  admin::NodeState StateAt(int second, NodeHealth health = NodeHealth::kOnline) {
    admin::NodeState state{.id = peer_, .health = health};
    reports_.Fill(absl::FromUnixSeconds(second) + own_jump_, absl::Seconds(second), &state);
    return state;
  }

  slots::NodeId peer_ = slots::NodeId::FromBytes(std::string(20, 'p'));
  absl::Duration own_jump_;
  PeerConditions reports_;
};

TEST_F(PeerConditionsTest, TheClockOffsetNeedsASecondReport) {
  Receive(500, 100);
  EXPECT_TRUE(StateAt(100).report.has_value());
  EXPECT_EQ(StateAt(100).clock_offset, std::nullopt);
  Receive(501, 101);
  EXPECT_EQ(StateAt(101).clock_offset, absl::Seconds(400));
}

TEST_F(PeerConditionsTest, APeerThatRepeatsItsReportDoesNotSeemToFallBehind) {
  Receive(100, 100);
  Receive(101, 101);
  Receive(101, 140);
  EXPECT_EQ(StateAt(140).clock_offset, absl::ZeroDuration());
}

TEST_F(PeerConditionsTest, AJumpOfTheOwnClockChangesTheOffsetBeforeTheNextReport) {
  Receive(100, 100);
  Receive(101, 101);
  own_jump_ = absl::Hours(1);
  EXPECT_EQ(StateAt(101).clock_offset, absl::Hours(-1));
}

TEST_F(PeerConditionsTest, OnlyAFailedPeerKeepsAStaleReport) {
  Receive(100, 100);
  EXPECT_EQ(StateAt(161).report, std::nullopt);
  EXPECT_EQ(StateAt(161, NodeHealth::kFailed).report.value_or(admin::HealthReport()).keys, 7u);
}

TEST_F(PeerConditionsTest, APeerThatLeavesOrStopsReportingIsForgotten) {
  Receive(100, 100);
  reports_.Update({{.node = peer_}}, absl::Seconds(101));
  EXPECT_EQ(StateAt(101).report, std::nullopt);
  Receive(102, 102);
  reports_.Update({}, absl::Seconds(103));
  EXPECT_EQ(StateAt(103).report, std::nullopt);
}

}  // namespace
}  // namespace slotmesh::node

#include "node/member/admin_requests.h"

#include <optional>
#include <vector>

#include "gtest/gtest.h"
#include "node/cluster/testing/picture_maker.h"

namespace slotmesh::node {
namespace {

using machine_sim::NodeOf;
using machine_sim::ShardOf;

// Node 0 owns ten slots, and node 1 is its replica. Node 2 is a primary without slots.
class AdminRequestsTest : public testing::Test {
 protected:
  AdminRequestsTest() {
    log_.AddPrimary(0, 0, slots::SlotSet::Of(0, 9));
    log_.AddReplica(1, 0);
    log_.MustApply(ledger::MemberJoined{machine_sim::InfoOf(2), 1});
    log_.MustApply(ledger::ShardCreated{ShardOf(2), {NodeOf(2), 1}});
  }

  ClusterPicture Picture() { return cluster_.PictureOf(1); }
  void PromoteNode1() {
    const slots::ShardInfo& shard = log_.shard(0);
    log_.MustApply(ledger::PrimaryChanged{.shard = shard.id,
                                          .expected_epoch = shard.epoch,
                                          .expected_in_sync_version = shard.in_sync_version,
                                          .primary = {NodeOf(1), 1},
                                          .in_sync = {{NodeOf(1), 1}}});
  }

  PictureMaker cluster_;
  machine_sim::Log& log_ = cluster_.log();
};

TEST_F(AdminRequestsTest, UnknownMembersAndShardsAreNotFound) {
  EXPECT_TRUE(absl::IsNotFound(ChangeToForget(Picture(), NodeOf(9)).status()));
  EXPECT_TRUE(absl::IsNotFound(ChangeToAssignSlots(Picture(), ShardOf(9), {}).status()));
  EXPECT_TRUE(absl::IsNotFound(ChangeToAssignReplica(Picture(), NodeOf(2), ShardOf(9)).status()));
  EXPECT_TRUE(absl::IsNotFound(FindOtherMember(*Picture().map, NodeOf(1), NodeOf(9)).status()));
}

TEST_F(AdminRequestsTest, ForgetRemovesTheMembersCurrentProcessForGood) {
  const slots::BootId boot = log_.Restart(2);
  const ledger::Change expected = ledger::MemberLeft{{NodeOf(2), boot}, /*forget=*/true};
  EXPECT_TRUE(*ChangeToForget(Picture(), NodeOf(2)) == expected);
}

TEST_F(AdminRequestsTest, Safety03AnAssignmentFromBeforeAFailoverHasNoEffect) {
  const slots::SlotSet more = slots::SlotSet::Of(10, 19);
  const ClusterPicture before = Picture();
  PromoteNode1();
  EXPECT_FALSE(log_.Apply(*ChangeToAssignSlots(before, ShardOf(0), more)).ok());
  EXPECT_FALSE(log_.Apply(*ChangeToAssignReplica(before, NodeOf(2), ShardOf(0))).ok());
  EXPECT_TRUE(log_.Apply(*ChangeToAssignSlots(Picture(), ShardOf(0), more)).ok());
  EXPECT_TRUE(log_.Apply(*ChangeToAssignReplica(Picture(), NodeOf(2), ShardOf(0))).ok());
  EXPECT_EQ(log_.shard(0).slots, slots::SlotSet::Of(0, 19));
  EXPECT_EQ(Picture().map->ShardOf(NodeOf(2))->id, ShardOf(0));
}

TEST_F(AdminRequestsTest, OnlyAReplicaNeedsToDetach) {
  EXPECT_TRUE(*NeedsDetach(Picture(), NodeOf(1)));
  EXPECT_FALSE(*NeedsDetach(Picture(), NodeOf(0)));
  EXPECT_FALSE(*NeedsDetach(Picture(), NodeOf(9)));
}

TEST_F(AdminRequestsTest, Safety30AReplicaKeepsItsCopyWhileItsPrimaryIsDead) {
  cluster_.Kill(0);
  EXPECT_TRUE(absl::IsFailedPrecondition(NeedsDetach(Picture(), NodeOf(1)).status()));
}

TEST_F(AdminRequestsTest, AReplicaMayLeaveADeadPrimaryWithoutSlots) {
  log_.AddReplica(3, 2);
  cluster_.Kill(2);
  EXPECT_TRUE(NeedsDetach(cluster_.PictureOf(3), NodeOf(3)).value_or(false));
}

TEST_F(AdminRequestsTest, OnlyANodeWithoutKeysAndWithoutAClusterStartsOver) {
  machine_sim::Log lone;
  lone.MustApply(ledger::MemberJoined{machine_sim::InfoOf(1), 1});
  admin::ClusterView view{.myself = NodeOf(1), .map = lone.state().map()};
  admin::NodeState& own = view.nodes.emplace_back();
  own.id = NodeOf(1);
  EXPECT_TRUE(absl::IsFailedPrecondition(CheckStartOver(view)));
  own.report.emplace().keys = 1;
  EXPECT_TRUE(absl::IsFailedPrecondition(CheckStartOver(view)));
  own.report->keys = 0;
  EXPECT_TRUE(CheckStartOver(view).ok());
  view.map = Picture().map;
  EXPECT_TRUE(absl::IsFailedPrecondition(CheckStartOver(view)));
}

TEST_F(AdminRequestsTest, OnlyADeclaredNodeAtOrAboveTheLimitReportsAScaleDown) {
  Config config;
  config.cluster_announce_hostname = "cache-4.cache.example";
  EXPECT_TRUE(absl::IsFailedPrecondition(CheckScaleDown(config, 4)));
  config.cluster_primaries = 3;
  EXPECT_TRUE(CheckScaleDown(config, 4).ok());
  EXPECT_TRUE(absl::IsFailedPrecondition(CheckScaleDown(config, 5)));
  config.cluster_announce_hostname = "cache";
  EXPECT_TRUE(absl::IsFailedPrecondition(CheckScaleDown(config, 1)));
  EXPECT_TRUE(CheckScaleDown(config, 0).ok());
}

TEST_F(AdminRequestsTest, AJoinNeedsTheBusAddressInAMapOfSeveralMembers) {
  EXPECT_TRUE(HasJoined(*Picture().map, "192.0.2.1", 17002));
  EXPECT_FALSE(HasJoined(*Picture().map, "192.0.2.1", 17003));
  EXPECT_FALSE(HasJoined(*Picture().map, "192.0.2.2", 17002));
  machine_sim::Log lone;
  lone.AddPrimary(2, 2, slots::SlotSet::Of(0, 9));
  EXPECT_FALSE(HasJoined(*lone.state().map(), "192.0.2.1", 17002));
}

TEST_F(AdminRequestsTest, TheZeroIdStandsForThisNode) {
  EXPECT_FALSE(FindOtherMember(*Picture().map, NodeOf(1), {})->has_value());
  EXPECT_FALSE(FindOtherMember(*Picture().map, NodeOf(1), NodeOf(1))->has_value());
  EXPECT_EQ(FindOtherMember(*Picture().map, NodeOf(1), NodeOf(2))->value_or(slots::NodeInfo()).port,
            7002);
}

TEST_F(AdminRequestsTest, TheLedgersOutcomeOfAMovePrecedesItsProgress) {
  const auto plan = machine_sim::IdOf<slots::PlanId>(1);
  const auto running = [&] {
    return std::vector<admin::MoveState>{{.id = plan.ToHex(), .stage = admin::MoveStage::kCopying}};
  };
  ledger::View decided;
  EXPECT_EQ(FindMoveState(decided, plan, running)->stage, admin::MoveStage::kCopying);
  decided.finished = {{.plan = plan, .committed = true}};
  EXPECT_EQ(FindMoveState(decided, plan, running)->stage, admin::MoveStage::kCommitted);
  decided.finished = {{.plan = plan, .reason = "cancelled"}};
  EXPECT_EQ(FindMoveState(decided, plan, running)->stage, admin::MoveStage::kAborted);
  EXPECT_EQ(FindMoveState(decided, plan, running)->error, "cancelled");
  const auto other = machine_sim::IdOf<slots::PlanId>(2);
  EXPECT_EQ(FindMoveState(decided, other, running).status(), UnknownMove(other.ToHex()));
}

}  // namespace
}  // namespace slotmesh::node

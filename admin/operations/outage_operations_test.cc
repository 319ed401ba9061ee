// Operations while members are down or slots have no owner.
#include <string>
#include <vector>

#include "admin/operations/operations.h"
#include "admin/view/testing/fake_control.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

using slots::kSlotCount;
using testing::AllOf;
using testing::HasSubstr;

// Four primaries of 4096 slots. Node n listens on port 6999 + n and reports 1000 n keys.
class OutageOperations : public testing::Test {
 protected:
  Operations Run(Losses accepted = {}) {
    return Operations(control_, {.now = [this] { return now_; },
                                 .sleep = [this](absl::Duration duration) { now_ += duration; },
                                 .cancelled = [] { return false; },
                                 .report =
                                     [this](const ProgressReport& report) {
                                       said_ += report.text + "\n";
                                       last_ = report;
                                       on_report_();
                                     },
                                 .accepted = accepted});
  }
  static std::string NameOf(int node) { return "127.0.0.1:" + std::to_string(6999 + node); }
  static std::string Message(const absl::Status& status) { return std::string(status.message()); }
  void Kill(int node) { control_.health_[TestNode(node)] = NodeHealth::kFailed; }
  slots::SlotSet& SlotsOf(int shard) { return control_.Shard(TestShard(shard)).slots; }
  // Adds node 5 as a replica with a copy.
  void AddReplicaTo(int shard) {
    slots::NodeInfo node = TestMapData({"", "", "", "", ""}).nodes[4];
    node.shard = TestShard(shard);
    control_.data_.nodes.push_back(node);
    control_.Shard(node.shard).replicas.push_back(node.id);
    control_.copied_.push_back(node.id);
    SetCopy(5, shard, 100);
  }
  void SetCopy(int node, int shard, uint64_t offset, CopyState state = CopyState::kCurrent) {
    control_.holdings_[TestNode(node)] = {.keys = 5000,
                                          .copy = OwnCopy{TestShard(shard), state, offset}};
  }

  FakeControl control_{TestMapData({"0-4095", "4096-8191", "8192-12287", "12288-16383"})};
  absl::Time now_ = absl::FromUnixSeconds(1'700'000'000);
  std::function<void()> on_report_ = [] {};
  std::string said_;
  ProgressReport last_;
};

TEST_F(OutageOperations, RemovalOfADeadPrimarySaysWhatWouldBeLost) {
  Kill(2);
  EXPECT_THAT(Message(Run().RemoveNode(NameOf(2))),
              AllOf(HasSubstr("2000 keys in 4096 slots"),
                    HasSubstr("slotmesh remove-node 127.0.0.1:7001 --accept-data-loss")));
  EXPECT_EQ(SlotsOf(2).count(), 4096);
}

TEST_F(OutageOperations, DeadShardsAreGivenUpOneAfterTheOther) {
  AddReplicaTo(2);
  for (const int node : {2, 3, 5}) Kill(node);
  ASSERT_EQ(Run({Loss::kDeadShard}).RemoveNode(NameOf(2)), absl::OkStatus());
  EXPECT_THAT(said_, AllOf(HasSubstr("5000 keys"), HasSubstr("dead replica 127.0.0.1:7004")));
  EXPECT_EQ(SlotsOf(3).count(), 4096);
  ASSERT_EQ(Run({Loss::kDeadShard}).RemoveNode(NameOf(3)), absl::OkStatus());
  EXPECT_EQ(SlotsOf(1).count(), kSlotCount / 2);
  EXPECT_EQ(SlotsOf(4).count(), kSlotCount / 2);
  EXPECT_EQ(control_.data_.nodes.size(), 2U);
  EXPECT_TRUE(control_.moves_.empty());
}

TEST_F(OutageOperations, AnInterruptedRemovalCanBeRepeated) {
  Kill(2);
  control_.fail_assignment_ = true;
  ASSERT_FALSE(Run({Loss::kDeadShard}).RemoveNode(NameOf(2)).ok());
  ASSERT_EQ(Run({Loss::kDeadShard}).RemoveNode(NameOf(2)), absl::OkStatus());
  EXPECT_TRUE(control_.View()->ok);
  EXPECT_EQ(control_.data_.nodes.size(), 3U);
}

TEST_F(OutageOperations, AShardWithALiveReplicaIsNotGivenUp) {
  AddReplicaTo(2);
  Kill(2);
  EXPECT_THAT(Message(Run({Loss::kDeadShard}).RemoveNode(NameOf(2))),
              HasSubstr("slotmesh failover 127.0.0.1:7004"));
  EXPECT_EQ(SlotsOf(2).count(), 4096);
}

TEST_F(OutageOperations, ALivePrimaryIsDrainedEvenIfTheLossIsAccepted) {
  Kill(3);
  ASSERT_EQ(Run({Loss::kDeadShard}).RemoveNode(NameOf(2)), absl::OkStatus());
  EXPECT_EQ(control_.moves_.size(), 4096U / kSlotsPerMove);
  EXPECT_EQ(SlotsOf(3).count(), 4096);
}

TEST_F(OutageOperations, APrimaryThatFailsWhileItIsDrainedIsNotGivenUp) {
  control_.abort_move_ = 1;
  on_report_ = [this] {
    if (!control_.moves_.empty()) Kill(2);
  };
  EXPECT_THAT(Message(Run({Loss::kDeadShard}).RemoveNode(NameOf(2))),
              HasSubstr("--accept-data-loss"));
  EXPECT_EQ(SlotsOf(2).count(), 4096);
}

TEST_F(OutageOperations, TheLastReachableCopyLeavesOnlyIfTheLossIsAccepted) {
  AddReplicaTo(2);
  Kill(2);
  const auto refusal = AllOf(HasSubstr("5000 keys"), HasSubstr("--accept-data-loss=last-copy"));
  EXPECT_THAT(Message(Run().RemoveNode(NameOf(5))), refusal);
  control_.reachable_ = {control_.data_.nodes.back()};
  EXPECT_THAT(Message(Run().AddNode({"127.0.0.1", 7004}, NameOf(1))), refusal);
  EXPECT_THAT(Message(Run(Losses::All().Without({Loss::kLastCopy})).RemoveNode(NameOf(5))),
              refusal);
  EXPECT_EQ(Run({Loss::kLastCopy}).RemoveNode(NameOf(5)), absl::OkStatus());
}

TEST_F(OutageOperations, TheLastCopyStaysBeforeTheFailureOfItsPrimaryIsDetected) {
  AddReplicaTo(2);
  control_.reachable_ = {control_.data_.nodes.back()};
  control_.silent_ = {TestNode(2)};
  const auto refusal = HasSubstr("7004 may have the only copy");
  EXPECT_THAT(Message(Run().RemoveNode(NameOf(5))), refusal);
  EXPECT_THAT(Message(Run().AddNode({"127.0.0.1", 7004}, NameOf(1))), refusal);

  control_.silent_.clear();
  const slots::BootId serving = control_.Shard(TestShard(2)).primary_boot;
  control_.holdings_[TestNode(2)].boot = serving + 1;
  EXPECT_THAT(Message(Run().RemoveNode(NameOf(5))), refusal);

  control_.holdings_[TestNode(2)].boot = serving;
  EXPECT_EQ(Run().AddNode({"127.0.0.1", 7004}, NameOf(1)), absl::OkStatus());
  EXPECT_THAT(said_, HasSubstr("7001 is left without a replica"));
}

TEST_F(OutageOperations, Safety61AReplicaOfASilentPrimaryLeavesOnlyIfACopyAsGoodAnswers) {
  AddReplicaTo(2);
  SlotsOf(1) |= std::exchange(SlotsOf(4), {});
  ASSERT_EQ(control_.AssignReplicas({{TestNode(4), TestShard(2)}}, {}), absl::OkStatus());
  control_.silent_ = {TestNode(2), TestNode(4)};
  EXPECT_THAT(Message(Run().RemoveNode(NameOf(5))), HasSubstr("may have the only copy"));
  control_.silent_.pop_back();
  SetCopy(4, 2, 99);
  EXPECT_THAT(Message(Run().RemoveNode(NameOf(5))), HasSubstr("may have the only copy"));
  SetCopy(4, 2, 100, CopyState::kOutdated);
  EXPECT_THAT(Message(Run().RemoveNode(NameOf(5))), HasSubstr("may have the only copy"));
  SetCopy(4, 3, 100);
  EXPECT_THAT(Message(Run().RemoveNode(NameOf(5))), HasSubstr("may have the only copy"));
  SetCopy(4, 2, 100);
  EXPECT_EQ(Run().RemoveNode(NameOf(5)), absl::OkStatus());
}

TEST_F(OutageOperations, ADeadReplicaIsRemovedWithoutTheFlag) {
  AddReplicaTo(2);
  Kill(2);
  Kill(5);
  EXPECT_EQ(Run().RemoveNode(NameOf(5)), absl::OkStatus());
}

TEST_F(OutageOperations, AMemberWithKeysOfItsOwnBecomesAReplicaOnlyIfTheLossIsAccepted) {
  SlotsOf(1) |= std::exchange(SlotsOf(4), {});
  control_.reachable_ = {control_.data_.nodes.back()};
  EXPECT_THAT(Message(Run().AddNode({"127.0.0.1", 7003}, NameOf(1))),
              AllOf(HasSubstr("4000 keys"), HasSubstr("--accept-data-loss")));
  EXPECT_EQ(Run({Loss::kNodeKeys}).AddNode({"127.0.0.1", 7003}, NameOf(1)), absl::OkStatus());
}

TEST_F(OutageOperations, RebalanceLeavesOutADeadPrimary) {
  SlotsOf(1) |= std::exchange(SlotsOf(4), {});
  Kill(4);
  ASSERT_EQ(Run().Rebalance({}, 2, false), absl::OkStatus());
  EXPECT_TRUE(SlotsOf(4).empty());
  EXPECT_NEAR(SlotsOf(2).count(), kSlotCount / 3.0, 1);
  EXPECT_THAT(said_, HasSubstr("127.0.0.1:7003 is down: it is left out"));
}

TEST_F(OutageOperations, ReshardTakesNothingFromADeadPrimaryAndGivesItNothing) {
  Kill(4);
  EXPECT_THAT(Message(Run().Reshard(NameOf(4), 10, {}, false)), HasSubstr("is down"));
  EXPECT_THAT(Message(Run().Reshard(NameOf(1), 10, {NameOf(4)}, false)), HasSubstr("is down"));
  ASSERT_EQ(Run().Reshard(NameOf(1), 300, {}, false), absl::OkStatus());
  EXPECT_EQ(SlotsOf(4).count(), 4096);
}

TEST_F(OutageOperations, RebalanceAssignsSlotsWithoutAnOwner) {
  SlotsOf(2) = {};
  ASSERT_EQ(Run().Rebalance({}, 2, true), absl::OkStatus());
  EXPECT_EQ(last_.text, "would assign 4096 slots without an owner");
  EXPECT_FALSE(control_.View()->ok);
  ASSERT_EQ(Run().Rebalance({}, 2, false), absl::OkStatus());
  EXPECT_EQ(SlotsOf(2).count(), 4096);
  EXPECT_TRUE(control_.moves_.empty());
}

TEST_F(OutageOperations, ASlotWithoutAnOwnerGoesToTheNodeThatHoldsItsKeys) {
  const slots::SlotSet slot = slots::SlotSet::Of(7, 7);
  SlotsOf(1) -= slot;
  control_.holdings_[TestNode(3)].unowned_slots = slot;
  ASSERT_EQ(Run().Rebalance({}, 2, false), absl::OkStatus());
  EXPECT_TRUE(SlotsOf(3).Contains(7));
}

TEST_F(OutageOperations, TotalsOfAMoveThatEndsBeforeItsFirstReportComeFromItsSource) {
  control_.polls_per_move_ = 0;
  ASSERT_EQ(Run().Reshard(NameOf(1), 100, {NameOf(2)}, false), absl::OkStatus());
  EXPECT_EQ(last_.keys, 1000U);
}

TEST_F(OutageOperations, FormMakesTheNodeWithDataAPrimary) {
  control_.data_ = TestMapData({""});
  const slots::SlotMapData all = TestMapData({"", "7"});
  control_.reachable_ = {all.nodes[1]};
  control_.joining_slots_[TestNode(2)] = all.shards[1].slots;
  ASSERT_EQ(Run().Form({{"127.0.0.1", 7001}}, 1), absl::OkStatus());
  EXPECT_THAT(control_.Shard(TestShard(2)).replicas, testing::ElementsAre(TestNode(1)));
}

}  // namespace
}  // namespace slotmesh::admin

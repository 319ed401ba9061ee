#include "admin/operations/operations.h"

#include <algorithm>

#include "admin/view/testing/fake_control.h"
#include "admin/view/testing/test_view.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

using testing::HasSubstr;

class OperationsTest : public testing::Test {
 protected:
  Operations Make(FakeControl& control) {
    return Operations(
        control, {.now = [this] { return now_; },
                  .sleep = [this](absl::Duration duration) { now_ += duration; },
                  .cancelled = [this] { return cancelled_ || now_ > cancel_at_; },
                  .report = [this](const ProgressReport& report) { reports_.push_back(report); }});
  }
  static std::string Message(const absl::Status& status) { return std::string(status.message()); }

  absl::Time now_ = absl::FromUnixSeconds(1'700'000'000);
  absl::Time cancel_at_ = absl::InfiniteFuture();
  bool cancelled_ = false;
  std::vector<ProgressReport> reports_;
};

TEST_F(OperationsTest, FormJoinsAllAndDealsTheSlotsOutInTheOrderGiven) {
  FakeControl control(TestMapData({""}));
  slots::SlotMapData all = TestMapData({"", "", ""});
  control.reachable_ = {all.nodes[1], all.nodes[2]};
  control.unavailable_ = 3;  // A node that is just starting.
  ASSERT_EQ(Make(control).Form({{"127.0.0.1", 7002}, {"127.0.0.1", 7001}}, 0), absl::OkStatus());
  EXPECT_EQ(control.Shard(TestShard(1)).slots.ToString(), "0-5460");
  EXPECT_EQ(control.Shard(TestShard(3)).slots.ToString(), "5461-10921");
  EXPECT_EQ(control.Shard(TestShard(2)).slots.ToString(), "10922-16383");
  EXPECT_TRUE(reports_.back().finished);
  // Again: it is found formed.
  EXPECT_EQ(Make(control).Form({{"127.0.0.1", 7002}, {"127.0.0.1", 7001}}, 0), absl::OkStatus());
  EXPECT_THAT(reports_.back().text, HasSubstr("already"));
}

// The second member has no shard in the first views that list it.
class LateShardControl : public FakeControl {
 public:
  using FakeControl::FakeControl;

  absl::StatusOr<ClusterView> View() override {
    ClusterView view = *FakeControl::View();
    slots::SlotMapData data = view.map->data();
    if (data.nodes.size() < 2 || late_views_-- <= 0) return view;
    data.nodes[1].shard = {};
    data.shards.pop_back();
    view.map = TestMap(data);
    return view;
  }

  int late_views_ = 5;
};

TEST_F(OperationsTest, FormAndAddNodeWaitUntilTheNewMemberHasItsShard) {
  for (const bool form : {true, false}) {
    LateShardControl control(TestMapData({""}));
    control.reachable_ = {TestMapData({"", ""}).nodes[1]};
    const NodeAddress node{"127.0.0.1", 7001};
    EXPECT_EQ(form ? Make(control).Form({node}, 0) : Make(control).AddNode(node, ""),
              absl::OkStatus());
    EXPECT_LT(control.late_views_, 0);
  }
}

TEST_F(OperationsTest, FormAndAddNodeCloseTheBusOfAllMembersOrSayThatItIsOpen) {
  for (const bool form : {true, false}) {
    FakeControl control(TestMapData({""}));
    control.reachable_ = {TestMapData({"", ""}).nodes[1]};
    const NodeAddress node{"127.0.0.1", 7001};
    const auto run = [&] {
      return form ? Make(control).Form({node}, 0) : Make(control).AddNode(node, "");
    };
    control.closing_ = absl::DeadlineExceededError("The member at a does not answer.");
    EXPECT_THAT(Message(run()), HasSubstr("still open to callers without a password. The member"));
    EXPECT_EQ(control.closed_members_, 2u);
    control.closing_ = absl::UnimplementedError("The member at a runs an older version.");
    EXPECT_EQ(run(), absl::OkStatus());
    EXPECT_THAT(reports_,
                testing::Contains(testing::Field(&ProgressReport::text, HasSubstr("warning: "))));
    reports_.clear();
  }
}

TEST_F(OperationsTest, FormGivesEachPrimaryItsReplicas) {
  FakeControl control(TestMapData({""}));
  slots::SlotMapData all = TestMapData({"", "", "", ""});
  control.reachable_ = {all.nodes[1], all.nodes[2], all.nodes[3]};
  const std::vector<NodeAddress> others = {
      {"127.0.0.1", 7001}, {"127.0.0.1", 7002}, {"127.0.0.1", 7003}};
  ASSERT_EQ(Make(control).Form(others, 1), absl::OkStatus());
  ASSERT_EQ(control.data_.shards.size(), 2u);
  for (const slots::ShardInfo& shard : control.data_.shards) {
    EXPECT_EQ(shard.replicas.size(), 1u);
    EXPECT_EQ(shard.slots.count(), slots::kSlotCount / 2);
  }
  EXPECT_EQ(reports_.back().text,
            "the cluster of 2 primaries and 2 replicas serves all 16384 slots");
}

// Of an old server's data: its slots stay where the keys are until they can move with them.
TEST_F(OperationsTest, FormSharesOutTheSlotsThatANodeBringsAlong) {
  FakeControl control(TestMapData({"0-16383"}));
  slots::SlotMapData all = TestMapData({"", "", ""});
  control.reachable_ = {all.nodes[1], all.nodes[2]};
  ASSERT_EQ(Make(control).Form({{"127.0.0.1", 7001}, {"127.0.0.1", 7002}}, 0), absl::OkStatus());
  for (const slots::ShardInfo& shard : control.data_.shards) {
    EXPECT_NEAR(shard.slots.count(), slots::kSlotCount / 3, 2);
  }
  EXPECT_FALSE(control.moves_.empty());
  EXPECT_EQ(reports_.back().text, "the cluster of 3 primaries serves all 16384 slots");
}

TEST_F(OperationsTest, FormLeavesSlotsWithKeysToTheirNodeAndDealsOutTheOthers) {
  FakeControl control(TestMapData({""}));
  slots::SlotMapData all = TestMapData({"", "7,16000"});
  control.reachable_ = {all.nodes[1]};
  control.joining_slots_[all.nodes[1].id] = all.shards[1].slots;
  ASSERT_EQ(Make(control).Form({{"127.0.0.1", 7001}}, 0), absl::OkStatus());
  EXPECT_TRUE(control.Shard(TestShard(2)).slots.Contains(7));
  EXPECT_FALSE(control.Shard(TestShard(1)).slots.Contains(7));
  EXPECT_EQ(control.Shard(TestShard(1)).slots.count() + control.Shard(TestShard(2)).slots.count(),
            slots::kSlotCount);
}

TEST_F(OperationsTest, FormFromABackupRestoresItsRanges) {
  const std::vector<std::string> ranges = {"0-4095,15019-16383", "4096-9556", "9557-15018"};
  FakeControl control(TestMapData({""}));
  const slots::SlotMapData backup = TestMapData({ranges[0], ranges[1], ranges[2]});
  control.reachable_ = {backup.nodes[1], backup.nodes[2]};
  slots::SlotSet with_keys;
  for (slots::Slot slot = 3; slot < slots::kSlotCount; slot += 7) with_keys.Add(slot);
  control.Shard(TestShard(1)).slots = backup.shards[0].slots & with_keys;
  for (const int i : {1, 2})
    control.joining_slots_[backup.nodes[i].id] = backup.shards[i].slots & with_keys;
  ASSERT_EQ(Make(control).Form({{"127.0.0.1", 7001}, {"127.0.0.1", 7002}}, 0), absl::OkStatus());
  size_t count = 0;
  for (const slots::ShardInfo& shard : control.data_.shards) count += shard.slots.Ranges().size();
  EXPECT_EQ(count, 4u);
  EXPECT_TRUE(control.moves_.empty());
}

TEST_F(OperationsTest, FormRefusesTooFewNodesAndNodesInUse) {
  FakeControl few(TestMapData({""}));
  few.reachable_ = {TestMapData({"", ""}).nodes[1]};
  EXPECT_THAT(Message(Make(few).Form({{"127.0.0.1", 7001}}, 2)), HasSubstr("not enough"));
  FakeControl formed(TestMapData({"0-99", "100-199", ""}));
  EXPECT_THAT(Message(Make(formed).Form({{"127.0.0.1", 7001}}, 0)), HasSubstr("slotmesh add-node"));
  FakeControl fresh(TestMapData({""}));
  EXPECT_THAT(Message(Make(fresh).Form({{"127.0.0.1", 7001}}, 0)),
              HasSubstr("127.0.0.1:7001: it owns keys"));
  EXPECT_THAT(Message(Make(fresh).Form({{"127.0.0.1", 60000}}, 0)), HasSubstr("bus port"));
}

TEST_F(OperationsTest, UnreachableNodeEndsInATimeoutThatNamesIt) {
  FakeControl control(TestMapData({""}));
  control.unavailable_ = 1'000'000;
  EXPECT_THAT(Message(Make(control).Form({{"127.0.0.1", 7001}}, 0)),
              HasSubstr("127.0.0.1:7001: connection refused"));
  EXPECT_GE(now_, absl::FromUnixSeconds(1'700'000'000) + kSettleTimeout);
}

class NoCopyControl : public FakeControl {
 public:
  using FakeControl::FakeControl;

  absl::StatusOr<ClusterView> View() override {
    copied_.clear();
    return FakeControl::View();
  }
};

TEST_F(OperationsTest, AddNodeSaysWhyAReplicaGetsNoCopyAndEnds) {
  NoCopyControl control(TestMapData({"0-16383"}));
  control.reachable_ = {TestMapData({"", ""}).nodes[1]};
  control.health_[TestNode(2)] = NodeHealth::kFailed;
  cancel_at_ = now_ + 2 * kSettleTimeout;
  EXPECT_THAT(Message(Make(control).AddNode({"127.0.0.1", 7001}, "127.0.0.1:7000")),
              HasSubstr("gets no copy, because the other members do not hear it"));
  EXPECT_THAT(reports_.back().text, HasSubstr("no copy after 60 s, because the other members"));

  // A copy that is only slow may take longer.
  control.health_.clear();
  cancel_at_ = now_ + 2 * kSettleTimeout;
  EXPECT_TRUE(absl::IsCancelled(Make(control).AddNode({"127.0.0.1", 7001}, "127.0.0.1:7000")));
  EXPECT_EQ(reports_.back().text, "no copy after 120 s");
}

// All shards are synced, and their replicas enter the in-sync sets only after `delay_`.
class LateInSyncControl : public FakeControl {
 public:
  LateInSyncControl(const std::string& slots, const absl::Time& now)
      : FakeControl(TestMapData({slots})), clock_(now), start_(now) {
    reachable_ = {TestMapData({"", ""}).nodes[1]};
  }

  absl::StatusOr<ClusterView> View() override {
    ClusterView view = *FakeControl::View();
    slots::SlotMapData data = view.map->data();
    for (slots::ShardInfo& shard : data.shards) {
      view.synced_shards.push_back(shard.id);
      shard.in_sync.clear();
      if (Elapsed() >= delay_) shard.in_sync = shard.replicas;
      shard.in_sync.push_back(shard.primary);
      std::ranges::sort(shard.in_sync);
    }
    view.map = TestMap(data);
    view.nodes.back().lacked_modules = lacked_by_replica_;
    return view;
  }
  absl::Duration Elapsed() const { return clock_ - start_; }

  absl::Duration delay_ = absl::InfiniteDuration();
  std::vector<std::string> lacked_by_replica_;

 private:
  const absl::Time& clock_;
  const absl::Time start_;
};

TEST_F(OperationsTest, FormAndAddNodeWaitUntilTheReplicaOfASyncedShardIsInSync) {
  for (const bool form : {true, false}) {
    LateInSyncControl control(form ? "" : "0-16383", now_);
    control.delay_ = absl::Seconds(10);
    const NodeAddress node{"127.0.0.1", 7001};
    EXPECT_EQ(form ? Make(control).Form({node}, 1) : Make(control).AddNode(node, "127.0.0.1:7000"),
              absl::OkStatus());
    EXPECT_EQ(absl::ToInt64Seconds(control.Elapsed()), 10);
  }
}

TEST_F(OperationsTest, AddNodeWarnsOfAReplicaThatStaysOutOfSync) {
  LateInSyncControl control("0-16383", now_);
  ASSERT_EQ(Make(control).AddNode({"127.0.0.1", 7001}, "127.0.0.1:7000"), absl::OkStatus());
  EXPECT_THAT(reports_.end()[-2].text, HasSubstr("warning: 127.0.0.1:7001 is not in sync"));
}

TEST_F(OperationsTest, AddNodeDoesNotWaitForAReplicaThatLacksARequiredModule) {
  LateInSyncControl control("0-16383", now_);
  control.lacked_by_replica_ = {"values"};
  ASSERT_EQ(Make(control).AddNode({"127.0.0.1", 7001}, "127.0.0.1:7000"), absl::OkStatus());
  EXPECT_LT(control.Elapsed(), absl::Seconds(10));
}

TEST_F(OperationsTest, AddedNodeIsAMemberWithoutSlots) {
  FakeControl control(TestMapData({"0-8191", "8192-16383"}));
  control.reachable_ = {TestMapData({"", "", ""}).nodes[2]};
  ASSERT_EQ(Make(control).AddNode({"127.0.0.1", 7002}, ""), absl::OkStatus());
  EXPECT_EQ(control.data_.nodes.size(), 3u);
  EXPECT_THAT(reports_.back().text, HasSubstr("slotmesh rebalance"));
}

TEST_F(OperationsTest, AddNodeOfAFailedMemberSucceedsOnlyOnceItIsBack) {
  FakeControl control(TestMapData({"0-8191", "8192-16383"}));
  control.reachable_ = {control.data_.nodes[1]};
  control.health_[TestNode(2)] = NodeHealth::kFailed;
  EXPECT_TRUE(absl::IsDeadlineExceeded(Make(control).AddNode({"127.0.0.1", 7001}, "")));
  control.health_.clear();
  ASSERT_EQ(Make(control).AddNode({"127.0.0.1", 7001}, ""), absl::OkStatus());
  EXPECT_EQ(reports_.back().text, "127.0.0.1:7001 is a member");
}

TEST_F(OperationsTest, AddNodeTellsTheJoinerFromAnOnlineMemberAtItsAddress) {
  FakeControl control(TestMapData({"0-16383", ""}));
  const slots::NodeInfo former = control.data_.nodes[1];
  slots::NodeInfo joiner = TestMapData({"", "", ""}).nodes[2];
  joiner.port = former.port;
  joiner.bus_port = former.bus_port;
  const NodeAddress address{.host = "127.0.0.1", .port = joiner.port, .id = joiner.id};
  control.reachable_ = {former};
  EXPECT_TRUE(absl::IsDeadlineExceeded(Make(control).AddNode(address, "127.0.0.1:7000")));
  control.reachable_ = {joiner};
  ASSERT_EQ(Make(control).AddNode(address, "127.0.0.1:7000"), absl::OkStatus());
  EXPECT_EQ(control.data_.shards[0].replicas, std::vector{joiner.id});
}

TEST_F(OperationsTest, ReshardMovesInPartsAndReports) {
  FakeControl control(TestMapData({"0-8191", "8192-16383"}));
  ASSERT_EQ(Make(control).Reshard("127.0.0.1:7001", 1300, {"1111"}, false), absl::OkStatus());
  EXPECT_EQ(control.moves_.size(), 3u);  // 512 + 512 + 276
  EXPECT_EQ(control.Shard(TestShard(1)).slots.count(), 8192 - 1300);
  EXPECT_EQ(reports_.front().phase, Phase::kPlan);
  EXPECT_EQ(reports_.front().plan.size(), 1u);
  EXPECT_EQ(reports_.back().slots_done, 1300);
  EXPECT_EQ(reports_.back().keys, 13'000u);
  int last = 0;
  for (const ProgressReport& report : reports_) {
    EXPECT_GE(report.slots_done, last);
    last = report.slots_done;
  }
}

class BrokenLinkControl : public FakeControl {
 public:
  using FakeControl::FakeControl;

  absl::StatusOr<ClusterView> View() override {
    absl::StatusOr<ClusterView> view = FakeControl::View();
    view->nodes.back().report.emplace().Set(Symptom::kLinkDown);
    return view;
  }
};

TEST_F(OperationsTest, ReshardWarnsOfATargetWhoseReplicaGetsNoKeys) {
  BrokenLinkControl control(TestMapData({"0-8191", "8192-16383", ""}));
  ASSERT_EQ(control.AssignReplicas({{TestNode(3), TestShard(2)}}, kStepTimeout), absl::OkStatus());
  ASSERT_EQ(Make(control).Reshard("127.0.0.1:7001", 10, {}, /*dry_run=*/true), absl::OkStatus());
  EXPECT_THAT(reports_.at(1).text, HasSubstr("warning: 127.0.0.1:7002 does not replicate"));
  reports_.clear();
  ASSERT_EQ(Make(control).Reshard("127.0.0.1:7000", 10, {}, /*dry_run=*/true), absl::OkStatus());
  EXPECT_EQ(reports_.at(1).phase, Phase::kDone);
}

TEST_F(OperationsTest, ReshardWaitsForAnElectionAndForARestartedPrimary) {
  FakeControl control(TestMapData({"0-8191", "8192-16383"}));
  control.unavailable_ = 2;
  control.restarting_ = 3;
  EXPECT_EQ(Make(control).Reshard("127.0.0.1:7001", 10, {"1111"}, false), absl::OkStatus());
  EXPECT_EQ(control.restarting_, 0);
}

TEST_F(OperationsTest, DryRunAndNothingToDoMoveNothing) {
  FakeControl control(TestMapData({"0-9999", "10000-16383"}));
  ASSERT_EQ(Make(control).Rebalance({}, 2, true), absl::OkStatus());
  EXPECT_EQ(reports_[0].slots_total, 1808);
  EXPECT_TRUE(control.moves_.empty());
  FakeControl even(TestMapData({"0-8191", "8192-16383"}));
  ASSERT_EQ(Make(even).Rebalance({}, 2, false), absl::OkStatus());
  EXPECT_EQ(reports_.back().text, "nothing to move");
}

TEST_F(OperationsTest, AbortedMoveSaysHowFarItCameAndARepetitionGoesOn) {
  FakeControl control(TestMapData({"0-8191", "8192-16383"}));
  control.abort_move_ = 2;
  const absl::Status status = Make(control).Reshard("127.0.0.1:7001", 1300, {}, false);
  EXPECT_EQ(status.code(), absl::StatusCode::kAborted);
  EXPECT_THAT(Message(status), HasSubstr("after 512 of 1300 slots"));
  EXPECT_THAT(Message(status), HasSubstr("FLUSHALL"));
  EXPECT_EQ(Make(control).Reshard("127.0.0.1:7001", 788, {}, false), absl::OkStatus());
  EXPECT_EQ(control.Shard(TestShard(1)).slots.count(), 8192 - 1300);
}

TEST_F(OperationsTest, MoveThatIsForgottenIsLookedUpInTheMap) {
  FakeControl control(TestMapData({"0-8191", "8192-16383"}));
  control.forget_moves_ = true;
  control.polls_per_move_ = 1;
  // The moves commit on the last poll before they are forgotten, or never: then it is an error.
  const absl::Status status = Make(control).Reshard("127.0.0.1:7001", 10, {}, false);
  EXPECT_EQ(status.code(), absl::StatusCode::kAborted);
  EXPECT_THAT(Message(status), HasSubstr("did not complete"));
}

TEST_F(OperationsTest, CallerThatGoesCancelsTheRunningMove) {
  FakeControl control(TestMapData({"0-8191", "8192-16383"}));
  control.polls_per_move_ = 1'000'000;
  cancel_at_ = now_ + absl::Seconds(1);
  EXPECT_EQ(Make(control).Reshard("127.0.0.1:7001", 10, {}, false).code(),
            absl::StatusCode::kCancelled);
  EXPECT_EQ(control.moves_["1"].error, "cancelled");
}

TEST_F(OperationsTest, AddedReplicaHasACopyWhenItIsDone) {
  FakeControl control(TestMapData({"0-8191", "8192-16383"}));
  control.reachable_ = {TestMapData({"", "", ""}).nodes[2]};
  ASSERT_EQ(Make(control).AddNode({"127.0.0.1", 7002}, "127.0.0.1:7001"), absl::OkStatus());
  EXPECT_THAT(control.Shard(TestShard(2)).replicas, testing::ElementsAre(TestNode(3)));
  EXPECT_THAT(reports_.back().text, HasSubstr("has a copy"));
  EXPECT_THAT(Message(Make(control).AddNode({"127.0.0.1", 7002}, "127.0.0.1:1")),
              HasSubstr("no member is called"));
}

TEST_F(OperationsTest, NodeIsDrainedBeforeItIsRemoved) {
  FakeControl control(TestMapData({"0-5460", "5461-10921", "10922-16383"}));
  ASSERT_EQ(Make(control).Drain("127.0.0.1:7001"), absl::OkStatus());
  EXPECT_TRUE(control.Shard(TestShard(2)).slots.empty());
  ASSERT_EQ(Make(control).RemoveNode("127.0.0.1:7002"), absl::OkStatus());
  EXPECT_EQ(control.data_.nodes.size(), 2u);
  EXPECT_TRUE((*control.View()).ok);
}

TEST_F(OperationsTest, ReplicasOfARemovedNodeGoToTheOthers) {
  slots::SlotMapData data = TestMapData({"0-5460", "5461-16383", ""});
  data.nodes[2].shard = TestShard(1);
  data.shards.pop_back();
  data.shards[0].replicas = {TestNode(3)};
  FakeControl control(data);
  ASSERT_EQ(Make(control).RemoveNode("127.0.0.1:7000"), absl::OkStatus());
  EXPECT_THAT(control.Shard(TestShard(2)).replicas, testing::ElementsAre(TestNode(3)));
  EXPECT_EQ(control.data_.nodes.size(), 2u);
}

TEST_F(OperationsTest, RemovingTheLastReplicaOfAShardWarns) {
  slots::SlotMapData data = TestMapData({"0-16383", ""});
  data.nodes[1].shard = TestShard(1);
  data.shards.pop_back();
  data.shards[0].replicas = {TestNode(2)};
  FakeControl control(data);
  ASSERT_EQ(Make(control).RemoveNode("127.0.0.1:7001"), absl::OkStatus());
  EXPECT_EQ(reports_.at(1).text, "warning: 127.0.0.1:7000 is left without a replica");
}

TEST_F(OperationsTest, DeadNodeWithSlotsIsNotDrained) {
  FakeControl control(TestMapData({"0-8191", "8192-16383"}));
  control.health_[TestNode(2)] = NodeHealth::kFailed;
  EXPECT_THAT(Message(Make(control).RemoveNode("127.0.0.1:7001")), HasSubstr("is down"));
  EXPECT_TRUE(control.moves_.empty());
}

class LongTimeoutControl : public FakeControl {
 public:
  static constexpr absl::Duration kNodeTimeout = absl::Seconds(45);
  using FakeControl::FakeControl;

  absl::StatusOr<FailoverState> OwnFailoverState() override {
    return FailoverState{.node_timeout = kNodeTimeout};
  }
  absl::Status Failover(bool force, bool accept_data_loss, absl::Duration timeout) override {
    if (force && timeout <= kNodeTimeout) return absl::DeadlineExceededError("the lease holds");
    return FakeControl::Failover(force, accept_data_loss, timeout);
  }
};

TEST_F(OperationsTest, AForcedFailoverWaitsForTheEndOfALongLease) {
  TestView test(/*replicas=*/true);
  std::swap(test.map.shards[0].primary, test.map.shards[0].replicas[0]);
  LongTimeoutControl control(test.map);
  EXPECT_EQ(Make(control).Failover(true), absl::OkStatus());
}

TEST_F(OperationsTest, AHandOverWaitsWhileTheLeaderIsNew) {
  TestView test(/*replicas=*/true);
  std::swap(test.map.shards[0].primary, test.map.shards[0].replicas[0]);
  test.map.shards[0].in_sync = {TestNode(4)};
  for (const absl::Duration is_new_for : {absl::Seconds(1), LongTimeoutControl::kNodeTimeout}) {
    LongTimeoutControl control(test.map);
    control.new_leader_views_ = static_cast<int>(is_new_for / kPollEvery);
    const absl::Time start = now_;
    EXPECT_EQ(Make(control).Failover(false), absl::OkStatus());
    EXPECT_LE(now_ - start, is_new_for);
  }
}

TEST_F(OperationsTest, FailoverEndsWhenTheReplicaIsThePrimary) {
  slots::SlotMapData data = TestMapData({"", "0-16383"});
  data.nodes[0].shard = TestShard(2);
  data.shards.erase(data.shards.begin());
  data.shards[0].replicas = {TestNode(1)};
  FakeControl control(data);
  control.keeps_primary_ = true;
  EXPECT_EQ(Make(control).Failover(false).code(), absl::StatusCode::kDeadlineExceeded);
  control.keeps_primary_ = false;
  control.health_[TestNode(2)] = NodeHealth::kFailed;
  EXPECT_THAT(Message(Make(control).Failover(false)), HasSubstr("down"));
  ASSERT_EQ(Make(control).Failover(true), absl::OkStatus());
  EXPECT_EQ(control.Shard(TestShard(2)).primary, TestNode(1));
  EXPECT_EQ(Make(control).Failover(false), absl::OkStatus());
}

TEST_F(OperationsTest, FailoverDoesNotTakeARemovedNodeForPromoted) {
  FakeControl control(TestMapData({""}));
  EXPECT_THAT(Message(Make(control).Failover(false)), HasSubstr("no member"));
}

TEST_F(OperationsTest, MembersAreFoundByAllTheirNames) {
  slots::SlotMapData data = TestMapData({"0-99", "100-16383"});
  data.nodes[1].id = slots::NodeId::FromBytes(std::string(19, '\x11') + "\x12");
  data.shards[1].primary = data.nodes[1].id;
  data.shards[1].in_sync = {data.nodes[1].id};
  data.nodes[1].hostname = "two.example";
  const auto map = TestMap(data);
  for (const std::string& name : {data.nodes[1].id.ToHex(), std::string("127.0.0.1:7001"),
                                  std::string("two.example:7001"), data.shards[1].id.ToHex()}) {
    ASSERT_TRUE(FindMember(*map, name).ok()) << name;
    EXPECT_EQ(FindMember(*map, name)->id, data.nodes[1].id);
  }
  EXPECT_EQ(FindMember(*map, "1111").status().code(), absl::StatusCode::kInvalidArgument);
  EXPECT_EQ(FindMember(*map, "111").status().code(), absl::StatusCode::kNotFound);
  EXPECT_EQ(FindMember(*map, "").status().code(), absl::StatusCode::kNotFound);
}

}  // namespace
}  // namespace slotmesh::admin

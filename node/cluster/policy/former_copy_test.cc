#include "node/cluster/policy/former_copy.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/cluster/testing/picture_maker.h"

namespace slotmesh::node {
namespace {

// Node 2 is a replica in shard 0, beside the primary 0 and the replica 3. It has 40 keys of slot 5.
class FormerCopyTest : public testing::Test {
 protected:
  using State = FormerCopy::State;

  FormerCopyTest() {
    log_.AddPrimary(0, 0, slots::SlotSet::Of(0, 9));
    log_.AddPrimary(1, 1, slots::SlotSet::Of(10, 19));
    log_.AddReplica(2, 0);
    log_.AddReplica(3, 0);
  }

  FormerCopy::Output StepIn(PictureMaker& cluster) {
    return copy_.Step(
        {.picture = cluster.PictureOf(2), .self = kSelf, .offset = 700, .now_ms = now_ms_},
        [this](const slots::SlotSet& slots) { return slots.Intersects(held_) ? 40 : 0; });
  }
  FormerCopy::Output Step() { return StepIn(cluster_); }
  void Follow(int shard) {
    log_.MustApply(
        ledger::ReplicaAssigned{{kSelf, 1}, log_.shard(shard).id, log_.shard(shard).epoch});
  }
  // Moves the replica to shard 1, and lets its question fail.
  void MoveUnconfirmed() {
    Step();
    Follow(1);
    EXPECT_THAT(copy_.OnAnswer(Step().ask.value().number, false, now_ms_),
                testing::HasSubstr("retains its copy of 40 keys"));
    EXPECT_EQ(copy_.state(), State::kUnconfirmed);
  }

  const slots::NodeId kSelf = machine_sim::NodeOf(2);
  PictureMaker cluster_;
  machine_sim::Log& log_ = cluster_.log();
  FormerCopy copy_;
  slots::SlotSet held_ = slots::SlotSet::Of(5, 5);
  int64_t now_ms_ = 0;
};

TEST_F(FormerCopyTest, Safety61ARemovedReplicaDropsItsKeysOnlyAfterAConfirmation) {
  EXPECT_FALSE(Step().ask.has_value());
  log_.MustApply(ledger::MemberLeft{{kSelf, 1}, /*forget=*/true});
  const FormerCopy::Question question = Step().ask.value();
  EXPECT_EQ(question.shard, log_.shard(0).id);
  EXPECT_EQ(question.offset, 700U);
  ASSERT_EQ(question.witnesses.size(), 2U);
  EXPECT_TRUE(question.witnesses[0].is_primary);
  EXPECT_EQ(question.witnesses[1].member.id, machine_sim::NodeOf(3));

  PictureMaker alone;
  alone.log() = machine_sim::Log(machine_sim::IdOf<slots::LogId>(7));
  alone.log().MustApply(ledger::MemberJoined{machine_sim::InfoOf(2), 1});
  alone.log().MustApply(ledger::ShardCreated{machine_sim::ShardOf(9), {kSelf, 1}});
  EXPECT_FALSE(StepIn(alone).drop_keys);
  copy_.OnAnswer(question.number, false, now_ms_);
  EXPECT_FALSE(StepIn(alone).drop_keys);
  now_ms_ += FormerCopy::kPauseMillisMin;
  copy_.OnAnswer(StepIn(alone).ask.value().number, true, now_ms_);
  EXPECT_TRUE(StepIn(alone).drop_keys);
  EXPECT_EQ(copy_.state(), State::kNone);
}

TEST_F(FormerCopyTest, Safety61OnlyTheProcessesThatRanAtTheChangeAreAsked) {
  MoveUnconfirmed();
  log_.Restart(0);
  now_ms_ += FormerCopy::kPauseMillisMin;
  EXPECT_EQ(Step().ask.value().witnesses[0].boot, 1U);
}

TEST_F(FormerCopyTest, Safety61AReplicaOutsideTheSetIsNotAsked) {
  log_.Restart(3);
  Step();
  Follow(1);
  EXPECT_EQ(Step().ask.value().witnesses.size(), 1U);
}

TEST_F(FormerCopyTest, AnOperatorReleasesTheCopyToTheNextSync) {
  MoveUnconfirmed();
  copy_.AcceptLoss();
  EXPECT_FALSE(Step().drop_keys);
  EXPECT_EQ(copy_.state(), State::kNone);
}

TEST_F(FormerCopyTest, AReplicaThatReturnsKeepsItsKeys) {
  MoveUnconfirmed();
  Follow(0);
  EXPECT_FALSE(Step().drop_keys);
  EXPECT_EQ(copy_.state(), State::kNone);
}

TEST_F(FormerCopyTest, AShardThatIsGivenUpNeedsNoCopy) {
  MoveUnconfirmed();
  log_.MustApply(
      ledger::SlotsUnassigned{log_.shard(0).id, log_.shard(0).epoch, log_.shard(0).slots});
  Step();
  EXPECT_EQ(copy_.state(), State::kNone);
}

TEST_F(FormerCopyTest, ALateAnswerConfirmsNoLaterCopy) {
  Step();
  Follow(1);
  const uint64_t first = Step().ask.value().number;
  Follow(0);
  Step();
  Follow(1);
  Step();
  copy_.OnAnswer(first, true, now_ms_);
  Step();
  EXPECT_EQ(copy_.state(), State::kSettling);
}

TEST_F(FormerCopyTest, Safety61ARestartedReplicaFindsTheFormerShardByItsKeys) {
  Follow(1);
  EXPECT_EQ(Step().ask.value().shard, log_.shard(0).id);
}

TEST_F(FormerCopyTest, ARestartedReplicaWithKeysOfItsOwnShardRetainsNothing) {
  Follow(1);
  held_.Add(15);
  Step();
  EXPECT_EQ(copy_.state(), State::kNone);
}

}  // namespace
}  // namespace slotmesh::node

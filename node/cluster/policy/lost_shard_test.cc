// The steps of giving up a shard, applied to the ledger's real state.
#include "node/cluster/policy/lost_shard.h"

#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/cluster/testing/picture_maker.h"

namespace slotmesh::node {
namespace {

using machine_sim::IdOf;
using machine_sim::NodeOf;
using machine_sim::ShardOf;
using slots::SlotSet;
using testing::HasSubstr;

// Node 0 asks. Node 1 leads the shard that is lost, and node 2 another one.
class LostShard : public testing::Test {
 protected:
  LostShard() {
    for (int n = 0; n < 3; ++n) log_.AddPrimary(n, n, SlotSet::Of(100 * n, 100 * n + 99));
    cluster_.Kill(1);
  }

  absl::StatusOr<std::optional<ledger::Change>> Next(int self = 0, uint64_t own_keys = 0) {
    return NextStepToGiveUp(cluster_.PictureOf(self), NodeOf(self), own_keys, NodeOf(1));
  }
  std::string Refusal(int self = 0, uint64_t own_keys = 0) {
    return std::string(Next(self, own_keys).status().message());
  }
  void GiveUp(int self = 0) {
    for (int steps = 0; steps < 10; ++steps) {
      const auto step = Next(self);
      ASSERT_TRUE(step.ok()) << step.status();
      if (!step->has_value()) return log_.MustApply(ledger::MemberLeft{{NodeOf(1), 1}, true});
      log_.MustApply(**step);
    }
    FAIL() << "the steps do not end";
  }
  ledger::MoveSide Side(int shard) { return {ShardOf(shard), log_.shard(shard).epoch, 1}; }

  PictureMaker cluster_;
  machine_sim::Log& log_ = cluster_.log();
};

TEST_F(LostShard, SlotsLoseTheirOwnerAndDeadReplicasLeave) {
  log_.AddReplica(3, 1);
  cluster_.Kill(3);
  GiveUp();
  EXPECT_EQ(log_.view().members.size(), 2U);
  EXPECT_EQ(log_.state().map()->assigned_slots(), 200);
}

TEST_F(LostShard, WholeDatabasesKeepTheirNamesAndLimitsOnALiveShard) {
  const slots::WholeDatabase database{slots::kSlotCount, {"celery", 0}, {0, "noeviction"}};
  log_.MustApply(ledger::DatabaseCreated{database.name, database.limit, ShardOf(1)});
  cluster_.Kill(2);
  GiveUp();
  EXPECT_THAT(log_.view().databases, testing::ElementsAre(database));
  EXPECT_EQ(log_.shard(0).slots.ToString(), "0-99,16384");
}

TEST_F(LostShard, WholeDatabasesStayWithAnEmptyReplicaIfNoOtherPrimaryIsAlive) {
  log_.MustApply(ledger::DatabaseCreated{.shard = ShardOf(1)});
  log_.AddReplica(3, 1);
  cluster_.Kill(0);
  cluster_.Kill(2);
  GiveUp(/*self=*/3);
  EXPECT_EQ(log_.state().map()->PrimaryOf(slots::Slot{slots::kSlotCount})->id, NodeOf(3));
}

TEST_F(LostShard, ALiveOrSuspectedPrimaryIsRefused) {
  for (const gossip::State state : {gossip::State::kAlive, gossip::State::kSuspect}) {
    cluster_.peer(1).state = state;
    EXPECT_THAT(Refusal(), HasSubstr("is not marked as failed"));
  }
}

TEST_F(LostShard, ANodeWithoutAMajorityNamesTheRecovery) {
  ClusterPicture picture = cluster_.PictureOf(0);
  picture.has_majority = false;
  const absl::Status status = NextStepToGiveUp(picture, NodeOf(0), 0, NodeOf(1)).status();
  EXPECT_THAT(std::string(status.message()), HasSubstr("recover-quorum"));
}

TEST_F(LostShard, ALiveReplicaPreventsItUnlessItReportsNoKeys) {
  log_.AddReplica(3, 1);
  EXPECT_THAT(Refusal(), HasSubstr("can take over"));
  cluster_.peer(3).held_keys = 5;
  EXPECT_THAT(Refusal(), HasSubstr("can take over"));
  EXPECT_THAT(Refusal(/*self=*/3, /*own_keys=*/5), HasSubstr("can take over"));
  cluster_.peer(3).held_keys = 0;
  GiveUp();
  EXPECT_EQ(log_.shard(0).replicas.size() + log_.shard(2).replicas.size(), 1U);
}

TEST_F(LostShard, AnEmptyReplicaLeadsIfNoOtherPrimaryIsAlive) {
  log_.AddReplica(3, 1);
  cluster_.Kill(0);
  cluster_.Kill(2);
  GiveUp(/*self=*/3);
  EXPECT_EQ(log_.shard(1).primary, NodeOf(3));
}

TEST_F(LostShard, MovesOfTheShardAreAbortedAndOthersGoOn) {
  const auto plan = [&](int number, int from, int to) {
    const SlotSet slot = SlotSet::Of(100 * from + number, 100 * from + number);
    log_.MustApply(ledger::MovePlanned{IdOf<slots::PlanId>(number), slot, Side(from), Side(to)});
  };
  plan(1, 1, 0);
  plan(2, 0, 1);
  plan(3, 0, 2);
  GiveUp();
  ASSERT_EQ(log_.view().moves.size(), 1U);
  EXPECT_EQ(log_.view().moves[0].plan, IdOf<slots::PlanId>(3));
  EXPECT_EQ(log_.shard(0).slots.count(), 100);
}

TEST_F(LostShard, AnOpenSlotStaysWithTheShardThatHasItsRemainingKeys) {
  const auto open = [&](slots::Slot slot, int from, int to) {
    log_.MustApply(ledger::SlotOpened{slot, ShardOf(to), Side(to).epoch, {}, NodeOf(from)});
    log_.MustApply(ledger::SlotOpened{slot, ShardOf(from), Side(from).epoch, NodeOf(to), {}});
  };
  open(100, 1, 0);
  open(101, 1, 2);
  open(5, 0, 1);
  GiveUp();
  EXPECT_EQ(log_.shard(0).slots.ToString(), "0-100");
  EXPECT_EQ(log_.shard(2).slots.ToString(), "101,200-299");
  EXPECT_TRUE(log_.view().opened.empty());
}

TEST_F(LostShard, Safety03ADelayedStepDoesNotHitAPrimaryThatHasResumed) {
  const ledger::Change delayed = **Next();
  const ledger::NodeBoot back{NodeOf(1), log_.Restart(1)};
  const slots::ShardInfo shard = log_.shard(1);
  log_.MustApply(ledger::PrimaryBooted{shard.id, shard.epoch, shard.in_sync_version, back, {back}});
  EXPECT_EQ(log_.Apply(delayed).refusal, ledger::Refusal::kEpochMoved);
}

}  // namespace
}  // namespace slotmesh::node

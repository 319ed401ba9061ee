// What a picture says about a slot move.
#include "node/cluster/migration/move_outcome.h"

#include <memory>

#include "gtest/gtest.h"
#include "node/cluster/migration/testing/planned_move.h"

namespace slotmesh::node {
namespace {

TEST(MoveOutcomeTest, ARunningMoveHasNoOutcomeAndAnAbortedOneHasItsReason) {
  PlannedMove move;
  EXPECT_FALSE(FindOutcome(move.plan(), move.source().state.picture()).has_value());

  move.Abort();
  move.Settle();
  const MoveOutcome outcome = FindOutcome(move.plan(), move.source().state.picture()).value();
  EXPECT_FALSE(outcome.committed);
  EXPECT_EQ(outcome.reason, "test");
}

TEST(MoveOutcomeTest, TheOwnerOfTheSlotsDecidesAPlanThatTheLedgerHasForgotten) {
  for (const bool committed : {false, true}) {
    PlannedMove move;
    committed ? move.Commit() : move.Abort();
    move.Settle();
    ClusterPicture picture = move.source().state.picture();
    picture.decided = std::make_shared<ledger::View>();
    EXPECT_EQ(FindOutcome(move.plan(), picture).value().committed, committed);
  }
}

TEST(MoveOutcomeTest, OnlyTheProcessThatTheMapNamesIsThePrimary) {
  FakeControl control(/*seed=*/1);
  const FakeControlLink& primary = control.AddNode(1, /*boot=*/1);
  const FakeControlLink& replica = control.AddReplica(2, /*shard=*/1, /*boot=*/1);
  const FakeControlLink restarted(control, primary.self(), /*boot=*/2);
  const slots::SlotMap& map = *control.state().map();
  EXPECT_TRUE(IsPrimaryProcess(map, primary));
  EXPECT_FALSE(IsPrimaryProcess(map, replica));
  EXPECT_FALSE(IsPrimaryProcess(map, restarted));
}

}  // namespace
}  // namespace slotmesh::node

// A primary resolves the moves that its predecessor has left in the journal.
#include "node/cluster/migration/staged_recovery.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/cluster/migration/testing/planned_move.h"

namespace slotmesh::node {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

StagedRecovery RecoveryOf(MoveNode& node) {
  return {node.engine(), node.state, node.staged, node.log};
}

class StagedRecoveryTest : public testing::Test {
 protected:
  void Inherit(bool complete) {
    node_.staged.Begin(plan_.plan, move_.map().version(), plan_.slots);
    node_.staged.Add(plan_.plan, RecordsOfKey("{a}1", complete));
    recovery_.UpdateFence(move_.map(), {});
  }
  void Resolve() {
    move_.Settle();
    recovery_.Resolve({});
  }

  PlannedMove move_;
  const ledger::MovePlan& plan_ = move_.plan();
  MoveNode& node_ = move_.target();
  KeptCopy journal_{node_};
  StagedRecovery recovery_ = RecoveryOf(node_);
};

TEST_F(StagedRecoveryTest, FencesACompleteImportUntilTheCommitAndThenAdoptsIt) {
  Inherit(/*complete=*/true);
  Resolve();
  EXPECT_EQ(node_.state.fenced(), plan_.slots);
  EXPECT_EQ(node_.keyspace().size(), 0);

  move_.Commit();
  Resolve();
  EXPECT_EQ(node_.Connect()->Run("GET {a}1"), "$5\r\nvalue\r\n");
  EXPECT_THAT(StagedVerbsOf(journal_), ElementsAre("ADOPT"));
}

TEST_F(StagedRecoveryTest, DropsAnAbortedImport) {
  Inherit(/*complete=*/true);
  move_.Abort();
  Resolve();
  EXPECT_TRUE(node_.staged.empty());
  EXPECT_TRUE(node_.state.fenced().empty());
  EXPECT_EQ(node_.keyspace().size(), 0);
  EXPECT_THAT(StagedVerbsOf(journal_), ElementsAre("DROP"));
}

TEST_F(StagedRecoveryTest, RefusesTheSlotsOfAnIncompleteImportThatWasCommitted) {
  Inherit(/*complete=*/false);
  EXPECT_TRUE(recovery_.fenced().empty());
  move_.Commit();
  Resolve();
  EXPECT_THAT(node_.Connect()->Run("GET {a}1"), testing::StartsWith("-CLUSTERDOWN"));
  EXPECT_TRUE(node_.log.Has("DATA MISSING"));
}

TEST_F(StagedRecoveryTest, WaitsWhileTheNodeLoadsOrReplicates) {
  Inherit(/*complete=*/true);
  move_.Commit();
  for (bool* busy : {&node_.engine().loading.active, &node_.engine().replication.is_replica}) {
    *busy = true;
    Resolve();
    *busy = false;
    EXPECT_FALSE(node_.staged.empty());
  }
  Resolve();
  EXPECT_TRUE(node_.staged.empty());
}

TEST_F(StagedRecoveryTest, LiftsItsFenceWhenTheNodeIsNoLongerThePrimary) {
  Inherit(/*complete=*/true);
  ASSERT_EQ(recovery_.fenced(), plan_.slots);
  recovery_.UpdateFence(*slots::SlotMap::Empty(), {});
  EXPECT_TRUE(node_.state.fenced().empty());
}

TEST_F(StagedRecoveryTest, LeavesThePlanOfARunningImportToThatImport) {
  Inherit(/*complete=*/true);
  const StagedRecovery::RunningImports running{.plans = {plan_.plan}, .slots = plan_.slots};
  recovery_.UpdateFence(move_.map(), running);
  EXPECT_TRUE(node_.state.fenced().empty());

  recovery_.Resolve(running);
  EXPECT_TRUE(node_.staged.empty());
  EXPECT_THAT(StagedVerbsOf(journal_), IsEmpty());
}

TEST_F(StagedRecoveryTest, ResolvesAnUnknownPlanOnlyByAPictureThatIsAsNewAsThePlan) {
  const auto unknown = slots::PlanId::FromBytes(std::string(20, 'u'));
  slots::MapVersion known_at = move_.map().version();
  ++known_at.sequence;
  node_.staged.Begin(unknown, known_at, plan_.slots);
  Resolve();
  EXPECT_FALSE(node_.staged.empty());

  move_.Abort();  // Any entry advances the map's version.
  Resolve();
  EXPECT_TRUE(node_.staged.empty());
}

TEST(StagedRecoveryOfASourceTest, RemovesTheKeysOfAnExportOnlyIfTheSlotsHaveMoved) {
  for (const bool committed : {false, true}) {
    PlannedMove move;
    MoveNode& node = move.source();
    node.Connect()->Run("SET {a}1 moves");
    node.Connect()->Run("SET {b}1 stays");
    node.staged.Leave(move.plan().plan, move.map().version(), move.plan().slots);
    committed ? move.Commit() : move.Abort();
    move.Settle();
    RecoveryOf(node).Resolve({});
    EXPECT_TRUE(node.staged.empty());
    EXPECT_EQ(node.keyspace().size(), committed ? 1 : 2);
  }
}

}  // namespace
}  // namespace slotmesh::node

#include "node/member/own_health.h"

#include <cstdint>
#include <string>

#include "gtest/gtest.h"
#include "node/engine/script_run.h"
#include "node/member/testing/member_world.h"

namespace slotmesh::node {
namespace {

using admin::Symptom;

// Member 1 is the primary of all slots.
class OwnHealthTest : public testing::Test, protected MemberWorld {
 protected:
  static admin::HealthReport ReportOf(const TestMember& member) {
    return GatherOwnHealth(member.health_sources());
  }
  bool Has(Symptom symptom) const { return ReportOf(primary_).Has(symptom); }
  void UseBytes(uint64_t bytes) {
    primary_.node.engine().gauge().bytes = [bytes] { return bytes; };
  }
  slots::PlanId BeginMove(char id, bool exporting) {
    const auto plan = slots::PlanId::FromBytes(std::string(20, id));
    const int64_t now_ms = primary_.engine.now_ms;
    primary_.moves.Begin(
        {.plan = plan, .exporting = exporting, .created_ms = now_ms, .updated_ms = now_ms});
    return plan;
  }

  TestMember& primary_ = AddPrimary(1);
};

TEST_F(OwnHealthTest, AHealthyPrimaryReportsOnlyItsMajority) {
  primary_.Store("k");
  admin::HealthReport expected;
  expected.Set(Symptom::kHasMajority);
  EXPECT_EQ(ReportOf(primary_).symptoms, expected.symptoms);
  EXPECT_EQ(ReportOf(primary_).keys, 1U);
}

TEST_F(OwnHealthTest, AFailedAofCountsOnlyWhileItIsOn) {
  primary_.files.aof = {.last_rewrite_ok = false, .last_write_ok = false};
  EXPECT_FALSE(Has(Symptom::kAofWriteFailed) || Has(Symptom::kAofRewriteFailed));
  primary_.files.aof.on = true;
  EXPECT_TRUE(Has(Symptom::kAofWriteFailed) && Has(Symptom::kAofRewriteFailed));
}

TEST_F(OwnHealthTest, MemoryIsNearlyFullAboveNineTenthsAndFullAboveTheLimit) {
  primary_.Configure("maxmemory", "1000");
  UseBytes(900);
  EXPECT_FALSE(Has(Symptom::kMemoryNearlyFull));
  UseBytes(1000);
  EXPECT_TRUE(Has(Symptom::kMemoryNearlyFull));
  EXPECT_FALSE(Has(Symptom::kMemoryFull));
  UseBytes(1001);
  EXPECT_TRUE(Has(Symptom::kMemoryFull));
}

TEST_F(OwnHealthTest, ACacheThatEvictsIsNotFull) {
  primary_.Configure("maxmemory", "1000");
  primary_.Configure("maxmemory-policy", "allkeys-lru");
  UseBytes(1001);
  EXPECT_FALSE(Has(Symptom::kMemoryNearlyFull) || Has(Symptom::kMemoryFull));
}

TEST_F(OwnHealthTest, ABrokenLinkCountsAsSyncingForOneNodeTimeout) {
  const TestMember& replica = AddReplica(2, 1);
  Replicate();
  EXPECT_FALSE(ReportOf(replica).Has(Symptom::kLinkSyncing));
  network().Cut();
  Advance(kNodeTimeoutMillis - 1);
  EXPECT_TRUE(ReportOf(replica).Has(Symptom::kLinkSyncing));
  EXPECT_FALSE(ReportOf(replica).Has(Symptom::kLinkDown));
  Advance(1);
  EXPECT_FALSE(ReportOf(replica).Has(Symptom::kLinkSyncing));
  EXPECT_TRUE(ReportOf(replica).Has(Symptom::kLinkDown));
}

TEST_F(OwnHealthTest, TooFewCopiesInSyncCountOnlyInASyncedShard) {
  EXPECT_FALSE(Has(Symptom::kTooFewInSync));
  MakeSynced(1);
  EXPECT_TRUE(Has(Symptom::kTooFewInSync));
  AddReplica(2, 1);
  EXPECT_FALSE(Has(Symptom::kTooFewInSync));
}

TEST_F(OwnHealthTest, OnlyAPrimaryWithSlotsLacksReplicas) {
  TestMember& spare = AddPrimary(2, {});
  primary_.Configure("min-replicas-to-write", "1");
  spare.Configure("min-replicas-to-write", "1");
  EXPECT_TRUE(Has(Symptom::kTooFewReplicas));
  EXPECT_FALSE(ReportOf(spare).Has(Symptom::kTooFewReplicas));
}

TEST_F(OwnHealthTest, ABusyScriptIsUnkillableOnceItHasWritten) {
  ScriptRun run;
  primary_.engine.script = &run;
  EXPECT_FALSE(Has(Symptom::kBusyScript));
  run.busy = true;
  EXPECT_TRUE(Has(Symptom::kBusyScript) && !Has(Symptom::kUnkillable));
  run.eval = false;
  run.wrote = true;
  EXPECT_TRUE(Has(Symptom::kBusyFunction) && Has(Symptom::kUnkillable));
  run.busy_error = "BUSY in a module";
  EXPECT_TRUE(Has(Symptom::kBusyModule) && !Has(Symptom::kUnkillable));
  primary_.engine.script = nullptr;
}

TEST_F(OwnHealthTest, OnlyALeaderWithACurrentPictureReportsItsTerm) {
  primary_.link.EditPictures([](ClusterPicture& picture) { picture.ledger_term = 7; });
  EXPECT_EQ(ReportOf(primary_).leader_term, 0U);
  primary_.link.EditPictures([](ClusterPicture& picture) { picture.leader = IdOf(1); });
  EXPECT_EQ(ReportOf(primary_).leader_term, 7U);
  ScriptRun run;
  primary_.engine.script = &run;
  EXPECT_EQ(ReportOf(primary_).leader_term, 0U);
  primary_.engine.script = nullptr;
  primary_.link.EditPictures([](ClusterPicture& picture) { picture.has_majority = false; });
  EXPECT_EQ(ReportOf(primary_).leader_term, 0U);
  EXPECT_FALSE(Has(Symptom::kHasMajority));
}

TEST_F(OwnHealthTest, AReportHasTheOldestExportsAndNoImport) {
  BeginMove('a', /*exporting=*/false);
  const slots::PlanId oldest = BeginMove('b', /*exporting=*/true);
  for (const char id : {'c', 'd', 'e', 'f'}) BeginMove(id, /*exporting=*/true);
  ASSERT_EQ(ReportOf(primary_).moves.size(), admin::HealthReport::kMovesMax);
  EXPECT_EQ(ReportOf(primary_).moves[0].plan, oldest);
}

TEST_F(OwnHealthTest, ACopyStallsThreeNodeTimeoutsAfterItsLastAcknowledgement) {
  const slots::PlanId plan = BeginMove('a', /*exporting=*/true);
  primary_.moves.Update(plan, {.stage = MoveStage::kCopying}, primary_.engine.now_ms);
  Advance(1000);
  const int64_t now_ms = primary_.engine.now_ms;
  primary_.moves.Update(plan, {.stage = MoveStage::kCopying, .last_ack_ms = now_ms}, now_ms);
  Advance(3 * kNodeTimeoutMillis);
  EXPECT_FALSE(ReportOf(primary_).moves.at(0).stalled);
  Advance(1);
  EXPECT_TRUE(ReportOf(primary_).moves.at(0).stalled);
}

}  // namespace
}  // namespace slotmesh::node

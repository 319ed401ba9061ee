#include "node/backup/recording_machine.h"

#include <cstdint>
#include <optional>

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

using Mode = RecordingMachine::Mode;

// A standalone primary whose first base is stored.
class RecordingMachineTest : public ::testing::Test {
 protected:
  RecordingMachineTest() {
    EXPECT_TRUE(Step().takes_base);
    EXPECT_EQ(machine_.OnSnapshotBegun(tick_.now, &base_).mark, "");
    tick_.stored_base = base_.name;
    Step();
  }

  RecordingOutput Step(int64_t ms = 1) {
    tick_.now.wall_ms += ms;
    tick_.now.monotonic_ms += ms;
    RecordingOutput out = machine_.OnTick(tick_);
    tick_.stored_base.reset();
    tick_.audit.reset();
    if (out.mark.empty()) return out;
    mark_ = backup::Mark::Parse(out.mark).value_or(backup::Mark());
    machine_.OnMarkAppended(tick_.now.offset += out.mark.size());
    return out;
  }
  RecordingOutput AuditSucceeds(int64_t ms = 1) {
    tick_.audit = {
        .own = {mark_.run}, .base = base_.name, .base_bytes = 1, .restorable_ms = mark_.ms};
    return Step(ms);
  }
  // This node's lineage has begun at 100.
  void AuditFindsCompetingRun(int64_t lineage_start_ms, int64_t last_ms) {
    tick_.audit = {.own = {mark_.run, 100},
                   .competing_run = {{kCompetingRun, lineage_start_ms, last_ms}}};
    Step(10'000);
  }
  BackupStatus Status() const { return machine_.Status(tick_.now, /*connected=*/true); }

  static constexpr backup::RunId kCompetingRun{0, 7, 1};
  RecordingTick tick_{.now = {.wall_ms = 1'800'000'000'000},
                      .settings = {10'000, 86'400'000, 604'800'000, 1 << 30},
                      .state = backup::ShardState{.shard = backup::kStandaloneShard},
                      .may_mark = true,
                      .surely_primary = true};
  RecordingMachine machine_{tick_.now, {}};
  backup::Mark mark_;
  backup::Base base_;
};

TEST_F(RecordingMachineTest, Safety49OnlyAnAuditMakesUploadsCount) {
  tick_.uploaded = {{mark_.run, 0, tick_.now.offset, mark_.ms, mark_.ms}};
  const RecordingOutput out = Step(70'000);
  EXPECT_TRUE(out.audit.has_value());
  EXPECT_FALSE(out.pruning.has_value());
  EXPECT_GT(Status().age_ms, 70'000);
  EXPECT_TRUE(AuditSucceeds().pruning.has_value());
  EXPECT_EQ(Status().age_ms, 1);
}

TEST_F(RecordingMachineTest, ABrokenLogGetsABaseAndAWarningThatOutlastsTheRepair) {
  tick_.audit = {.own = {mark_.run}};
  EXPECT_TRUE(Step().takes_base);
  tick_.stored_base = base_.name;
  Step();
  AuditSucceeds();
  EXPECT_TRUE(Status().failing());
  AuditSucceeds(RecordingMachine::kWarningMillis);
  EXPECT_FALSE(Status().failing());
  EXPECT_EQ(Status().gaps, 1U);
}

TEST_F(RecordingMachineTest, Safety51AFailedAuditEndsThePruningUnderWay) {
  EXPECT_FALSE(AuditSucceeds().cancels_pruning);
  tick_.audit = {.own = {mark_.run}};
  EXPECT_TRUE(Step().cancels_pruning);
}

TEST_F(RecordingMachineTest, ARunWithTwoClaimsIsNotReportedAsMissingObjects) {
  tick_.audit = {.own = {mark_.run}};
  tick_.audit->own.claimed_twice = true;
  const std::vector<std::string> warnings = Step().warnings;
  ASSERT_FALSE(warnings.empty());
  EXPECT_NE(warnings[0].find("another primary has recorded the same run"), std::string::npos);
}

TEST_F(RecordingMachineTest, Safety50AYoungerLineageIsOutrankedAtOnceButOnlyWithTheLease) {
  tick_.surely_primary = false;
  AuditFindsCompetingRun(200, tick_.now.wall_ms);
  EXPECT_LT(mark_.run, kCompetingRun);
  tick_.surely_primary = true;
  EXPECT_FALSE(Step().takes_base);
  EXPECT_GT(mark_.run.rank(), kCompetingRun.rank());
}

TEST_F(RecordingMachineTest, Safety50APromotedReplicaIsOutrankedOnlyAfterItsEndAndAWrite) {
  for (int i = 0; i < 10; ++i) AuditFindsCompetingRun(100, tick_.now.wall_ms);
  EXPECT_LT(mark_.run, kCompetingRun);
  EXPECT_NE(Status().error, "");
  const int64_t end_ms = tick_.now.wall_ms;
  for (int i = 0; i <= AuditTracker::kSilentIntervals; ++i) AuditFindsCompetingRun(100, end_ms);
  AuditFindsCompetingRun(200, end_ms);  // It has restarted.
  EXPECT_LT(mark_.run, kCompetingRun);
  tick_.now.data_offset = ++tick_.now.offset;
  AuditFindsCompetingRun(200, end_ms);
  EXPECT_GT(mark_.run, kCompetingRun);
}

TEST_F(RecordingMachineTest, Safety50ACopyStopsUntilAnOperatorDemandsABase) {
  for (int i = 0; i < 2; ++i) AuditFindsCompetingRun(50, tick_.now.wall_ms);
  EXPECT_EQ(Step(86'400'000).mark, "");
  EXPECT_EQ(machine_.mode(), Mode::kStoppedAsCopy);
  machine_.DemandBase();
  EXPECT_TRUE(Step().takes_base);
}

TEST_F(RecordingMachineTest, ASuspendedCoordinatorStillSetsUpAnEmptiedRepository) {
  tick_.state = {.shard = backup::kStandaloneShard, .shards = {backup::kStandaloneShard}};
  tick_.spool.bytes = tick_.settings.spool_limit_bytes + 1;
  Step();
  EXPECT_EQ(machine_.mode(), Mode::kSuspended);
  EXPECT_TRUE(machine_.creates_repository());
}

TEST_F(RecordingMachineTest, ANewReplicaCausesAnUpload) {
  EXPECT_EQ(Step().segment_end, RecordingOutput::SegmentEnd::kNo);
  ++tick_.now.attachments;
  EXPECT_EQ(Step().segment_end, RecordingOutput::SegmentEnd::kUpload);
}

TEST_F(RecordingMachineTest, TheLossOfTheLastSlotCausesAnUpload) {
  tick_.state = {.shard = backup::kStandaloneShard, .slots = slots::SlotSet::Of(0, 0)};
  EXPECT_EQ(Step().segment_end, RecordingOutput::SegmentEnd::kNo);
  tick_.state = {.shard = backup::kStandaloneShard};
  EXPECT_EQ(Step().segment_end, RecordingOutput::SegmentEnd::kUpload);
}

TEST_F(RecordingMachineTest, ARemovedShardIsForeignOnlyIfItKeepsRecording) {
  tick_.state = {.shard = backup::kStandaloneShard, .shards = {backup::kStandaloneShard}};
  Step(600'000);
  for (const bool records_on : {false, true}) {
    tick_.background_audit = {
        .own = {mark_.run}, .base = base_.name, .foreign_shard = {"x", tick_.now.wall_ms}};
    Step(60'000);
    EXPECT_EQ(Status().failing(), records_on);
  }
}

TEST_F(RecordingMachineTest, ALogThatOutgrowsItsBaseGetsAnotherButNotTooOften) {
  tick_.now.offset += BaseSchedule::kLogBytesMin;
  EXPECT_FALSE(AuditSucceeds().takes_base);
  Step(tick_.settings.base_every_ms / BaseSchedule::kEarlyBasesPerPeriodMax);
  EXPECT_TRUE(AuditSucceeds().takes_base);
}

TEST_F(RecordingMachineTest, ALongBaseThatFailsIsRepeatedAfterAPause) {
  EXPECT_TRUE(Step(tick_.settings.base_every_ms).takes_base);
  EXPECT_FALSE(Step(600'000).takes_base);
  EXPECT_FALSE(Step().takes_base);
  EXPECT_TRUE(Step(1000).takes_base);
}

TEST_F(RecordingMachineTest, BackgroundAuditsAreSpacedByTheirCost) {
  AuditSucceeds();
  int background_audits = 0;
  for (int audits = 0; audits < 100; ++audits) {
    tick_.uploaded = {{mark_.run, 0, tick_.now.offset, mark_.ms, mark_.ms}};
    const bool scanned = AuditSucceeds(10'000).background_audit.has_value();
    tick_.background_audit.reset();
    if (scanned) tick_.background_audit = {.own = {mark_.run}, .base = base_.name, .requests = 80};
    background_audits += scanned ? 1 : 0;
  }
  EXPECT_EQ(background_audits * 80U, 100 * AuditTracker::kListingRequestsPerAudit);
}

TEST_F(RecordingMachineTest, AShorterRetentionIsLogged) {
  tick_.settings.keep_ms = 360'000;
  EXPECT_TRUE(Step().warnings.at(0).starts_with("the retention falls from 7 days to 6 minutes"));
}

}  // namespace
}  // namespace slotmesh::node

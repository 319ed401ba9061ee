// One SlotImport on a real engine. The test plays the source, the ledger and the replicas.
#include "node/cluster/migration/slot_import.h"

#include <memory>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/cluster/migration/testing/fake_move_driver.h"
#include "node/cluster/migration/testing/planned_move.h"

namespace slotmesh::node {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::StartsWith;

class SlotImportTest : public testing::Test {
 protected:
  static constexpr uint64_t kLagMax = 1000;

  SlotImportTest() { move_.BeginRecord(node_); }

  void Stage(std::string_view key, bool last) { Receive(RecordsOfKey(key, last)); }
  void Receive(std::string_view records) {
    import_.OnFrame(move_.source().id(), move_.plan().source.boot,
                    {FrameKind::kData, move_.plan().plan, offset_, records});
    offset_ += records.size();
    StepUntilIdle();
  }
  void StepUntilIdle() {
    while (import_.Step([] { return false; })) continue;
  }
  void Commit() {
    move_.Commit();
    import_.OnDecided({.committed = true}, move_.map());
    move_.Settle();
  }

  PlannedMove move_;
  MoveNode& node_ = move_.target();
  KeptCopy journal_{node_};
  FakeMoveDriver driver_;
  bool durable_ = true;
  uint64_t offset_ = 0;
  SlotImport import_{{.engine = node_.engine(),
                      .state = node_.state,
                      .history = node_.history,
                      .staged = node_.staged,
                      .log = node_.log,
                      .driver = driver_,
                      .is_durable = [this](uint64_t) { return durable_; },
                      .durability_lag_max = kLagMax},
                     move_.plan(),
                     move_.source().id(),
                     move_.map().version()};
};

TEST_F(SlotImportTest, IgnoresFramesOfAnotherNodeOrProcess) {
  const MigrationFrame begin{FrameKind::kBegin, move_.plan().plan};
  import_.OnFrame(move_.source().id(), move_.plan().source.boot + 1, begin);
  import_.OnFrame(node_.id(), move_.plan().source.boot, begin);
  EXPECT_THAT(driver_.frames, IsEmpty());

  import_.OnFrame(move_.source().id(), move_.plan().source.boot, begin);
  EXPECT_TRUE(driver_.HasSent(FrameKind::kReady));
}

TEST_F(SlotImportTest, IsCompleteOnlyAfterItsJournalIsDurable) {
  durable_ = false;
  Stage("{a}1", /*last=*/true);
  EXPECT_THAT(StagedVerbsOf(journal_), ElementsAre("BEGIN", "DATA"));
  EXPECT_FALSE(driver_.HasSent(FrameKind::kComplete));
  EXPECT_FALSE(import_.holds_requests());

  durable_ = true;
  StepUntilIdle();
  EXPECT_TRUE(driver_.HasSent(FrameKind::kComplete));
  EXPECT_TRUE(import_.holds_requests());
}

TEST_F(SlotImportTest, PausesWhileTooMuchOfItsJournalIsNotDurable) {
  durable_ = false;
  Stage("{a}" + std::string(kLagMax, 'k'), /*last=*/false);
  Stage("{a}2", /*last=*/false);
  EXPECT_EQ(import_.staged_keys(), 1);

  durable_ = true;
  StepUntilIdle();
  EXPECT_EQ(import_.staged_keys(), 2);
}

TEST_F(SlotImportTest, HidesItsKeysUntilTheCommit) {
  Stage("{a}1", /*last=*/true);
  EXPECT_EQ(node_.keyspace().size(), 0);

  Commit();
  EXPECT_EQ(node_.keyspace().size(), 1);
  EXPECT_THAT(StagedVerbsOf(journal_), ElementsAre("BEGIN", "DATA", "ADOPT"));
  EXPECT_EQ(node_.history.totals().imports_succeeded, 1);
}

TEST_F(SlotImportTest, JournalsEachKeyOfACommitForACopyThatLacksTheBegin) {
  Stage("{a}1", /*last=*/true);
  journal_.Cut();
  Commit();
  ASSERT_THAT(StagedVerbsOf(journal_), ElementsAre("DROP"));
  EXPECT_EQ(journal_.lines().front().words.at(0), "RESTORE");
}

TEST_F(SlotImportTest, CatchesUpANewCopyBeforeTheFinalRecord) {
  Stage("{a}1", /*last=*/false);
  const std::string second = RecordsOfKey("{a}2", /*last=*/true);
  Receive(second.substr(0, 12));
  journal_.Cut();
  StepUntilIdle();
  EXPECT_THAT(StagedVerbsOf(journal_), ElementsAre("BEGIN", "DATA", "DATA"));
  Receive(second.substr(12));
  EXPECT_THAT(StagedVerbsOf(journal_), ElementsAre("BEGIN", "DATA", "DATA", "DATA"));

  RecordReader reader;
  for (size_t i = 1; i < journal_.lines().size(); ++i)
    reader.Feed(journal_.lines()[i].words.back());
  std::vector<std::string> keys;
  Record record;
  while (reader.Next(&record).value_or(false)) {
    if (record.kind == RecordKind::kEntry) keys.emplace_back(record.entry.key);
  }
  EXPECT_THAT(keys, ElementsAre("{a}1", "{a}2"));
  EXPECT_EQ(record.kind, RecordKind::kFinal);
}

TEST_F(SlotImportTest, DiscardsItsKeysAfterAnAbort) {
  Stage("{a}1", /*last=*/true);
  import_.OnDecided({.reason = std::string(kCancelReason)}, move_.map());
  EXPECT_EQ(node_.keyspace().size(), 0);
  EXPECT_THAT(StagedVerbsOf(journal_), ElementsAre("BEGIN", "DATA", "DROP"));
  EXPECT_EQ(node_.Record(move_.plan().plan)->stage, MoveStage::kCancelled);
}

TEST_F(SlotImportTest, RefusesSlotsThatAreCommittedWithoutAllTheirKeys) {
  Stage("{a}1", /*last=*/false);
  Commit();
  EXPECT_THAT(node_.Connect()->Run("GET {a}1"), StartsWith("-CLUSTERDOWN"));
  EXPECT_TRUE(node_.log.Has("DATA MISSING"));
  EXPECT_EQ(node_.Record(move_.plan().plan)->stage, MoveStage::kFailed);
}

TEST_F(SlotImportTest, LeavesACommitToTheJournalIfItsProcessIsNoLongerThePrimary) {
  Stage("{a}1", /*last=*/true);
  import_.OnDecided({.committed = true}, *slots::SlotMap::Empty());
  EXPECT_EQ(node_.keyspace().size(), 0);
  EXPECT_EQ(node_.staged.complete_slots(), move_.plan().slots);
  EXPECT_THAT(StagedVerbsOf(journal_), ElementsAre("BEGIN", "DATA"));
}

TEST_F(SlotImportTest, AbortsWhenAKeyArrivesInADatabaseThatWasFlushed) {
  import_.OnEmptyFlush(/*database=*/0);
  EXPECT_THAT(driver_.proposals, IsEmpty());
  Stage("{a}1", /*last=*/false);
  EXPECT_TRUE(driver_.HasProposed<ledger::MoveAborted>());
}

TEST_F(SlotImportTest, ContinuesAfterAFlushOfAnotherDatabase) {
  import_.OnEmptyFlush(/*database=*/1);
  Stage("{a}1", /*last=*/true);
  EXPECT_TRUE(driver_.HasSent(FrameKind::kComplete));
}

TEST_F(SlotImportTest, KeepsTheKeyCountInTheHistoryAfterItHasDiscardedTheKeys) {
  Stage("{a}1", /*last=*/false);
  import_.UpdateHistory(/*now_ms=*/1);
  import_.OnLinkLost();
  import_.UpdateHistory(/*now_ms=*/2);
  EXPECT_EQ(import_.staged_keys(), 0);
  EXPECT_EQ(node_.Record(move_.plan().plan)->keys, 1);
  EXPECT_EQ(node_.Record(move_.plan().plan)->stage, MoveStage::kAborting);
}

}  // namespace
}  // namespace slotmesh::node

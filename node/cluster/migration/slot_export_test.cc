// One SlotExport on a real engine. The test plays the target and the ledger.
#include "node/cluster/migration/slot_export.h"

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/cluster/migration/records.h"
#include "node/cluster/migration/testing/fake_move_driver.h"
#include "node/cluster/migration/testing/planned_move.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::StartsWith;

constexpr std::string_view kStayingKey = "{b}";
constexpr std::string_view kFiller = "{a}filler";

class SlotExportTest : public testing::Test, private JournalSink {
 protected:
  SlotExportTest() {
    move_.BeginRecord(node_);
    node_.engine().journal.Subscribe(*this);
  }
  ~SlotExportTest() override { node_.engine().journal.Unsubscribe(*this); }

  void Receive(FrameKind kind, uint64_t offset = 0) {
    export_.OnFrame(move_.target().id(), move_.plan().target.boot,
                    {kind, move_.plan().plan, offset});
  }
  void StepUntilIdle() {
    while (export_.Step([] { return false; })) continue;
  }
  void RunUntilWritesAreFenced() {
    ASSERT_EQ(client_->Run("SET {a}1 one"), "+OK\r\n");
    Receive(FrameKind::kReady);
    StepUntilIdle();
    ASSERT_EQ(node_.state.fenced(), move_.plan().slots);
  }
  // Stores the keys in database 1, and begins a walk whose first step stays in database 0.
  void BeginWalkWithoutSending(const std::vector<std::string>& keys) {
    for (int i = 0; i < 1000; ++i) client_->Run(StrCat("SET ", kFiller, i, " v"));
    ASSERT_EQ(client_->Run("SELECT 1"), "+OK\r\n");
    for (const std::string& key : keys) client_->Run(StrCat("SET ", key, " v"));
    node_.engine().holds_slot_moves = true;
    export_.Tick();
    Receive(FrameKind::kReady);
    export_.Step([] { return true; });
    ASSERT_THAT(SentRecords(), IsEmpty());
  }
  void Replicate(const std::vector<std::string_view>& words) {
    node_.engine().journal.Append({.argv = words, .via_replicate = true});
  }
  // The entries and effects in the stream so far.
  std::vector<std::string> SentRecords() const {
    RecordReader reader;
    reader.Feed(driver_.Stream());
    std::vector<std::string> sent;
    for (Record record; *reader.Next(&record);) {
      if (record.kind == RecordKind::kEntry && !record.entry.key.starts_with(kFiller)) {
        sent.push_back(StrCat("key ", record.entry.key));
      }
      if (record.kind == RecordKind::kEffect) sent.push_back(StrCat("write ", record.words[1]));
    }
    return sent;
  }

  PlannedMove move_;
  MoveNode& node_ = move_.source();
  KeptCopy journal_{node_};
  FakeMoveDriver driver_;
  SlotExport export_{{.engine = node_.engine(),
                      .state = node_.state,
                      .snapshots = node_.snapshots,
                      .history = node_.history,
                      .log = node_.log,
                      .driver = driver_},
                     move_.plan(),
                     move_.target().id(),
                     move_.map().version()};
  const std::unique_ptr<MoveClient> client_ = node_.Connect();

 private:
  bool wants_resp() const override { return false; }
  void OnUnit(const JournalUnit& unit) override {
    for (const Effect& effect : unit.effects) {
      if (effect.origin != Origin::kMigration) export_.AddEffect(effect);
    }
  }
};

TEST_F(SlotExportTest, IgnoresFramesOfAnotherNodeOrProcess) {
  const MigrationFrame ready{FrameKind::kReady, move_.plan().plan};
  export_.OnFrame(move_.target().id(), move_.plan().target.boot + 1, ready);
  export_.OnFrame(node_.id(), move_.plan().target.boot, ready);
  StepUntilIdle();
  EXPECT_EQ(driver_.steps_requested, 0);
  EXPECT_FALSE(driver_.HasSent(FrameKind::kData));

  Receive(FrameKind::kReady);
  StepUntilIdle();
  EXPECT_GT(driver_.steps_requested, 0);
  EXPECT_TRUE(driver_.HasSent(FrameKind::kData));
}

TEST_F(SlotExportTest, ForwardsOnlyTheWritesThatItsSnapshotLacks) {
  node_.engine().holds_slot_moves = true;
  export_.Tick();
  Receive(FrameKind::kReady);
  client_->Run("INCR {a}before");
  StepUntilIdle();
  client_->Run("INCR {a}after");
  StepUntilIdle();
  EXPECT_THAT(SentRecords(), ElementsAre("key {a}before", "write {a}after"));

  export_.UpdateHistory(/*now_ms=*/5);
  const MigrationRecord& record = *node_.Record(move_.plan().plan);
  EXPECT_EQ(record.stage, MoveStage::kHeld);
  EXPECT_EQ(record.keys, 1);
  EXPECT_EQ(record.bytes, driver_.Stream().size());
}

TEST_F(SlotExportTest, Safety59AKeyThatAWriteReadsPrecedesThatWrite) {
  BeginWalkWithoutSending({"{a}read", "{a}copied"});
  client_->Run("GET {a}read");
  client_->Run("COPY {a}copied {a}copy");
  StepUntilIdle();
  EXPECT_THAT(SentRecords(), ElementsAre("key {a}copied", "write {a}copied", "key {a}read"));
}

TEST_F(SlotExportTest, Safety59AModulesEffectAndAllLaterOnesFollowTheSnapshot) {
  BeginWalkWithoutSending({"{a}unnamed"});
  Replicate({"SET", "{a}1", "v"});
  client_->Run("SET {a}2 v");
  StepUntilIdle();
  EXPECT_THAT(SentRecords(), ElementsAre("key {a}unnamed", "write {a}1", "write {a}2"));
}

TEST_F(SlotExportTest, SendsOnlyItsOwnPairsOfAnMsetAcrossSlots) {
  BeginWalkWithoutSending({});
  Replicate({"MSET", kStayingKey, "1", "{a}1", "2", kStayingKey, "3", "{a}2", "4"});
  Replicate({"DEL", kStayingKey});
  StepUntilIdle();
  RecordReader reader;
  reader.Feed(driver_.Stream());
  std::vector<std::string> words;
  for (Record record; *reader.Next(&record);) {
    if (record.kind != RecordKind::kEffect) continue;
    words.insert(words.end(), record.words.begin(), record.words.end());
  }
  EXPECT_THAT(words, ElementsAre("MSET", "{a}1", "2", "{a}2", "4"));
}

TEST_F(SlotExportTest, AbortsAtAnEffectAcrossSlotsThatCountsItsKeys) {
  BeginWalkWithoutSending({});
  Replicate({"MSETEX", "2", kStayingKey, "1", "{a}1", "2"});
  EXPECT_TRUE(driver_.HasProposed<ledger::MoveAborted>());
}

TEST_F(SlotExportTest, FencesReadsAndProposesTheCommitOnceTheTargetIsComplete) {
  RunUntilWritesAreFenced();
  EXPECT_EQ(client_->Run("GET {a}1"), "$3\r\none\r\n");
  EXPECT_THAT(driver_.proposals, IsEmpty());

  Receive(FrameKind::kComplete, driver_.Stream().size());
  EXPECT_TRUE(driver_.HasProposed<ledger::MoveCommitted>());
  client_->Run("GET {a}1");
  EXPECT_TRUE(client_->waits());
  export_.CheckInvariants();
}

TEST_F(SlotExportTest, JournalsLeaveOnceForEachCopy) {
  RunUntilWritesAreFenced();
  export_.Tick();
  EXPECT_THAT(StagedVerbsOf(journal_), ElementsAre("LEAVE"));

  journal_.Cut();
  export_.Tick();
  export_.Tick();
  EXPECT_THAT(StagedVerbsOf(journal_), ElementsAre("LEAVE"));
}

TEST_F(SlotExportTest, RemovesTheKeysOfACommitBeforeItResumesTheWriters) {
  RunUntilWritesAreFenced();
  client_->Run("SET {a}1 two");
  move_.Commit();
  export_.OnDecided({.committed = true}, move_.map());
  move_.Settle();
  EXPECT_EQ(node_.keyspace().size(), 0);
  EXPECT_TRUE(client_->waits());

  export_.Finish();
  move_.Settle();
  EXPECT_THAT(client_->TakeReply(), StartsWith("-MOVED "));
  EXPECT_THAT(StagedVerbsOf(journal_), ElementsAre("LEAVE", "DROP"));
  EXPECT_EQ(node_.history.totals().exports_succeeded, 1);
}

TEST_F(SlotExportTest, KeepsItsFenceAfterAnAbortUntilTheLedgerHasDecided) {
  RunUntilWritesAreFenced();
  export_.Abort("test");
  StepUntilIdle();
  EXPECT_TRUE(driver_.HasProposed<ledger::MoveAborted>());
  EXPECT_EQ(node_.state.fenced(), move_.plan().slots);

  export_.OnDecided({.reason = "test"}, move_.map());
  export_.Finish();
  EXPECT_TRUE(node_.state.fenced().empty());
  EXPECT_EQ(client_->Run("GET {a}1"), "$3\r\none\r\n");
  EXPECT_EQ(node_.Record(move_.plan().plan)->message, "test");
}

TEST_F(SlotExportTest, JournalsNoDropIfItsProcessIsNoLongerThePrimary) {
  RunUntilWritesAreFenced();
  export_.OnDecided({.reason = "test"}, *slots::SlotMap::Empty());
  EXPECT_THAT(StagedVerbsOf(journal_), ElementsAre("LEAVE"));
}

TEST_F(SlotExportTest, ProposesAnAbortWhenADataFrameIsLost) {
  Receive(FrameKind::kReady);
  driver_.reachable = false;
  StepUntilIdle();
  EXPECT_TRUE(driver_.HasProposed<ledger::MoveAborted>());
}

}  // namespace
}  // namespace slotmesh::node

// Moves of whole databases, and which flushes abort which moves (SAFETY 21).
#include <memory>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "node/cluster/migration/entry_parts.h"
#include "node/cluster/migration/records.h"
#include "node/cluster/migration/testing/big_value_requests.h"
#include "node/cluster/migration/testing/move_world.h"
#include "node/cluster/migration/testing/move_writers.h"
#include "node/engine/flush.h"
#include "slots/base/strings.h"
#include "slots/hash_slot.h"

namespace slotmesh::node {
namespace {

using slots::SlotSet;

constexpr char kOk[] = "+OK\r\n";

SlotSet Only(int slot) {
  return SlotSet::Of(static_cast<slots::Slot>(slot), static_cast<slots::Slot>(slot));
}

SlotSet Everything() { return SlotSet::Of(0, slots::kAllSlotCount - 1); }

// Runs a command as the journal does, which names whole databases by their indexes.
std::string RunByIndex(MoveNode& node, int database, const std::vector<std::string>& words) {
  Client client(0, nullptr);
  client.database = database;
  node.dispatcher().BeginTurn();
  node.dispatcher().Execute(client, std::vector<std::string_view>(words.begin(), words.end()),
                            RequestOrigin::kAof);
  return client.output.ToString();
}

TEST(WholeMoveSim, TheTargetHasWhatTheSourceHadAtTheFenceDespiteFlushes) {
  int flushes = 0;
  for (uint64_t seed = 1; seed <= 200 && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE(testing::Message() << "seed=" << seed);
    MoveWorld world(seed);
    const int moving = world.CreateDatabase(0, 1);
    const int staying = world.CreateDatabase(1, 1);
    BigValueRequests requests(world.random());
    bool flushing = false;
    const auto next = [&](std::string_view tag, UnixMillis now) -> std::vector<std::string> {
      if (!flushing || world.Below(40) != 0) return requests.Next(tag, now);
      ++flushes;
      return {"FLUSHDB", world.Below(2) == 0 ? "SYNC" : "ASYNC"};
    };
    MoveWriters writers(world, {"a", "b", "x"}, next, {moving, moving, staying, 0});
    for (uint32_t i = world.Below(1500); i > 0; --i) writers.WriteOne();
    flushing = true;
    MoveUnderWrites(world, writers, Only(moving));
  }
  EXPECT_GT(flushes, 200);
}

class WholeMove : public testing::Test {
 protected:
  MoveNode& source() { return world_.node(1); }
  MoveNode& target() { return world_.node(2); }
  void Fill(int database) {
    const std::unique_ptr<MoveClient> writer = source().Connect(database);
    for (int i = 0; i < 2000; ++i) ASSERT_EQ(writer->Run(StrCat("SET {a}", i, " v")), kOk);
  }
  // Returns when the target has staged some of the keys.
  void BeginMove(const SlotSet& slots) {
    plan_ = world_.Plan(slots, 1, 2);
    ASSERT_TRUE(world_.RunUntil([&] {
      const MigrationRecord* record = target().Record(plan_);
      return record != nullptr && record->keys > 100;
    }));
    ASSERT_TRUE(source().state.fenced().empty());
  }
  bool Commits() {
    EXPECT_TRUE(world_.RunUntil([&] {
      return world_.FindFinished(plan_) != nullptr && !source().manager->active() &&
             !target().manager->active();
    }));
    world_.CheckInvariants();
    const ledger::FinishedMove* finished = world_.FindFinished(plan_);
    return finished != nullptr && finished->committed;
  }
  // The keys of a new node that has replayed all of `copy`.
  Content Replayed(KeptCopy& copy) {
    MoveWorld other(1);
    copy.Keep(copy.lines().size());
    other.node(1).Replay(copy, 0, RequestOrigin::kAof);
    return other.node(1).ContentOf(Everything());
  }

  MoveWorld world_{7};
  const int moving_ = world_.CreateDatabase(0, 1);
  const int staying_ = world_.CreateDatabase(1, 1);
  const SlotSet hash_slot_ = Only(slots::HashSlot("a"));
  slots::PlanId plan_;
};

TEST_F(WholeMove, Safety21KeysFromBeforeAFlushDoNotReachTheTargetOrItsCopies) {
  Fill(moving_);
  KeptCopy source_file(source());
  KeptCopy target_file(target());
  BeginMove(Only(moving_));
  const std::unique_ptr<MoveClient> writer = source().Connect(moving_);
  EXPECT_EQ(writer->Run("FLUSHDB"), kOk);
  EXPECT_EQ(writer->Run("SET after v"), kOk);
  ASSERT_TRUE(Commits());
  const Content expected = {{{moving_, "after"}, {"v"}}};
  EXPECT_EQ(target().ContentOf(Everything()), expected);
  EXPECT_EQ(Replayed(target_file), expected);
  EXPECT_EQ(Replayed(source_file), Content());
}

TEST_F(WholeMove, Safety21AValueThatBeganBeforeAFlushIsDiscardedAtItsEnd) {
  const std::unique_ptr<MoveClient> writer = source().Connect(moving_);
  ASSERT_EQ(writer->Run({"SET", "big", std::string(100, 'v')}), kOk);
  const Entry& big =
      *source().keyspace().database(moving_).FindRaw(source().keyspace().Hash("big"));
  EntryParts parts({.big_string_bytes = 20, .part_bytes = 40});
  std::string stream;
  ASSERT_FALSE(parts.Append(moving_, big, &stream));
  const std::string_view flush[] = {"FLUSHDB"};
  AppendEffect(&stream, moving_, flush);
  const std::string_view set[] = {"SET", "big", "newer"};
  AppendEffect(&stream, moving_, set);
  while (!parts.Append(moving_, big, &stream)) continue;
  AppendFinal(&stream);

  target().staged.Begin(plan_, {}, Only(moving_));
  target().staged.Add(plan_, stream);
  ASSERT_TRUE(target().staged.Adopt(plan_).ok());
  EXPECT_EQ(target().ContentOf(Everything()), (Content{{{moving_, "big"}, {"newer"}}}));
}

TEST_F(WholeMove, Safety21FlushesOfOtherDatabasesDoNotAbortIt) {
  for (const int database : {moving_, staying_, 0}) Fill(database);
  const Content before = source().ContentOf(Only(moving_));
  KeptCopy file(source());
  BeginMove(Only(moving_));
  EXPECT_EQ(source().Connect(staying_)->Run("FLUSHALL"), kOk);
  EXPECT_EQ(source().keyspace().ordinary_size(), 2000);
  for (MoveNode* node : {&source(), &target()}) {
    EXPECT_EQ(node->Connect()->Run("FLUSHALL"), kOk);
    EXPECT_EQ(node->Connect()->Run("FLUSHDB"), kOk);
  }
  EXPECT_EQ(Replayed(file), before);
  ASSERT_TRUE(Commits());
  EXPECT_EQ(target().ContentOf(Everything()), before);
}

TEST_F(WholeMove, Safety21FlushesOfWholeOrEmptyDatabasesDoNotAbortAMoveOfHashSlots) {
  Fill(0);
  Fill(staying_);
  BeginMove(hash_slot_);
  EXPECT_EQ(source().Connect(staying_)->Run("FLUSHDB"), kOk);
  EXPECT_EQ(source().Connect(1)->Run("FLUSHDB"), kOk);
  EXPECT_EQ(target().Connect(1)->Run("FLUSHDB"), kOk);
  ASSERT_TRUE(Commits());
  EXPECT_EQ(target().keyspace().size(), 2000);
}

TEST_F(WholeMove, Safety21KeysThatArriveAfterTheTargetFlushedTheirDatabaseAbortTheMove) {
  Fill(0);
  ASSERT_EQ(source().Connect(2)->Run("SET {a}late v"), kOk);
  BeginMove(hash_slot_);
  EXPECT_EQ(target().Connect(2)->Run("FLUSHDB"), kOk);
  EXPECT_FALSE(Commits());
  EXPECT_EQ(target().keyspace().size(), 0);
}

TEST_F(WholeMove, Safety21SwapDbAbortsTheMovesOfItsTwoDatabasesOnly) {
  const int third = world_.CreateDatabase(2, 1);
  Fill(moving_);
  KeptCopy file(source());
  BeginMove(Only(moving_));
  EXPECT_EQ(RunByIndex(source(), third, {"SWAPDB", StrCat(staying_), StrCat(moving_)}), kOk);
  EXPECT_FALSE(Commits());
  EXPECT_EQ(source().ContentOf(Only(staying_)).size(), 2000);
  EXPECT_EQ(Replayed(file), source().ContentOf(Everything()));

  BeginMove(Only(staying_));
  EXPECT_EQ(RunByIndex(source(), staying_, {"SWAPDB", StrCat(third), StrCat(moving_)}), kOk);
  EXPECT_TRUE(Commits());
  EXPECT_EQ(target().keyspace().size(), 2000);
}

TEST_F(WholeMove, MoveAndCopyReachTheTargetWhenOnlyOneOfTheirDatabasesMoves) {
  Fill(moving_);
  ASSERT_EQ(source().Connect(staying_)->Run("RPUSH list a b"), ":2\r\n");
  ASSERT_EQ(source().Connect(staying_)->Run("SET timed v EX 1000"), kOk);
  KeptCopy file(source());
  BeginMove(Only(moving_));
  const std::string in = StrCat(moving_);
  const std::string out = StrCat(staying_);
  EXPECT_EQ(RunByIndex(source(), staying_, {"MOVE", "timed", in}), ":1\r\n");
  EXPECT_EQ(RunByIndex(source(), staying_, {"COPY", "list", "{a}1", "DB", in, "REPLACE"}),
            ":1\r\n");
  EXPECT_EQ(RunByIndex(source(), moving_, {"MOVE", "{a}2", out}), ":1\r\n");
  EXPECT_EQ(RunByIndex(source(), moving_, {"COPY", "{a}3", "out", "DB", out}), ":1\r\n");
  EXPECT_EQ(RunByIndex(source(), moving_, {"COPY", "{a}4", "within", "DB", in}), ":1\r\n");
  EXPECT_EQ(Replayed(file), source().ContentOf(Everything()));
  const Content moved = source().ContentOf(Only(moving_));
  ASSERT_TRUE(Commits());
  EXPECT_EQ(target().ContentOf(Everything()), moved);
  EXPECT_EQ(source().keyspace().size(), 3);
}

TEST_F(WholeMove, NoKeyPassesBetweenAWholeDatabaseAndAnOrdinaryOne) {
  const std::string refused = "-ERR DB index is out of range\r\n";
  EXPECT_EQ(RunByIndex(source(), moving_, {"MOVE", "k", "0"}), refused);
  EXPECT_EQ(RunByIndex(source(), 0, {"COPY", "k", "k", "DB", StrCat(moving_)}), refused);
  EXPECT_EQ(RunByIndex(source(), moving_, {"SWAPDB", "0", StrCat(moving_)}), refused);
}

TEST_F(WholeMove, AnEmptyDatabaseReplacesKeysThatTheTargetHadLeftOver) {
  ASSERT_EQ(RunByIndex(target(), moving_, {"SET", "leftover", "v"}), kOk);
  KeptCopy file(target());
  plan_ = world_.Plan(Only(moving_), 1, 2);
  ASSERT_TRUE(Commits());
  EXPECT_EQ(target().keyspace().size(), 0);
  EXPECT_EQ(Replayed(file), Content());
}

TEST_F(WholeMove, RemoveAllKeysEmptiesTheWholeDatabasesOfCopiesToo) {
  Fill(moving_);
  Fill(0);
  KeptCopy file(source());
  RemoveAllKeys(source().engine());
  EXPECT_EQ(source().keyspace().size(), 0);
  EXPECT_EQ(Replayed(file), Content());
}

}  // namespace
}  // namespace slotmesh::node

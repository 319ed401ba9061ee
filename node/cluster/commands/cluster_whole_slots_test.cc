// CLUSTER subcommands in a cluster that has a whole database.
#include <string>
#include <string_view>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/cluster/migration/testing/move_world.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

using testing::HasSubstr;

// Adjacent to the last hash slot, so that both form one range of a SlotSet.
constexpr slots::Slot kSlot = slots::kSlotCount;
constexpr std::string_view kOk = "+OK\r\n";

// Node 1 owns all hash slots, and node 2 none.
class ClusterWholeSlots : public testing::Test {
 protected:
  std::string Run(std::string_view words, uint64_t node = 1) { return world_.Call(node, words); }
  void Apply(const ledger::Change& change) {
    ASSERT_TRUE(world_.control().Apply(change).ok());
    world_.Settle();
  }
  void CreateOn(uint64_t node, uint32_t number = 0) {
    Apply(ledger::DatabaseCreated{{"", number}, {}, FakeControl::ShardIdOf(node)});
  }
  // Writes a key as a replication stream would, whoever owns the slot.
  void PutKey(uint64_t node) {
    Keyspace& keyspace = world_.node(node).keyspace();
    keyspace.database(kSlot).SetString(HashKey(keyspace, "k"), "v", {}, /*now=*/0);
  }
  const ledger::View& view() { return world_.control().state().view(); }

  MoveWorld world_{1, 2};
};

TEST_F(ClusterWholeSlots, TheTopologyLooksTheSameWithDatabases) {
  const auto topology = [this] {
    return std::vector{Run("CLUSTER SLOTS"), Run("CLUSTER SHARDS"), Run("CLUSTER NODES"),
                       Run("CLUSTER INFO")};
  };
  const std::vector<std::string> before = topology();
  CreateOn(1);
  CreateOn(2, /*number=*/1);
  ASSERT_TRUE(world_.node(1).state.IsMine(kSlot));
  EXPECT_EQ(topology(), before);
}

TEST_F(ClusterWholeSlots, NoSubcommandAcceptsTheSlotOfAServedDatabase) {
  CreateOn(1);
  PutKey(1);
  const std::string other = FakeControl::NodeIdOf(2).ToHex();
  for (const std::string& words :
       {StrCat("CLUSTER ADDSLOTS 16385"), StrCat("CLUSTER DELSLOTS 16384"),
        StrCat("CLUSTER DELSLOTSRANGE 16383 16384"), StrCat("CLUSTER FLUSHSLOT 16384"),
        StrCat("CLUSTER COUNTKEYSINSLOT 16384"), StrCat("CLUSTER SETSLOT 16384 NODE ", other),
        StrCat("CLUSTER MIGRATESLOTS SLOTSRANGE 16384 16384 NODE ", other)}) {
    EXPECT_THAT(Run(words), testing::StartsWith("-ERR Invalid")) << words;
  }
  EXPECT_EQ(world_.node(1).keyspace().size(), 1U);
}

TEST_F(ClusterWholeSlots, FlushSlotsFreesTheHashSlotsAndKeepsTheDatabase) {
  CreateOn(1);
  PutKey(1);
  EXPECT_EQ(Run("CLUSTER FLUSHSLOTS"), kOk);
  EXPECT_EQ(view().FindShard(FakeControl::ShardIdOf(1))->slots.ToString(), "16384");
  EXPECT_EQ(Run("CLUSTER FLUSHSLOTS"), kOk);
}

TEST_F(ClusterWholeSlots, TheMoveOfADatabaseIsNeitherListedNorCancelled) {
  CreateOn(1);
  world_.control().Cut(FakeControl::NodeIdOf(1), FakeControl::NodeIdOf(2), true);
  const slots::PlanId plan = world_.Plan(slots::SlotSet::Of(kSlot, kSlot), 1, 2);
  ASSERT_TRUE(world_.RunUntil([&] { return world_.node(1).Record(plan) != nullptr; }));
  EXPECT_EQ(Run("CLUSTER GETSLOTMIGRATIONS"), "*0\r\n");
  EXPECT_EQ(Run("CLUSTER MIGRATION STATUS ALL"), "*0\r\n");
  EXPECT_THAT(Run("CLUSTER INFO"), HasSubstr("cluster_slot_migration_active_tasks:0"));
  EXPECT_EQ(Run("CLUSTER CANCELSLOTMIGRATIONS"), "-ERR No migrations ongoing\r\n");
  EXPECT_EQ(Run("CLUSTER MIGRATION CANCEL ALL"), ":0\r\n");
  EXPECT_NE(world_.FindPlan(plan), nullptr);
}

TEST_F(ClusterWholeSlots, ResetAndReplicateNameTheCommandThatRemovesADatabase) {
  CreateOn(2);
  const std::string replicate = StrCat("CLUSTER REPLICATE ", FakeControl::NodeIdOf(1).ToHex());
  EXPECT_THAT(Run("CLUSTER RESET", 2), HasSubstr("slotmesh database delete"));
  EXPECT_THAT(Run(replicate, 2), HasSubstr("slotmesh database delete"));
  Apply(ledger::DatabaseDeleted{kSlot, {}});
  EXPECT_EQ(Run("CLUSTER RESET", 2), kOk);
}

TEST_F(ClusterWholeSlots, TheLastMemberResetsDespiteEmptyDatabases) {
  CreateOn(1);
  ASSERT_EQ(Run("CLUSTER RESET", 2), kOk);
  world_.Settle();
  PutKey(1);
  EXPECT_THAT(Run("CLUSTER RESET"), HasSubstr("that has 1 whole database"));
  // The fake cannot begin a new log, so the test ends where the command asks for one.
  const auto& link = static_cast<FakeControlLink&>(world_.node(1).state.link());
  EXPECT_TRUE(link.resets().empty());
  world_.node(1).keyspace().Flush();
  Run("CLUSTER RESET");
  EXPECT_EQ(link.resets().size(), 1U);
}

TEST_F(ClusterWholeSlots, FlushSlotRemovesKeysThatTheNodeDoesNotServe) {
  CreateOn(1);
  PutKey(2);
  const KeptCopy journal(world_.node(2));
  EXPECT_THAT(Run("CLUSTER RESET", 2), HasSubstr("CLUSTER FLUSHSLOT for the slots 16384"));
  EXPECT_EQ(Run("CLUSTER FLUSHSLOT 16384", 2), kOk);
  EXPECT_EQ(world_.node(2).keyspace().size(), 0U);
  EXPECT_EQ(journal.lines().back().database, kSlot);
  EXPECT_EQ(journal.lines().back().words.front(), "FLUSHDB");
  EXPECT_EQ(Run("CLUSTER RESET", 2), kOk);
}

TEST_F(ClusterWholeSlots, ForgetNamesTheDatabasesOfADeadPrimary) {
  CreateOn(2);
  world_.control().SetHealth(FakeControl::NodeIdOf(2), gossip::State::kDead);
  world_.Settle();
  EXPECT_THAT(Run(StrCat("CLUSTER FORGET ", FakeControl::NodeIdOf(2).ToHex())),
              HasSubstr("still owns 1 whole database. If it is lost"));
}

}  // namespace
}  // namespace slotmesh::node

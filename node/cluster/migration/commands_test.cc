// Commands that move slots, and show or stop that, as a client sees them.
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/cluster/migration/testing/move_world.h"
#include "slots/base/strings.h"
#include "slots/hash_slot.h"

namespace slotmesh::node {
namespace {

using testing::HasSubstr;

class MigrateSlots : public testing::Test {
 protected:
  std::string IdOf(uint64_t number) { return FakeControl::NodeIdOf(number).ToHex(); }
  // The reply, also of a command that waits for the ledger.
  std::string Run(std::string_view words, uint64_t node = 1) {
    std::unique_ptr<MoveClient> client = world.node(node).Connect();
    std::string reply = client->Run(words);
    if (!client->waits()) return reply;
    EXPECT_TRUE(world.RunUntil([&] { return !client->waits(); }));
    return client->TakeReply();
  }
  std::string Migrate(std::string_view rest) { return Run(StrCat("CLUSTER MIGRATESLOTS ", rest)); }
  bool Idle() {
    for (uint64_t i = 1; i <= 3; ++i) {
      if (world.node(i).manager->active()) return false;
    }
    return true;
  }

  // The ledger hears that the node runs as that process now.
  void Boot(uint64_t number, slots::BootId boot) {
    const slots::NodeId id = FakeControl::NodeIdOf(number);
    const ledger::MemberUpdated updated{*world.control().state().map()->FindNode(id), boot,
                                        world.control().state().view().BootOf(id)};
    ASSERT_TRUE(world.control().Apply(updated).ok());
    world.Settle();
  }
  // ... and gives it its shard again.
  void Lead(uint64_t number) {
    const ledger::View& view = world.control().state().view();
    const slots::NodeId id = FakeControl::NodeIdOf(number);
    const slots::ShardInfo& shard = *view.FindShard(FakeControl::ShardIdOf(number));
    const ledger::NodeBoot primary{id, view.BootOf(id)};
    const ledger::PrimaryBooted booted{
        shard.id, shard.epoch, shard.in_sync_version, primary, {primary}};
    ASSERT_TRUE(world.control().Apply(booted).ok());
    world.Settle();
  }

  MoveWorld world{3, 3};
};

TEST_F(MigrateSlots, MovesRangesToSeveralNodes) {
  EXPECT_EQ(Migrate(StrCat("SLOTSRANGE 0 9 20 29 NODE ", IdOf(2), " slotsrange 5000 5000 node ",
                           IdOf(3))),
            "+OK\r\n");
  ASSERT_TRUE(world.RunUntil([&] { return Idle(); }));
  for (const slots::Slot slot : {0, 9, 20, 29}) EXPECT_TRUE(world.node(2).state.IsMine(slot));
  EXPECT_TRUE(world.node(1).state.IsMine(10));
  EXPECT_TRUE(world.node(3).state.IsMine(5000));
}

TEST_F(MigrateSlots, RefusesWhatCannotBe) {
  const std::string to_second = StrCat(" NODE ", IdOf(2));
  EXPECT_EQ(Migrate(StrCat("SLOTSRANGE 5 16384", to_second)),
            "-ERR Invalid or out of range slot\r\n");
  EXPECT_EQ(Migrate(StrCat("SLOTSRANGE 9 5", to_second)),
            "-ERR Start slot number 9 is greater than end slot number 5.\r\n");
  EXPECT_EQ(Migrate(StrCat("SLOTSRANGE 1 5 5 6", to_second)),
            "-ERR Slot range 5-6 overlaps with a previous range.\r\n");
  EXPECT_EQ(Migrate(StrCat("SLOTSRANGE 1 5 6", to_second)),
            "-ERR Invalid or out of range slot\r\n");
  EXPECT_EQ(Migrate("SLOTSRANGE 1 5 6 7 8"), "-ERR No end slot for final slot range\r\n");
  EXPECT_EQ(Migrate(StrCat("SLOTSRANGE a b", to_second)), "-ERR No slot ranges specified\r\n");
  EXPECT_EQ(Migrate(StrCat("SLOTS 1 5", to_second)), "-ERR syntax error\r\n");
  EXPECT_EQ(Migrate("SLOTSRANGE 1 5 TO me"), "-ERR syntax error\r\n");
  EXPECT_EQ(Migrate("SLOTSRANGE 1 5 NODE short"), "-ERR Invalid node name: short\r\n");
  EXPECT_EQ(Migrate(StrCat("SLOTSRANGE 1 5 NODE ", std::string(40, 'f'))),
            StrCat("-ERR Unknown node name: ", std::string(40, 'f'), "\r\n"));
  EXPECT_EQ(Migrate(StrCat("SLOTSRANGE 1 5 NODE ", IdOf(1))),
            "-ERR Target node can not be this node.\r\n");
  EXPECT_EQ(Migrate(StrCat("SLOTSRANGE 1 5", to_second, " SLOTSRANGE 5 6 NODE ", IdOf(3))),
            "-ERR Slot ranges in migrations overlap\r\n");
  EXPECT_EQ(Run(StrCat("CLUSTER MIGRATESLOTS SLOTSRANGE 1 5 NODE ", IdOf(3)), 2),
            "-ERR Slots are not served by this node.\r\n");
  ASSERT_TRUE(world.control()
                  .Apply(ledger::SlotsUnassigned{
                      FakeControl::ShardIdOf(1),
                      world.control().state().view().FindShard(FakeControl::ShardIdOf(1))->epoch,
                      slots::SlotSet::Of(7, 7)})
                  .ok());
  world.Settle();
  EXPECT_EQ(Migrate(StrCat("SLOTSRANGE 5 8", to_second)), "-ERR Slot 7 has no node served.\r\n");
  EXPECT_TRUE(world.control().state().view().moves.empty());
  EXPECT_EQ(Run("CLUSTER GETSLOTMIGRATIONS"), "*0\r\n");
}

TEST_F(MigrateSlots, RefusesSlotsThatMoveAlready) {
  world.control().HoldProposals(true, false);
  world.Plan(slots::SlotSet::Of(1, 3), 1, 2);
  world.Settle();
  EXPECT_EQ(Migrate(StrCat("SLOTSRANGE 3 5 NODE ", IdOf(2))),
            "-ERR I am already migrating slot 3.\r\n");
}

// "valkey-cli --cluster reshard --cluster-use-atomic-slot-migration" sends it so.
TEST_F(MigrateSlots, TheWordOfRangesMayHaveItsTerminatingZero) {
  std::unique_ptr<MoveClient> client = world.node(1).Connect();
  const std::string word("SLOTSRANGE\0", 11);
  client->Run({"CLUSTER", "MIGRATESLOTS", word, "1", "5", "NODE", IdOf(2)});
  ASSERT_TRUE(world.RunUntil([&] { return !client->waits() && Idle(); }));
  EXPECT_EQ(client->TakeReply(), "+OK\r\n");
  EXPECT_TRUE(world.node(2).state.IsMine(5));
}

TEST_F(MigrateSlots, ATransactionWaitsForTheLedgerToo) {
  std::unique_ptr<MoveClient> client = world.node(1).Connect();
  client->Run("MULTI");
  client->Run(StrCat("CLUSTER MIGRATESLOTS SLOTSRANGE 1 5 NODE ", IdOf(2)));
  EXPECT_EQ(client->Run("EXEC"), "*1\r\n");
  ASSERT_TRUE(world.RunUntil([&] { return !client->waits(); }));
  EXPECT_EQ(client->TakeReply(), "+OK\r\n");
}

TEST_F(MigrateSlots, WaitsUntilARestartedPrimaryLeadsItsShardAgain) {
  constexpr slots::BootId kBefore = 9;
  for (const uint64_t restarted : {1, 2}) {
    Boot(restarted, kBefore);
    Lead(restarted);
    Boot(restarted, 1);
    std::unique_ptr<MoveClient> client = world.node(1).Connect();
    const int slot = static_cast<int>(restarted);
    EXPECT_EQ(
        client->Run(StrCat("CLUSTER MIGRATESLOTS SLOTSRANGE ", slot, " ", slot, " NODE ", IdOf(2))),
        "");
    world.Settle();
    EXPECT_TRUE(world.control().state().view().moves.empty());
    EXPECT_TRUE(client->waits());
    Lead(restarted);
    ASSERT_TRUE(world.RunUntil([&] { return !client->waits() && Idle(); }));
    EXPECT_EQ(client->TakeReply(), "+OK\r\n");
    EXPECT_TRUE(world.node(2).state.IsMine(static_cast<slots::Slot>(slot)));
  }
}

TEST_F(MigrateSlots, OneRefusedPlanTakesBackTheOthers) {
  std::unique_ptr<MoveClient> client = world.node(1).Connect();
  world.control().FreezePicture(FakeControl::NodeIdOf(1), true);
  // Behind this node's back the third restarts: a plan with its old process is refused.
  slots::NodeInfo info = *world.control().state().map()->FindNode(FakeControl::NodeIdOf(3));
  ASSERT_TRUE(world.control().Apply(ledger::MemberUpdated{info, 2, 1}).ok());
  EXPECT_EQ(client->Run(StrCat("CLUSTER MIGRATESLOTS SLOTSRANGE 1 5 NODE ", IdOf(2),
                               " SLOTSRANGE 6 7 NODE ", IdOf(3))),
            "");
  world.control().FreezePicture(FakeControl::NodeIdOf(1), false);
  ASSERT_TRUE(world.RunUntil([&] { return !client->waits() && Idle(); }));
  EXPECT_TRUE(client->TakeReply().starts_with("-ERR "));
  EXPECT_TRUE(world.control().state().view().moves.empty());
}

TEST_F(MigrateSlots, GetShowsBothSides) {
  Migrate(StrCat("SLOTSRANGE 0 9 20 20 NODE ", IdOf(2)));
  ASSERT_TRUE(world.RunUntil([&] { return Idle(); }));
  const std::string at_source = Run("CLUSTER GETSLOTMIGRATIONS");
  EXPECT_TRUE(at_source.starts_with("*1\r\n*24\r\n$4\r\nname\r\n$40\r\n")) << at_source;
  for (const std::string_view part :
       {"$6\r\nEXPORT\r\n", "$9\r\n0-9 20-20\r\n", "$5\r\nstate\r\n$7\r\nsuccess\r\n",
        "$7\r\nmessage\r\n$0\r\n\r\n", "$8\r\ncow_size\r\n:0\r\n",
        "$19\r\nremaining_repl_size\r\n:0\r\n", "$11\r\ncreate_time\r\n:17"}) {
    EXPECT_NE(at_source.find(part), std::string::npos) << part << "\n" << at_source;
  }
  EXPECT_NE(at_source.find(StrCat("$11\r\ntarget_node\r\n$40\r\n", IdOf(2))), std::string::npos);
  EXPECT_NE(at_source.find(StrCat("$11\r\nsource_node\r\n$40\r\n", IdOf(1))), std::string::npos);
  EXPECT_NE(Run("CLUSTER GETSLOTMIGRATIONS", 2).find("$6\r\nIMPORT\r\n"), std::string::npos);
  EXPECT_EQ(Run("CLUSTER GETSLOTMIGRATIONS", 3), "*0\r\n");
}

TEST_F(MigrateSlots, AHeldMoveTakesWritesAlongUntilItIsReleased) {
  const slots::Slot slot = slots::HashSlot("a");
  world.node(1).engine().holds_slot_moves = true;
  Migrate(StrCat("SLOTSRANGE ", slot, " ", slot, " NODE ", IdOf(2)));
  ASSERT_TRUE(world.RunUntil([&] {
    return Run("CLUSTER GETSLOTMIGRATIONS").find("waiting-to-pause") != std::string::npos;
  }));
  EXPECT_EQ(Run("SET {a} meanwhile"), "+OK\r\n");
  world.node(1).engine().holds_slot_moves = false;
  ASSERT_TRUE(world.RunUntil([&] { return Idle(); }));
  EXPECT_EQ(Run("GET {a}", 2), "$9\r\nmeanwhile\r\n");
}

TEST_F(MigrateSlots, TheTargetShowsItsProgress) {
  const slots::Slot slot = slots::HashSlot("a");
  const std::string count = StrCat("CLUSTER COUNTKEYSINSLOT ", slot);
  Run("MSET {a}1 v {a}2 v");
  world.node(1).engine().holds_slot_moves = true;
  Migrate(StrCat("SLOTSRANGE ", slot, " ", slot, " NODE ", IdOf(2)));
  ASSERT_TRUE(world.RunUntil([&] { return Run(count, 2) == ":2\r\n"; }));
  EXPECT_EQ(Run("DBSIZE", 2), ":0\r\n");
  EXPECT_EQ(Run("CLUSTER COUNTKEYSINSLOT 0", 2), ":0\r\n");

  world.Advance(absl::Seconds(2));
  Run("DEL {a}1");
  ASSERT_TRUE(world.RunUntil([&] { return Run(count, 2) == ":1\r\n"; }));
  world.Tick();
  const MigrationRecord& import = world.node(2).history.records().front();
  EXPECT_GE(import.last_ack_ms - import.created_ms, 2000);

  Run("CLUSTER CANCELSLOTMIGRATIONS");
  ASSERT_TRUE(world.RunUntil([&] { return Idle(); }));
  EXPECT_EQ(Run(count, 2), ":0\r\n");
}

TEST_F(MigrateSlots, CancelStopsExportsOnly) {
  EXPECT_EQ(Run("CLUSTER CANCELSLOTMIGRATIONS"), "-ERR No migrations ongoing\r\n");
  std::unique_ptr<MoveClient> writer = world.node(1).Connect();
  for (int i = 0; i < 500; ++i) writer->Run({"SET", StrCat("{a}", i), "v"});
  const slots::Slot slot = slots::HashSlot("a");
  EXPECT_EQ(Migrate(StrCat("SLOTSRANGE ", slot, " ", slot, " NODE ", IdOf(2))), "+OK\r\n");
  EXPECT_EQ(Run("CLUSTER CANCELSLOTMIGRATIONS", 2), "-ERR No migrations ongoing\r\n");
  EXPECT_EQ(Run("CLUSTER CANCELSLOTMIGRATIONS"), "+OK\r\n");
  ASSERT_TRUE(world.RunUntil([&] { return Idle(); }));
  EXPECT_TRUE(world.node(1).state.IsMine(slot));
  EXPECT_EQ(world.node(1).keyspace().size(), 500);
  EXPECT_EQ(world.node(2).keyspace().size(), 0);
  EXPECT_NE(Run("CLUSTER GETSLOTMIGRATIONS").find("$9\r\ncancelled\r\n"), std::string::npos);
  EXPECT_NE(Run("CLUSTER GETSLOTMIGRATIONS", 2).find("$6\r\nfailed\r\n"), std::string::npos);
  EXPECT_EQ(world.node(1).history.totals().exports_failed, 1);
}

// CLUSTER MIGRATION, as Redis has it: the node that gets the slots is asked.
TEST_F(MigrateSlots, ImportGivesAnIdThatStatusKnows) {
  const std::string reply = Run("CLUSTER MIGRATION IMPORT 20 20 0 9", 2);
  ASSERT_EQ(reply.size(), 47u) << reply;
  const std::string id = reply.substr(5, 40);
  EXPECT_NE(Run("CLUSTER MIGRATION STATUS ALL", 2).find(id), std::string::npos);
  ASSERT_TRUE(world.RunUntil([&] { return Idle(); }));
  EXPECT_TRUE(world.node(2).state.IsMine(20));
  const std::string status = Run(StrCat("CLUSTER MIGRATION STATUS ID ", id), 2);
  EXPECT_TRUE(status.starts_with(StrCat("*1\r\n*24\r\n$2\r\nid\r\n$40\r\n", id))) << status;
  for (const std::string_view part :
       {"$9\r\n0-9 20-20\r\n", "$6\r\nimport\r\n", "$9\r\ncompleted\r\n", "$7\r\nretries\r\n:0"}) {
    EXPECT_NE(status.find(part), std::string::npos) << part << "\n" << status;
  }
  EXPECT_NE(Run("CLUSTER MIGRATION STATUS ALL").find("$7\r\nmigrate\r\n"), std::string::npos);
  EXPECT_EQ(Run("CLUSTER MIGRATION STATUS ID unknown"), "*0\r\n");
}

TEST_F(MigrateSlots, ImportRefusesWhatCannotBe) {
  const auto import = [&](std::string_view ranges, uint64_t node = 2) {
    return Run(StrCat("CLUSTER MIGRATION IMPORT ", ranges), node);
  };
  EXPECT_EQ(import("0 9", 1), "-ERR this node is already the owner of the slot range\r\n");
  ASSERT_EQ(Migrate(StrCat("SLOTSRANGE 20 20 NODE ", IdOf(3))), "+OK\r\n");
  ASSERT_TRUE(world.RunUntil([&] { return Idle(); }));
  EXPECT_EQ(import("19 20"), "-ERR slots belong to different source nodes\r\n");
  EXPECT_EQ(import("9 0"), "-ERR start slot number 9 is greater than end slot number 0\r\n");
  EXPECT_EQ(import("0 1 2"), "-ERR wrong number of arguments for 'cluster|migration' command\r\n");
  EXPECT_EQ(Run("CLUSTER MIGRATION STOP ALL"), "-ERR unknown argument\r\n");
  EXPECT_EQ(Run("CLUSTER MIGRATION CANCEL SOME"), "-ERR unknown argument\r\n");
  world.control().HoldProposals(true, false);
  world.Plan(slots::SlotSet::Of(1, 3), 1, 2);
  world.Settle();
  EXPECT_EQ(import("2 9"), "-ERR overlapping import exists for slot range: 2-3\r\n");
}

TEST_F(MigrateSlots, CancelCountsTheMovesOfEitherSide) {
  EXPECT_EQ(Run("CLUSTER MIGRATION CANCEL ALL"), ":0\r\n");
  std::unique_ptr<MoveClient> writer = world.node(1).Connect();
  for (int i = 0; i < 500; ++i) writer->Run({"SET", StrCat("{a}", i), "v"});
  const slots::Slot slot = slots::HashSlot("a");
  const std::string id = Run(StrCat("CLUSTER MIGRATION IMPORT ", slot, " ", slot), 2).substr(5, 40);
  constexpr std::string_view kActive = "cluster_slot_migration_active_tasks:";
  EXPECT_THAT(Run("CLUSTER INFO", 2), HasSubstr(StrCat(kActive, "1\r\n")));
  EXPECT_EQ(Run(StrCat("CLUSTER MIGRATION CANCEL ID ", std::string(40, '0')), 2), ":0\r\n");
  EXPECT_EQ(Run(StrCat("CLUSTER MIGRATION CANCEL ID ", id), 2), ":1\r\n");
  ASSERT_TRUE(world.RunUntil([&] { return Idle(); }));
  EXPECT_TRUE(world.node(1).state.IsMine(slot));
  for (const uint64_t node : {1, 2}) {
    const std::string status = Run("CLUSTER MIGRATION STATUS ALL", node);
    EXPECT_THAT(status, HasSubstr("$8\r\ncanceled\r\n"));
    EXPECT_THAT(status, HasSubstr("\r\nCancelled due to user request\r\n"));
    EXPECT_THAT(Run("CLUSTER INFO", node), HasSubstr(StrCat(kActive, "0\r\n")));
  }
}

// Redis tries a "failed" import again: programs wait until it is "completed" or "canceled".
TEST_F(MigrateSlots, AnImportThatWasAbortedIsCanceled) {
  std::unique_ptr<MoveClient> writer = world.node(1).Connect();
  for (int i = 0; i < 500; ++i) writer->Run({"SET", StrCat("{a}", i), "v"});
  const slots::Slot slot = slots::HashSlot("a");
  Run(StrCat("CLUSTER MIGRATION IMPORT ", slot, " ", slot), 2);
  EXPECT_EQ(Run("FLUSHALL"), "+OK\r\n");
  ASSERT_TRUE(world.RunUntil([&] { return Idle(); }));
  EXPECT_TRUE(world.node(1).state.IsMine(slot));
  EXPECT_THAT(Run("CLUSTER MIGRATION STATUS ALL"), HasSubstr("$6\r\nfailed\r\n"));
  EXPECT_THAT(Run("CLUSTER MIGRATION STATUS ALL", 2), HasSubstr("$8\r\ncanceled\r\n"));
}

TEST_F(MigrateSlots, TrimSlotsRemovesOnlyWhatIsServedElsewhere) {
  const slots::Slot slot = slots::HashSlot("a");
  const std::string trim = StrCat("TRIMSLOTS RANGES 1 ", slot, " ", slot);
  ASSERT_EQ(world.node(1).Connect()->Run("SET a v"), "+OK\r\n");
  EXPECT_EQ(Run(trim), StrCat("-ERR the slot ", slot, " is served by this node\r\n"));
  const auto epoch = [&](uint64_t shard) {
    return world.control().state().view().FindShard(FakeControl::ShardIdOf(shard))->epoch;
  };
  const slots::SlotSet slots = slots::SlotSet::Of(slot, slot);
  const ledger::SlotsUnassigned taken{FakeControl::ShardIdOf(1), epoch(1), slots};
  ASSERT_TRUE(world.control().Apply(taken).ok());
  const ledger::SlotsAssigned given{FakeControl::ShardIdOf(2), epoch(2), slots};
  ASSERT_TRUE(world.control().Apply(given).ok());
  world.Settle();
  EXPECT_EQ(world.node(1).keyspace().size(), 1);
  EXPECT_EQ(Run("TRIMSLOTS RANGES 2 1 2"), "-ERR invalid number of ranges\r\n");
  EXPECT_EQ(Run(trim), "+OK\r\n");
  EXPECT_EQ(world.node(1).keyspace().size(), 0);
}

TEST_F(MigrateSlots, SflushRemovesTheKeysOfOwnSlots) {
  const slots::Slot slot = slots::HashSlot("a");
  ASSERT_EQ(Run("SET a v"), "+OK\r\n");
  size_t keys = 0;
  for (uint64_t node = 1; node <= 3; ++node) {
    const std::string reply = Run(StrCat("SFLUSH ", slot, " ", slot, " SYNC"), node);
    const bool mine = world.node(node).state.IsMine(slot);
    EXPECT_EQ(reply, mine ? StrCat("*1\r\n*2\r\n:", slot, "\r\n:", slot, "\r\n") : "*0\r\n");
    keys += world.node(node).keyspace().size();
  }
  EXPECT_EQ(keys, 0);
}

TEST(MigrationHistory, KeepsTheLastEndedOnesAndAllThatRun) {
  MigrationHistory history;
  std::mt19937_64 random(1);
  std::vector<slots::PlanId> plans;
  for (size_t i = 0; i < kMigrationsKeptMax + 20; ++i) {
    plans.push_back(slots::PlanId::Random(random));
    history.Begin({.plan = plans.back(), .exporting = true});
    history.Update(plans.back(), {.stage = MoveStage::kCopying, .keys = 2, .bytes = 10}, 1);
    history.Update(plans.back(), {.stage = MoveStage::kCopying, .keys = 5, .bytes = 30}, 2);
    if (i >= 10) history.End(plans.back(), MoveStage::kSuccess, "", 3);
  }
  EXPECT_EQ(history.running(), 10);
  EXPECT_EQ(history.records().size(), kMigrationsKeptMax + 10);
  EXPECT_NE(history.Find(plans[0]), nullptr);
  EXPECT_EQ(history.Find(plans[10]), nullptr);
  EXPECT_EQ(history.Find(plans[19]), nullptr);
  EXPECT_NE(history.Find(plans[20]), nullptr);
  EXPECT_EQ(history.records().front().plan, plans.back());
  EXPECT_EQ(history.totals().keys_sent, 5 * plans.size());
  EXPECT_EQ(history.totals().bytes_sent, 30 * plans.size());
  EXPECT_EQ(history.totals().exports_succeeded, plans.size() - 10);
}

}  // namespace
}  // namespace slotmesh::node

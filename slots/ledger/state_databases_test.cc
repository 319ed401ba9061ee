// Whole databases in the ledger's state: their names, their slots, and the reuse of slots.
#include <string>
#include <utility>
#include <vector>

#include "gtest/gtest.h"
#include "slots/ledger/testing/state_fixture.h"

namespace slotmesh::ledger::testing {
namespace {

using slots::DatabaseName;
using slots::Slot;
using slots::SlotSet;

constexpr Slot kFirst = slots::kSlotCount;

class DatabasesTest : public StateTest {
 protected:
  DatabasesTest() { Form(); }

  static DatabaseCreated Created(uint32_t number, uint64_t shard = 1, Slot slot = 0) {
    return {.name = {"", number}, .shard = Shard(shard), .slot = slot};
  }
  // Returns the slot of the new database.
  Slot Create(uint32_t number, uint64_t shard = 1) {
    Must(Created(number, shard));
    const slots::WholeDatabase* database = view().FindDatabase(DatabaseName{"", number});
    return database == nullptr ? 0 : database->slot;
  }
  // Returns the confirmation that the last owner would propose.
  DatabaseDropped Delete(Slot slot) {
    Must(DatabaseDeleted{slot, view().FindDatabase(slot)->name});
    return {slot, view().map.version.sequence};
  }
  void UseAllSlots() {
    for (uint32_t number = 0; number < slots::kWholeSlotCount; ++number) Create(number);
  }
  // Leaves shard 2 without hash slots.
  void EmptyShard2() { Must(SlotsUnassigned{Shard(2), 2, SlotSet::Of(100, 199)}); }
  const View& view() const { return state_.view(); }
};

TEST_F(DatabasesTest, ADatabaseGetsTheLowestUnusedSlotAndIsNoHashSlot) {
  const slots::WholeDatabase expected{kFirst, {"celery", 5}, {1 << 20, "noeviction"}};
  Must(DatabaseCreated{expected.name, expected.limit, Shard(2)});
  EXPECT_EQ(view().databases, std::vector{expected});
  EXPECT_EQ(state_.map()->PrimaryOf(kFirst)->id, Node(3));
  EXPECT_EQ(state_.map()->assigned_slots(), 200);
  EXPECT_EQ(ShardOf(2).epoch, 2U);
  EXPECT_EQ(Create(5), kFirst + 1) << "another user has the same number";
  EXPECT_EQ(view().FindDatabase(expected.name), view().FindDatabase(kFirst));
  EXPECT_EQ(view().FindDatabase(DatabaseName{"celery", 6}), nullptr);
  EXPECT_EQ(view().FindDatabase(Slot{kFirst + 2}), nullptr);
}

TEST_F(DatabasesTest, NamespacesAreSortedReplacedRemovedAndBounded) {
  const slots::UserNamespace isolated{"b", true, {}};
  Must(NamespaceChanged{{"b"}});
  Must(NamespaceChanged{{"a"}});
  Must(NamespaceChanged{isolated});
  EXPECT_EQ(view().namespaces, (std::vector<slots::UserNamespace>{{"a"}, isolated}));
  Must(NamespaceChanged{{"a"}, /*removed=*/true});
  EXPECT_EQ(view().FindNamespace("a"), nullptr);
  EXPECT_EQ(*view().FindNamespace("b"), isolated);
  Refused(NamespaceChanged{{""}}, Refusal::kInvalid);
  for (size_t i = 1; i < kNamespacesMax; ++i) Must(NamespaceChanged{{std::to_string(i)}});
  Refused(NamespaceChanged{{"d"}}, Refusal::kTooMany);
  Must(NamespaceChanged{{"b"}});
}

TEST_F(DatabasesTest, Safety31TheSecondOfTwoCreationsOfANameIsRefused) {
  Create(5, /*shard=*/1);
  EXPECT_EQ(Refused(Created(5, /*shard=*/2), Refusal::kDatabaseExists),
            "database 5 exists already");
}

TEST_F(DatabasesTest, MalformedCreationsAreRefused) {
  Refused(Created(0, /*shard=*/9), Refusal::kUnknownShard);
  for (const int slot : {1, kFirst - 1, slots::kAllSlotCount, 65535}) {
    Refused(Created(0, 1, static_cast<Slot>(slot)), Refusal::kInvalid);
  }
  const std::string longest(kDatabaseTextBytesMax, 'x');
  Refused(DatabaseCreated{{longest + "x", 0}, {}, Shard(1)}, Refusal::kInvalid);
  Refused(DatabaseCreated{{}, {0, longest + "x"}, Shard(1)}, Refusal::kInvalid);
  Must(DatabaseCreated{{longest, 0}, {0, longest}, Shard(1)});
}

TEST_F(DatabasesTest, Safety33ARestorationTakesOnlyASlotThatWasNeverUsed) {
  Must(Created(0, 1, kFirst + 1));
  EXPECT_EQ(Create(1), kFirst);
  EXPECT_EQ(Create(2), kFirst + 2);
  Refused(Created(3, 1, kFirst), Refusal::kSlotBusy);
  Must(Delete(kFirst));
  Refused(Created(3, 1, kFirst), Refusal::kSlotBusy);
}

TEST_F(DatabasesTest, ALimitChangesOnlyTheDatabaseThatHasSlotAndName) {
  const Slot slot = Create(5);
  const DatabaseLimited limited{slot, {"", 5}, {100, "allkeys-lru"}};
  EXPECT_TRUE(Do(limited).changed);
  EXPECT_EQ(view().FindDatabase(slot)->limit, limited.limit);
  EXPECT_FALSE(Do(limited).changed);
  EXPECT_EQ(Refused(DatabaseLimited{slot, {"rq", 5}, {}}, Refusal::kUnknownDatabase),
            "there is no database 5 of user 'rq'");
  Refused(DatabaseLimited{slot, {"", 5}, {0, std::string(kDatabaseTextBytesMax + 1, 'x')}},
          Refusal::kInvalid);
}

TEST_F(DatabasesTest, ADelayedDeletionSparesTheNextDatabaseOfThatName) {
  const DatabaseDeleted delayed{Create(5), {"", 5}};
  Must(delayed);
  EXPECT_EQ(state_.map()->Owner(delayed.slot), nullptr);
  EXPECT_TRUE(view().IsRetired(delayed.slot));
  EXPECT_EQ(Create(5), delayed.slot + 1);
  Refused(delayed, Refusal::kUnknownDatabase);
  Refused(DatabaseDeleted{0, {"", 5}}, Refusal::kUnknownDatabase);
}

TEST_F(DatabasesTest, Safety31OnlyCreationAndDeletionGiveOrTakeAWholeSlot) {
  const Slot slot = Create(5);
  Refused(SlotsUnassigned{Shard(1), 1, ShardOf(1).slots}, Refusal::kInvalid);
  Refused(SlotsAssigned{Shard(1), 1, SlotSet::Of(slot + 1, slot + 1)}, Refusal::kInvalid);
  Refused(SlotOpened{slot, Shard(1), 1, Node(3), {}}, Refusal::kInvalid);
}

TEST_F(DatabasesTest, ADatabaseMovesAsASlotDoes) {
  const Slot slot = Create(5);
  const MovePlanned move{Plan(1), SlotSet::Of(slot, slot), Side(1), Side(2)};
  Must(move);
  Must(CommitOf(move));
  EXPECT_EQ(state_.map()->Owner(slot)->id, Shard(2));
  Delete(slot);
  EXPECT_EQ(view().leftovers.at(0).shard, Shard(2));
}

TEST_F(DatabasesTest, ADeletionAbortsTheMoveOfThatDatabaseAndNoOther) {
  const Slot slot = Create(5);
  const MovePlanned move{Plan(2), SlotSet::Of(slot, slot), Side(1), Side(2)};
  Must(MoveOf10To19());
  Must(move);
  Delete(slot);
  EXPECT_EQ(view().FindFinished(move.plan)->reason, "database 5 was deleted");
  Refused(CommitOf(move), Refusal::kUnknownPlan);
  Must(CommitOf(MoveOf10To19()));
}

TEST_F(DatabasesTest, APrimaryWithOnlyADatabaseCannotLeaveItsShard) {
  const Slot slot = Create(5, /*shard=*/2);
  const MemberLeft left{{Node(3), kBoot}};
  const std::string owns = "node " + Node(3).ToHex() + " still owns ";
  EXPECT_EQ(Refused(left, Refusal::kNotEmpty), owns + "100 slots and 1 whole database");
  EmptyShard2();
  EXPECT_EQ(Refused(left, Refusal::kNotEmpty), owns + "1 whole database");
  Refused(ReplicaAssigned{{Node(3), kBoot}, Shard(1), 1}, Refusal::kNotEmpty);
  Delete(slot);
  Must(left);
  EXPECT_TRUE(view().leftovers.empty()) << "no primary is left to confirm the drop";
}

TEST_F(DatabasesTest, Safety32ASlotIsReusedOnlyAfterItsKeysWereDropped) {
  UseAllSlots();
  Refused(Created(2000), Refusal::kTooMany);
  const DatabaseDropped oldest = Delete(kFirst + 9);
  const DatabaseDropped older = Delete(kFirst + 7);
  const DatabaseDropped newest = Delete(kFirst + 3);
  Refused(Created(2000), Refusal::kTooMany);
  Must(newest);
  Must(older);
  EXPECT_EQ(Create(2000), older.slot);
  Must(oldest);
  EXPECT_EQ(Create(2001), oldest.slot);
  EXPECT_EQ(Create(2002), newest.slot);

  Delete(oldest.slot);
  EXPECT_FALSE(Do(oldest).changed) << "it confirms the earlier deletion in that slot";
  Refused(Created(2003), Refusal::kTooMany);
}

TEST_F(DatabasesTest, ALogJoinsAnotherOnlyAfterItsDatabasesAreGone) {
  const LogSealed seal{Log(2), absl::FromUnixSeconds(50)};
  const Slot slot = Create(5);
  Refused(seal, Refusal::kConflict);
  const DatabaseDropped dropped = Delete(slot);
  Refused(seal, Refusal::kConflict);
  Must(dropped);
  Must(seal);
  Refused(Created(6), Refusal::kSealed);
}

TEST_F(DatabasesTest, AJoiningShardCannotBringAWholeSlot) {
  const NodeBoot primary{Node(7), kBoot};
  JoiningMember member{Info(7), kBoot};
  member.info.shard = Shard(7);
  LogJoined join{.log = Log(2), .created = absl::FromUnixSeconds(200), .members = {member}};
  join.shards = {{Shard(7), 0, primary, {}, {primary}, 1, SlotSet::Of(kFirst - 1, kFirst)}};
  Refused(join, Refusal::kInvalid);
  join.shards[0].slots.Remove(kFirst);
  Must(join);
}

TEST_F(DatabasesTest, CheckViewFindsEachContradiction) {
  Create(0);
  Create(1);
  Delete(Create(2));
  ASSERT_TRUE(CheckView(view()).ok());
  const std::pair<std::string, void (*)(View&)> damages[] = {
      {"out of order", [](View& v) { std::swap(v.databases[0], v.databases[1]); }},
      {"has slot 65535", [](View& v) { v.databases[1].slot = 65535; }},
      {"one name", [](View& v) { v.databases[1].name = v.databases[0].name; }},
      {"differ", [](View& v) { v.databases.pop_back(); }},
      {"differ", [](View& v) { v.map.shards[0].slots.Remove(kFirst); }},
      {"cannot be retired", [](View& v) { v.retired.push_back(kFirst); }},
      {"cannot be retired", [](View& v) { v.retired.push_back(kFirst + 2); }},
      {"cannot be retired", [](View& v) { v.retired.push_back(65535); }},
      {"is not retired", [](View& v) { v.retired.clear(); }},
      {"is not retired", [](View& v) { v.leftovers[0].slot = 65535; }},
      {"outlived", [](View& v) { v.leftovers[0].shard = Shard(9); }},
  };
  for (const auto& [part, damage] : damages) {
    View damaged = view();
    damage(damaged);
    const std::string message(CheckView(damaged).message());
    EXPECT_NE(message.find(part), std::string::npos) << part << ": " << message;
  }
}

}  // namespace
}  // namespace slotmesh::ledger::testing

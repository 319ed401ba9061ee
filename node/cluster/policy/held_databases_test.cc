// HeldDatabases against the ledger's real state.
#include "node/cluster/policy/held_databases.h"

#include <map>
#include <string>
#include <variant>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/cluster/control/testing/machine_sim.h"

namespace slotmesh::node {
namespace {

using machine_sim::NodeOf;
using machine_sim::ShardOf;
using slots::DatabaseName;
using slots::Slot;
using slots::SlotSet;
using testing::ElementsAre;
using testing::HasSubstr;

constexpr Slot kFirst = slots::kSlotCount;

// The machine runs on node 0, which is alone at first and owns the slots 0 to 99.
class HeldDatabasesTest : public testing::Test {
 protected:
  HeldDatabasesTest() { log_.AddPrimary(0, 0, SlotSet::Of(0, 99)); }

  HeldDatabases::Output Step() {
    const auto record_of = [this](Slot slot) {
      return records_.contains(slot) ? &records_.at(slot) : nullptr;
    };
    const auto drops_are_durable = [this] { return kept_; };
    HeldDatabases::Output out = machine_.Step(
        {*log_.state().map(), log_.view(), self_, held_, record_of, drops_are_durable, now_ms_});
    held_ -= out.drop;
    return out;
  }
  // Steps until the machine proposes nothing, and commits each proposal.
  void Settle() {
    for (auto out = Step(); out.proposal.has_value(); out = Step()) log_.MustApply(*out.proposal);
  }
  void AddOtherShard() { log_.AddPrimary(1, 1, SlotSet::Of(100, 199)); }
  void Create(const DatabaseName& name, int shard) {
    log_.MustApply(ledger::DatabaseCreated{name, {}, ShardOf(shard)});
  }
  void CreateAndDelete(int shard) {
    Create({}, shard);
    log_.MustApply(ledger::DatabaseDeleted{kFirst, {}});
  }

  machine_sim::Log log_;
  HeldDatabases machine_;
  ledger::NodeBoot self_{NodeOf(0), 1};
  SlotSet held_ = SlotSet::Of(kFirst, kFirst);
  std::map<Slot, slots::WholeDatabase> records_;
  bool kept_ = true;
  int64_t now_ms_ = 0;
};

TEST_F(HeldDatabasesTest, TheKeysOfAnOwnDatabaseAreLeftAlone) {
  AddOtherShard();
  Create({}, 0);
  Step();
  now_ms_ += HeldDatabases::kNoteAfterMillis;
  const HeldDatabases::Output out = Step();
  EXPECT_TRUE(out.drop.empty());
  EXPECT_FALSE(out.proposal.has_value());
  EXPECT_TRUE(out.warnings.empty());
}

TEST_F(HeldDatabasesTest, Safety32ThePrimaryConfirmsADropOnlyOnceItsCopiesHaveIt) {
  CreateAndDelete(0);
  const HeldDatabases::Output first = Step();
  EXPECT_EQ(first.drop.ToString(), "16384");
  EXPECT_FALSE(first.proposal.has_value());
  kept_ = false;
  Settle();
  EXPECT_EQ(log_.view().leftovers.size(), 1U);
  kept_ = true;
  Settle();
  EXPECT_TRUE(log_.view().leftovers.empty());
}

TEST_F(HeldDatabasesTest, AnotherShardDropsStaleKeysButConfirmsNothing) {
  AddOtherShard();
  CreateAndDelete(1);
  EXPECT_EQ(Step().drop.ToString(), "16384");
  EXPECT_FALSE(Step().proposal.has_value());
}

TEST_F(HeldDatabasesTest, OnlyTheProcessThatLeadsTheShardActs) {
  log_.AddReplica(2, 0);
  CreateAndDelete(0);
  held_.Add(kFirst + 1);
  for (const ledger::NodeBoot& other : {ledger::NodeBoot{NodeOf(2), 1}, {NodeOf(0), 2}}) {
    self_ = other;
    const HeldDatabases::Output out = Step();
    EXPECT_TRUE(out.drop.empty());
    EXPECT_FALSE(out.proposal.has_value());
  }
}

TEST_F(HeldDatabasesTest, Safety33RestoredKeysStayAndGetTheirNameAndLimitBack) {
  records_[kFirst] = {kFirst, {"celery", 3}, {1000, "noeviction"}};
  Settle();
  EXPECT_TRUE(log_.view().databases.empty()) << "a lone node must stay able to join a cluster";
  AddOtherShard();
  Settle();
  EXPECT_THAT(log_.view().databases, ElementsAre(records_[kFirst]));
  EXPECT_TRUE(log_.shard(0).slots.Contains(kFirst));
  EXPECT_TRUE(held_.Contains(kFirst));
}

TEST_F(HeldDatabasesTest, ALoneNodeRestoresOnceItOwnsAllHashSlots) {
  log_.MustApply(ledger::SlotsAssigned{ShardOf(0), 0, SlotSet::Of(100, kFirst - 1)});
  EXPECT_THAT(Step().warnings, ElementsAre(HasSubstr("as database 0 of user 'recovered'")));
}

TEST_F(HeldDatabasesTest, ADatabaseWithoutAUsableNameGoesToTheRecoveredUser) {
  AddOtherShard();
  Create({"", 0}, 1);
  Create({"recovered", 5}, 1);
  held_ = SlotSet::Of(kFirst + 5, kFirst + 7);
  records_[kFirst + 6] = {kFirst + 6, {"", 0}, {1000, ""}};
  const std::string too_long(ledger::kDatabaseTextBytesMax + 1, 'x');
  records_[kFirst + 7] = {kFirst + 7, {too_long, 0}, {1000, too_long}};
  Settle();
  for (uint32_t i = 5; i <= 7; ++i) {
    const slots::WholeDatabase* database = log_.view().FindDatabase(static_cast<Slot>(kFirst + i));
    ASSERT_NE(database, nullptr) << i;
    EXPECT_EQ(database->name, (DatabaseName{"recovered", i + 1}));
    EXPECT_EQ(database->limit.maxmemory, i == 6 ? 1000U : 0U);
  }
}

TEST_F(HeldDatabasesTest, ALostProposalIsRepeatedAfterAWhileWithoutAnotherWarning) {
  AddOtherShard();
  const HeldDatabases::Output first = Step();
  now_ms_ += HeldDatabases::kRetryMillis - 1;
  EXPECT_FALSE(Step().proposal.has_value());
  ++now_ms_;
  const HeldDatabases::Output second = Step();
  EXPECT_TRUE(second.proposal.has_value() && second.proposal == first.proposal);
  EXPECT_TRUE(second.warnings.empty());
}

TEST_F(HeldDatabasesTest, Safety33KeysInAnotherShardsSlotStayAndAreReportedOnce) {
  AddOtherShard();
  Create({}, 1);
  EXPECT_TRUE(Step().warnings.empty()) << "the database may just have moved away";
  now_ms_ += HeldDatabases::kNoteAfterMillis;
  const HeldDatabases::Output out = Step();
  EXPECT_THAT(out.warnings, ElementsAre(HasSubstr("(slots 16384)")));
  EXPECT_FALSE(out.proposal.has_value());
  now_ms_ += HeldDatabases::kNoteAfterMillis;
  EXPECT_TRUE(Step().warnings.empty());
  EXPECT_TRUE(held_.Contains(kFirst));
}

}  // namespace
}  // namespace slotmesh::node

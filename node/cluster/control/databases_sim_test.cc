// Whole databases among simulated control nodes. After every event, ControlSim checks that at most
// one node admits writes for a slot.
#include <optional>
#include <string>

#include "gtest/gtest.h"
#include "node/cluster/control/testing/control_safety_fixture.h"

namespace slotmesh::node {
namespace {

constexpr slots::Slot kSlot = slots::kSlotCount;  // The first database gets this slot.

class DatabasesSim : public ControlSafety {
 protected:
  absl::Status Decide(int host, const ledger::Change& change) {
    outcome_.reset();
    sim_->Propose(host, change, [this](const absl::Status& status) { outcome_ = status; });
    EXPECT_TRUE(Until([this] { return outcome_.has_value(); }));
    return outcome_.value_or(absl::UnknownError("no outcome"));
  }
  absl::Status CreateOn(int host) {
    return Decide(0, ledger::DatabaseCreated{.shard = ShardOf(host).id});
  }
  bool Serves(int host) { return sim_->Admitted(host).Contains(kSlot); }

  std::optional<absl::Status> outcome_;
};

TEST_F(DatabasesSim, RefusalsHaveTheirOwnStatusCodes) {
  Form(3);
  EXPECT_TRUE(absl::IsNotFound(Decide(1, ledger::DatabaseDeleted{kSlot, {}})));
  EXPECT_TRUE(CreateOn(1).ok());
  EXPECT_TRUE(absl::IsAlreadyExists(CreateOn(2)));
}

TEST_F(DatabasesSim, CreationIsRefusedWhileAMemberIsOlder) {
  options_.old_hosts = 1;
  options_.old_protocol = ledger::kDatabasesSince - 1;
  Form(3);
  const std::string message(CreateOn(0).message());
  EXPECT_TRUE(message.ends_with("not support this change: start and upgrade all members first"))
      << message;
  EXPECT_TRUE(ViewOf(0).databases.empty());
}

TEST_F(DatabasesSim, AnOlderNodeCannotJoinEvenAfterTheLastDeletion) {
  options_.old_hosts = 1;
  options_.old_protocol = ledger::kDatabasesSince - 1;
  Begin(3);
  Claim(0, 0);
  ASSERT_TRUE(CreateOn(0).ok());
  ASSERT_TRUE(Decide(0, ledger::DatabaseDeleted{kSlot, {}}).ok());
  for (const int host : {1, 2}) sim_->Meet(0, host);
  EXPECT_TRUE(Until([this] { return sim_->WasNoted("Upgrade the joining node first"); }));
  Run(absl::Seconds(30));
  EXPECT_EQ(LogOf(1), LogOf(0));
  EXPECT_EQ(ViewOf(0).members.size(), 2U);
  EXPECT_FALSE(ViewOf(2).seal.has_value());
}

TEST_F(DatabasesSim, CreationRightAfterAJoinWaitsUntilTheNewMembersAreHeard) {
  Begin(5);
  for (int host = 1; host < 5; ++host) sim_->Meet(host, 0);
  ASSERT_TRUE(Until([this] { return sim_->AllAgree(); }));
  EXPECT_EQ(CreateOn(0), absl::OkStatus());
}

TEST_F(DatabasesSim, ALeaderThatNeverHeardADeadMemberStillChangesDatabases) {
  Form(3);
  ASSERT_TRUE(CreateOn(1).ok());
  sim_->CrashFor(2, absl::Hours(1));
  for (const int host : {0, 1}) sim_->CrashFor(host, absl::Seconds(1));
  Run(absl::Seconds(30));
  EXPECT_EQ(Decide(0, ledger::DatabaseDeleted{kSlot, {}}), absl::OkStatus());
  EXPECT_EQ(CreateOn(1), absl::OkStatus());
}

TEST_F(DatabasesSim, TheFirstCreationIsRefusedIfTheLeaderNeverHeardADeadMember) {
  Form(3);
  sim_->CrashFor(2, absl::Hours(1));
  for (const int host : {0, 1}) sim_->CrashFor(host, absl::Seconds(1));
  Run(absl::Seconds(30));
  const std::string message(CreateOn(1).message());
  EXPECT_NE(message.find("a member of the cluster is down"), std::string::npos) << message;
}

TEST_F(DatabasesSim, Safety31ADatabaseHasOneWriterWhileItsOwnerIsCutOff) {
  Form(3);
  ASSERT_TRUE(CreateOn(1).ok());
  ASSERT_TRUE(Until([this] { return Serves(1); }));
  const ledger::SlotsReassigned change{slots::SlotSet::Of(kSlot, kSlot), ShardOf(1).id,
                                       ShardOf(1).epoch, ShardOf(2).id, ShardOf(2).epoch};
  Cut(1);
  EXPECT_TRUE(Decide(2, change).ok());
  EXPECT_TRUE(Until([this] { return Serves(2); }));
  EXPECT_FALSE(Serves(1));
}

TEST_F(DatabasesSim, Safety32ADeletionLeavesTheLeaseOfTheOtherSlotsAlone) {
  Form(3);
  ASSERT_TRUE(CreateOn(1).ok());
  ASSERT_TRUE(Until([this] { return Serves(1); }));
  const uint64_t tenure = sim_->picture(1).lease_tenure;
  EXPECT_TRUE(Decide(2, ledger::DatabaseDeleted{kSlot, {}}).ok());
  EXPECT_FALSE(Until([this] { return !Admits(1, 1); }, 2 * options_.node_timeout));
  EXPECT_FALSE(Serves(1));
  EXPECT_EQ(sim_->picture(1).lease_tenure, tenure);
}

TEST_F(DatabasesSim, AMemberThatWasDownLearnsOfAllChanges) {
  Form(3);
  sim_->CrashFor(2, absl::Seconds(20));
  ASSERT_TRUE(CreateOn(1).ok());
  ASSERT_TRUE(Decide(0, ledger::DatabaseDeleted{kSlot, {}}).ok());
  ASSERT_TRUE(CreateOn(0).ok());
  ASSERT_TRUE(Until([this] { return sim_->AllAgree(); }));
  EXPECT_EQ(ViewOf(2), ViewOf(0));
  EXPECT_EQ(ViewOf(2).databases.at(0).slot, kSlot + 1);
}

TEST_F(DatabasesSim, AYoungerClusterWithADatabaseStaysApartAndSaysWhy) {
  Begin(2);
  Claim(0, 0);
  Claim(1, 1);
  const bool first_is_older =
      ledger::IsOlderLog(ViewOf(0).created, LogOf(0), ViewOf(1).created, LogOf(1));
  const int younger = first_is_older ? 1 : 0;
  ASSERT_TRUE(Decide(younger, ledger::DatabaseCreated{.shard = ShardOf(younger).id}).ok());
  sim_->Meet(0, 1);
  EXPECT_TRUE(Until([this] { return sim_->WasNoted("has whole databases cannot be joined"); }));
  EXPECT_EQ(sim_->Logs().size(), 2U);
  EXPECT_TRUE(Serves(younger));
}

}  // namespace
}  // namespace slotmesh::node

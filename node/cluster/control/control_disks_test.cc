// Whole control nodes on slow, hanging and full disks.
#include <gtest/gtest.h>

#include <optional>

#include "node/cluster/control/testing/control_safety_fixture.h"

namespace slotmesh::node {
namespace {

class ControlDisks : public ControlSafety {
 protected:
  void SlowAll(absl::Duration time) {
    for (int host = 0; host < sim_->size(); ++host) sim_->SlowDisk(host, time);
  }
  // True if each of the first `hosts` admits writes all the time.
  bool ServeFor(absl::Duration time, int hosts) {
    const auto one_stops = [&] {
      for (int host = 0; host < hosts; ++host) {
        if (!Admits(host, host) || !sim_->picture(host).has_majority) return true;
      }
      return false;
    };
    return !Until(one_stops, time);
  }
  int LeaderSeenBy(int host) {
    return sim_->HostOf(sim_->node(host)->ledger().leadership().leader);
  }
  ControlSim::Done NoteOutcome() {
    outcome_.reset();
    return [this](const absl::Status& status) { outcome_ = status; };
  }
  bool Succeeds() {
    return Until([this] { return outcome_.has_value(); }) && outcome_->ok();
  }
  void AddUser(int host) {
    const ConfigChange change{.written = {{{ConfigKind::kUser, "app"}, "on"}}};
    sim_->ChangeConfig(host, {.change = change}, NoteOutcome());
  }

  std::optional<absl::Status> outcome_;
};

TEST_F(ControlDisks, Safety44SlowDisksDelayChangesAndNoLease) {
  Form(5);
  const ledger::Leadership before = sim_->node(0)->ledger().leadership();
  SlowAll(absl::Seconds(2));
  for (int host = 0; host < 5; ++host) Claim(host, 5 + host);
  EXPECT_TRUE(ServeFor(absl::Seconds(1), 5));
  EXPECT_FALSE(Admits(0, 5));
  EXPECT_TRUE(ServeFor(absl::Seconds(3), 5));
  EXPECT_TRUE(Admits(4, 9)) << "the later entries share one sync";
  EXPECT_EQ(sim_->node(0)->ledger().leadership(), before);
}

TEST_F(ControlDisks, Safety45TheLeaderStaysWhileNobodyCanWrite) {
  Form(3);
  for (int host = 0; host < 3; ++host) sim_->FillDisk(host, true);
  Claim(0, 5);
  EXPECT_TRUE(ServeFor(absl::Seconds(60), 3));
  EXPECT_FALSE(Admits(0, 5));
  for (int host = 0; host < 3; ++host) sim_->FillDisk(host, false);
  EXPECT_TRUE(Until([this] { return Admits(0, 5); }));
}

TEST_F(ControlDisks, Safety45ALeaderWhoseDiskHangsGivesWayLosesItsVoteAndServes) {
  Form(6);
  const int voter = sim_->HostOf(ViewOf(0).voters.front());
  const int leader = LeaderSeenBy(voter);
  sim_->SlowDisk(leader, absl::InfiniteDuration());
  Claim(leader, 7);
  EXPECT_TRUE(ServeFor(absl::Seconds(20), 6));
  EXPECT_TRUE(Admits(leader, 7));
  EXPECT_FALSE(sim_->node(leader)->ledger().leadership().settled);
  EXPECT_FALSE(sim_->picture(leader).map->FindNode(sim_->IdOf(leader))->voter);
  EXPECT_TRUE(ServeFor(absl::Minutes(3), 6));
}

TEST_F(ControlDisks, AnElectionEndsOnDisksThatAreSlowerThanItsTimeout) {
  Form(5);
  const int leader = LeaderSeenBy(0);
  const int other = (leader + 1) % 5;
  for (int host = 0; host < 5; ++host) sim_->SlowDisk(host, absl::Seconds(1 + host / 2.0));
  sim_->hosts().Crash(leader);
  Run(absl::Seconds(12));
  EXPECT_TRUE(Admits(other, other));
}

TEST_F(ControlDisks, Safety46AChangeOfUsersIsProposedOnlyAfterAMajorityOfDisksHasIt) {
  Form(3);
  sim_->SlowDisk(0, absl::InfiniteDuration());
  sim_->SlowDisk(1, absl::InfiniteDuration());
  AddUser(0);
  Run(absl::Seconds(10));
  SlowAll(absl::ZeroDuration());
  EXPECT_FALSE(Succeeds());
  Run(absl::Seconds(5));
  EXPECT_TRUE(ViewOf(2).config.digest.is_zero());
}

TEST_F(ControlDisks, AMemberThatCannotWriteChangesAndAppliesUsersButDoesNotConfirmThem) {
  Form(3);
  SlowAll(absl::Seconds(1));
  sim_->FillDisk(1, true);
  AddUser(1);
  EXPECT_TRUE(Succeeds());
  EXPECT_FALSE(sim_->picture(1).config.stored->empty());
  EXPECT_FALSE(sim_->picture(1).config.durable);
  sim_->FillDisk(1, false);
  EXPECT_TRUE(Until([this] { return sim_->picture(1).config.durable; }));
}

TEST_F(ControlDisks, UsersChangeOnDisksThatNeedLongerThanTheOffersTimeout) {
  Form(3);
  SlowAll(absl::Seconds(2));
  AddUser(0);
  EXPECT_TRUE(Succeeds());
}

TEST_F(ControlDisks, Safety46ANewIdentityIsShownOnlyOnceItIsDurable) {
  Begin(1);
  const slots::NodeId former = sim_->IdOf(0);
  SlowAll(absl::InfiniteDuration());
  sim_->Reset(0, /*hard=*/true, NoteOutcome());
  for (size_t i = 0; i < 2 * DurabilityGate::kWaitingMax; ++i) sim_->SetHasKeys(0, false);
  sim_->Label(0, {.human_name = "waited"});
  Run(absl::Seconds(10));
  EXPECT_EQ(sim_->IdOf(0), former);
  EXPECT_FALSE(outcome_.has_value());
  SlowAll(absl::ZeroDuration());
  ASSERT_TRUE(Succeeds());
  const slots::NodeId next = sim_->IdOf(0);
  EXPECT_NE(next, former);
  ASSERT_NE(sim_->picture(0).map->ShardOf(next), nullptr);
  ASSERT_NE(sim_->node(0)->map().FindNode(next), nullptr);
  EXPECT_TRUE(
      Until([&] { return sim_->node(0)->map().FindNode(next)->labels.human_name == "waited"; }));
}

}  // namespace
}  // namespace slotmesh::node

// Whole control nodes that meet a broken link, a duplicate process or a recovered minority: what
// they do, and what their pictures say about it.
#include <optional>

#include "gtest/gtest.h"
#include "node/cluster/control/testing/control_safety_fixture.h"

namespace slotmesh::node {
namespace {

class ControlFaults : public ControlSafety {
 protected:
  using Kind = PeerFault::Kind;
  static constexpr absl::Duration kNodeTimeout = absl::Seconds(3);
  static constexpr int kMembers = 6;
  static constexpr int kSpare = kMembers;

  // Hosts 0, 2 and 4 are the primaries, and each next host is the replica.
  void SetUp() override {
    options_.shard_size = 2;
    options_.spare_hosts = 1;
    Begin(kMembers + 1, /*claims_conflict=*/true);
    for (int host = 0; host < kMembers; ++host) sim_->SetOffset(host, 1000);
    Run(2 * kNodeTimeout);
  }
  bool Serves(int host) { return sim_->ShardAdmitted(host) != nullptr; }
  int Leader() { return sim_->HostOf(sim_->picture(0).leader); }
  uint64_t GenerationOf(int host) { return ViewOf(host).map.version.generation; }

  // Replica 5 is cut off and recovers the quorum. The others keep serving.
  void RecoverMinority() {
    Cut(5);
    Run(2 * kNodeTimeout);
    std::optional<absl::Status> recovered;
    sim_->RecoverQuorum(5, [&](const absl::Status& status) { recovered = status; });
    ASSERT_TRUE(Until([&] { return recovered.has_value(); }));
    ASSERT_EQ(recovered, absl::OkStatus());
    Run(2 * kNodeTimeout);
  }
  void ExpectMajorityKeepsItsGeneration() {
    for (int host = 0; host < 5; ++host) {
      EXPECT_EQ(GenerationOf(host), 1u) << host;
      EXPECT_EQ(ViewOf(host).members.size(), static_cast<size_t>(kMembers)) << host;
    }
    EXPECT_TRUE(Serves(0) || Serves(1));
  }
};

TEST_F(ControlFaults, Safety38APrimaryThatIsCutFromTheLeaderKeepsItsLease) {
  const int leader = Leader();
  const int primary = leader == 0 ? 2 : 0;
  sim_->links().CutBoth(leader, primary);
  EXPECT_FALSE(Until([&] { return !Serves(primary); }, 10 * kNodeTimeout));
  EXPECT_EQ(Leader(), leader);
  EXPECT_TRUE(sim_->HasFault(leader, Kind::kLinkBroken, primary));
  EXPECT_TRUE(sim_->HasFault(primary, Kind::kLinkBroken, leader));
  sim_->links().HealAll();
  Run(2 * kNodeTimeout);
  for (int host = 0; host < kMembers; ++host) EXPECT_TRUE(sim_->picture(host).faults.empty());
}

TEST_F(ControlFaults, ADeathIsNoFaultOfALink) {
  sim_->hosts().Crash(2);
  Run(5 * kNodeTimeout);
  EXPECT_FALSE(sim_->WasNoted("is broken"));
}

TEST_F(ControlFaults, Safety40ADuplicateIsRefusedAndNamed) {
  const uint64_t sequence = ViewOf(0).map.version.sequence;
  sim_->PutFolder(kSpare, sim_->CopyFolder(2));
  sim_->hosts().Start(kSpare);
  EXPECT_FALSE(Until([&] { return !Serves(2); }, 10 * kNodeTimeout));
  EXPECT_EQ(ViewOf(0).map.version.sequence, sequence);
  EXPECT_EQ(sim_->picture(0).faults,
            (std::vector<PeerFault>{{sim_->IdOf(2), Kind::kDuplicate, sim_->AddressOf(kSpare)}}));
  EXPECT_TRUE(sim_->HasFault(kSpare, Kind::kRefusedAsDuplicate, 0));
}

TEST_F(ControlFaults, Safety40ARefusedDuplicateStaysOutWhenTheOriginalStops) {
  const int original = 2;
  sim_->PutFolder(kSpare, sim_->CopyFolder(original));
  sim_->hosts().Start(kSpare);
  sim_->AcceptEmpty(kSpare);
  Run(4 * kNodeTimeout);
  sim_->hosts().Crash(original);
  sim_->hosts().Crash(3);
  EXPECT_FALSE(Until([&] { return Serves(kSpare); }, 10 * kNodeTimeout));
  EXPECT_TRUE(sim_->HasFault(kSpare, Kind::kRefusedAsDuplicate, 0));
  sim_->hosts().Start(original);
  sim_->AcceptEmpty(original);
  EXPECT_TRUE(Until([&] { return Serves(original); }));
}

// The original is cut off and still holds its lease, so no member can refuse the copy.
TEST_F(ControlFaults, Safety40ACopyWaitsForTheLeaseOfAnUnheardOriginal) {
  sim_->hosts().Crash(3);
  Run(2 * kNodeTimeout);
  const int original = 2;
  sim_->PutFolder(kSpare, sim_->CopyFolder(original));
  Cut(original);
  sim_->hosts().Start(kSpare);
  sim_->AcceptEmpty(kSpare);
  EXPECT_TRUE(Until([&] { return Serves(kSpare); }));
  EXPECT_FALSE(Serves(original));
}

TEST_F(ControlFaults, APrimaryAtANewAddressGetsItsLeaseAsSoonAsItIsRegistered) {
  sim_->hosts().Crash(3);
  Run(2 * kNodeTimeout);
  const slots::NodeId id = sim_->IdOf(2);
  const slots::BootId former = ViewOf(0).BootOf(id);
  sim_->hosts().Crash(2);
  sim_->PutFolder(kSpare, sim_->CopyFolder(2));
  sim_->hosts().Start(kSpare);
  sim_->AcceptEmpty(kSpare);
  ASSERT_TRUE(Until([&] { return ViewOf(0).BootOf(id) != former; }));
  EXPECT_TRUE(Until([&] { return Serves(kSpare); }, kNodeTimeout / 2));
}

TEST_F(ControlFaults, AWrongSecretIsNamedOnBothSides) {
  sim_->hosts().Crash(5);
  sim_->SetWrongSecret(5, true);
  sim_->hosts().Start(5);
  Run(3 * kNodeTimeout);
  EXPECT_TRUE(sim_->HasFault(0, Kind::kCredentials, 5));
  EXPECT_TRUE(sim_->HasFault(5, Kind::kCredentials, 0));
}

TEST_F(ControlFaults, Safety41AWorkingMajorityDoesNotFollowARecoveredMinority) {
  RecoverMinority();
  sim_->links().HealAll();
  Run(5 * kNodeTimeout);
  ExpectMajorityKeepsItsGeneration();
  EXPECT_TRUE(sim_->HasFault(4, Kind::kLaterGeneration, 5));
  EXPECT_TRUE(sim_->HasFault(5, Kind::kEarlierGeneration, 4));

  // The operator gives the minority up.
  sim_->hosts().Crash(5);
  ControlSim::Folder folder = sim_->CopyFolder(5);
  folder.disks.front().clear();
  folder.stored_view = nullptr;
  sim_->PutFolder(5, folder);
  sim_->hosts().Start(5);
  EXPECT_TRUE(Until([&] { return ViewOf(0).BootOf(sim_->IdOf(5)) == sim_->BootOf(5); }));
  ExpectMajorityKeepsItsGeneration();
}

// Each of them is alone with the minority for longer than a working majority would protect it.
TEST_F(ControlFaults, Safety41AMajorityThatRestartsSlowlyDoesNotFollowEither) {
  RecoverMinority();
  sim_->Label(0, {.human_name = "a later entry"});
  Run(kNodeTimeout);
  for (int host = 0; host < 5; ++host) sim_->CrashFor(4 - host, (1 + 4 * host) * kNodeTimeout);
  sim_->links().HealAll();
  Run(18 * kNodeTimeout);
  for (int host = 0; host < 5; ++host) sim_->AcceptEmpty(host);
  Run(5 * kNodeTimeout);
  ExpectMajorityKeepsItsGeneration();
}

TEST_F(ControlFaults, Safety41AMemberThatTheMinorityHasRemovedStaysWithItsMajority) {
  RecoverMinority();
  std::optional<absl::Status> removed;
  sim_->Propose(5, ledger::MemberLeft{ProcessOf(1, 5), /*forget=*/true},
                [&](const absl::Status& status) { removed = status; });
  for (int round = 0; round < 20; ++round) {
    sim_->Label(5, {.human_name = std::to_string(round)});
    Run(absl::Seconds(1));
  }
  ASSERT_EQ(removed, absl::OkStatus());
  ASSERT_GT(ViewOf(5).map.version.sequence, ViewOf(1).map.version.sequence);
  sim_->links().HealAll();
  Run(10 * kNodeTimeout);
  ExpectMajorityKeepsItsGeneration();
}

}  // namespace
}  // namespace slotmesh::node

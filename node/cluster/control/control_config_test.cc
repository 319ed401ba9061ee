// The shared configuration on whole control nodes: all members end with the same changes in the
// same order, whatever fails on the way.
#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "gossip/sim/seeds.h"
#include "gtest/gtest.h"
#include "node/cluster/control/config_replicator.h"
#include "node/cluster/control/testing/control_safety_fixture.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

class ControlConfig : public ControlSafety {
 protected:
  using Outcome = std::shared_ptr<std::optional<absl::Status>>;

  const ConfigState& ConfigOf(int host) { return sim_->picture(host).config; }

  // The names of all changes that the host has, in their order, each followed by a comma.
  std::string HistoryOf(int host) {
    const ConfigRecord* const record = ConfigOf(host).stored->Find(ConfigKind::kUser, "history");
    return record == nullptr ? "" : record->value;
  }

  // Proposes to append `name` to the history, together with the records of `more`.
  Outcome Append(int host, const std::string& name, ConfigChange more = {}) {
    more.parent = ConfigOf(host).stored->digest();
    more.written.push_back({{ConfigKind::kUser, "history"}, StrCat(HistoryOf(host), name, ",")});
    Outcome outcome = std::make_shared<std::optional<absl::Status>>();
    sim_->ChangeConfig(host, {.expected = ConfigOf(host).decided, .change = std::move(more)},
                       [outcome](const absl::Status& status) { *outcome = status; });
    return outcome;
  }

  absl::Status Await(const Outcome& outcome) {
    sim_->scheduler().RunUntil([&] { return outcome->has_value(); }, absl::Seconds(60),
                               absl::Microseconds(100));
    return outcome->value_or(absl::UnknownError("no answer"));
  }

  bool AllHave(const std::string& history, const std::vector<int>& hosts) {
    return Until([&] {
      return std::ranges::all_of(
          hosts, [&](int host) { return HistoryOf(host) == history && !ConfigOf(host).behind; });
    });
  }

  void StartWithData(int host) {
    sim_->hosts().Start(host);
    sim_->AcceptEmpty(host);
  }

  absl::Status RecoverOn(int host) {
    const auto outcome = std::make_shared<std::optional<absl::Status>>();
    sim_->RecoverQuorum(host, [outcome](const absl::Status& status) { *outcome = status; });
    return Await(outcome);
  }
};

TEST_F(ControlConfig, Safety43ADecidedChangeOutlivesItsProposer) {
  Form(5);
  ASSERT_EQ(Await(Append(3, "a")), absl::OkStatus());
  sim_->hosts().Crash(3);
  EXPECT_TRUE(AllHave("a,", {0, 1, 2, 4}));
}

TEST_F(ControlConfig, Safety43OfTwoChangesAtOnceOnlyOneIsDecided) {
  Form(3);
  const Outcome first = Append(0, "a");
  const Outcome second = Append(1, "b");
  const bool first_won = Await(first).ok();
  EXPECT_NE(Await(second).ok(), first_won);
  EXPECT_TRUE(AllHave(first_won ? "a," : "b,", {0, 1, 2}));
}

TEST_F(ControlConfig, Safety43ARestartedNodeServesNothingBeforeItHasTheChangesThatItMissed) {
  Form(3);
  sim_->hosts().Crash(2);
  Run(absl::Seconds(10));
  ASSERT_EQ(Await(Append(0, "a")), absl::OkStatus());
  StartWithData(2);
  ASSERT_TRUE(sim_->scheduler().RunUntil([&] { return Admits(2, 2); }, absl::Seconds(60),
                                         absl::Microseconds(100)));
  EXPECT_EQ(HistoryOf(2), "a,");
}

TEST_F(ControlConfig, Safety43ANodeThatWasCutOffTakesNoWriteBeforeItHasTheChangesThatItMissed) {
  Form(3);
  std::string history;
  for (int round = 0; round < 20; ++round) {
    Cut(2);
    Run(absl::Seconds(20) + round * absl::Milliseconds(37));
    ASSERT_FALSE(Admits(2, 2));
    ASSERT_EQ(Await(Append(0, StrCat(round))), absl::OkStatus());
    history += StrCat(round, ",");
    sim_->Heal();
    ASSERT_TRUE(sim_->scheduler().RunUntil([&] { return Admits(2, 2); }, absl::Seconds(60),
                                           absl::Microseconds(100)));
    ASSERT_EQ(HistoryOf(2), history);
    Run(absl::Seconds(5));
  }
}

TEST_F(ControlConfig, WithoutAMajorityNothingChangesAndARestartedNodeKeepsWhatItHad) {
  Form(3);
  ASSERT_EQ(Await(Append(0, "a")), absl::OkStatus());
  ASSERT_TRUE(AllHave("a,", {0, 1, 2}));
  Cut(2);
  EXPECT_TRUE(absl::IsUnavailable(Await(Append(2, "b"))));
  sim_->hosts().Restart(2);
  Run(absl::Milliseconds(100));
  EXPECT_EQ(HistoryOf(2), "a,");
  sim_->Heal();
  Run(absl::Seconds(30));
  EXPECT_TRUE(AllHave("a,", {0, 1, 2}));
}

TEST_F(ControlConfig, OnlySoManyChangesWaitForTheVoters) {
  Form(3);
  Cut(2);
  for (size_t i = 0; i < ConfigReplicator::kOffersMax; ++i) Append(2, StrCat(i));
  EXPECT_TRUE(absl::IsResourceExhausted(Await(Append(2, "one more"))));
}

TEST_F(ControlConfig, AJoinerGetsEverythingEvenIfItsLogIsOlder) {
  Begin(3);
  ASSERT_EQ(Await(Append(2, "a")), absl::OkStatus());
  sim_->Meet(0, 2);
  EXPECT_TRUE(AllHave("a,", {0, 2}));
  sim_->Meet(2, 1);
  EXPECT_TRUE(AllHave("a,", {0, 1, 2}));
}

TEST_F(ControlConfig, NothingIsSharedWhileAMemberIsOlder) {
  options_.old_hosts = 1;
  options_.old_protocol = ledger::kSharedConfigSince - 1;
  Form(3);
  EXPECT_FALSE(Await(Append(0, "a")).ok());
  Run(absl::Seconds(10));
  EXPECT_TRUE(AllHave("", {0, 1, 2}));
  EXPECT_FALSE(ViewOf(0).SharesConfig());
}

TEST_F(ControlConfig, ClearingLeavesNoEntryThatAnOlderBuildCannotRead) {
  Form(3);
  ASSERT_EQ(Await(Append(0, "a")), absl::OkStatus());
  const std::string digest(ConfigOf(0).decided.bytes());
  const auto has_entry = [&](int host) {
    return std::ranges::any_of(sim_->CopyFolder(host).disks[0],
                               [&](const auto& file) { return file.second.contains(digest); });
  };
  ASSERT_TRUE(has_entry(0));
  sim_->ChangeConfig(0, {.expected = ConfigOf(0).decided, .clears = true}, nullptr);
  ASSERT_TRUE(AllHave("", {0, 1, 2}));
  Run(absl::Seconds(1));
  for (const int host : {0, 1, 2}) EXPECT_FALSE(has_entry(host)) << host;
}

TEST_F(ControlConfig, ChangingOneOfTenThousandUsersSendsOnlyThatOne) {
  options_.fixed_voters = 3;  // The others have to fetch each change.
  Form(5);
  ConfigChange many;
  for (int i = 0; i < 10'000; ++i) {
    many.written.push_back({{ConfigKind::kUser, StrCat(i)}, std::string(120, 'r')});
  }
  ASSERT_EQ(Await(Append(0, "a", many)), absl::OkStatus());
  ASSERT_TRUE(AllHave("a,", {0, 1, 2, 3, 4}));
  sim_->hosts().Crash(4);
  Run(absl::Seconds(10));
  sim_->ResetTraffic();
  ASSERT_EQ(Await(Append(0, "b")), absl::OkStatus());
  StartWithData(4);
  ASSERT_TRUE(AllHave("a,b,", {0, 1, 2, 3, 4}));
  EXPECT_EQ(ConfigOf(4).stored->records().size(), 10'001u);
  for (int host = 0; host < 5; ++host) EXPECT_LT(sim_->traffic(host).bytes_sent, 50'000u) << host;
}

TEST_F(ControlConfig, ARecoveryKeepsTheChangesOfItsSurvivor) {
  Form(3);
  ASSERT_EQ(Await(Append(0, "a")), absl::OkStatus());
  ASSERT_TRUE(AllHave("a,", {0, 1, 2}));
  sim_->hosts().Crash(0);
  sim_->hosts().Crash(1);
  ASSERT_EQ(RecoverOn(2), absl::OkStatus());
  ASSERT_TRUE(Until([&] { return Admits(2, 2); }));
  ASSERT_EQ(Await(Append(2, "b")), absl::OkStatus());
  EXPECT_TRUE(AllHave("a,b,", {2}));
}

// The survivor's ledger has the second digest, and its file only the first state.
TEST_F(ControlConfig, ARecoveryGoesOnWithoutAChangeThatNoSurvivorHas) {
  Form(3);
  ASSERT_EQ(Await(Append(0, "a")), absl::OkStatus());
  ASSERT_TRUE(AllHave("a,", {0, 1, 2}));
  const ControlSim::Folder earlier = sim_->CopyFolder(2);
  ASSERT_EQ(Await(Append(0, "b")), absl::OkStatus());
  ASSERT_TRUE(AllHave("a,b,", {0, 1, 2}));
  Run(absl::Seconds(1));
  for (const int host : {0, 1, 2}) sim_->hosts().Crash(host);
  ControlSim::Folder folder = sim_->CopyFolder(2);
  folder.disks[1]["nodes.conf.shared"] = earlier.disks[1].at("nodes.conf.shared");
  sim_->PutFolder(2, folder);
  StartWithData(2);
  ASSERT_EQ(RecoverOn(2), absl::OkStatus());
  Run(ConfigReplicator::kLostAfter / 2);
  EXPECT_FALSE(Admits(2, 2));
  EXPECT_TRUE(Until([&] { return Admits(2, 2); }));
  EXPECT_TRUE(AllHave("a,", {2}));
  EXPECT_TRUE(sim_->WasNoted("were lost with the majority"));
}

class RandomConfigChanges : public ControlConfig {
 protected:
  void BreakSomething(sim::Random& random) {
    const int host = static_cast<int>(random.Below(sim_->size()));
    const uint64_t fault = random.Below(8);
    if (fault == 0) sim_->CrashFor(host, absl::Milliseconds(random.Below(4000)));
    if (fault == 1) sim_->CrashAtDiskCall(host, random.Below(30));
    if (fault == 2) Cut(host);
    if (fault >= 3 && fault <= 4) sim_->links().HealAll();
  }

  bool Converged() {
    for (int host = 0; host < sim_->size(); ++host) {
      if (sim_->node(host) == nullptr) return false;
      if (ConfigOf(host).stored->digest() != ViewOf(0).config.digest) return false;
    }
    return sim_->AllAgree();
  }

  // Returns the number of acknowledged changes.
  int RunSeed(uint64_t seed) {
    sim::Random random(seed);
    options_.seed = seed;
    options_.faults.loss_percent = random.Percent(50) ? 5 : 0;
    Form(static_cast<int>(3 + random.Below(4)));
    std::vector<Outcome> outcomes;
    std::set<std::string> seen;
    for (int step = 0; step < 60; ++step) {
      const int host = static_cast<int>(random.Below(sim_->size()));
      if (sim_->node(host) != nullptr) {
        seen.insert(HistoryOf(host));
        outcomes.push_back(Append(host, StrCat("<", outcomes.size())));
      }
      if (random.Percent(50)) BreakSomething(random);
      Run(absl::Microseconds(random.Below(random.Percent(30) ? 2'000 : 500'000)));
    }
    sim_->Heal();
    Run(absl::Seconds(20));
    EXPECT_TRUE(Until([&] { return Converged(); }, absl::Seconds(120)));
    const std::string final = HistoryOf(0);
    for (int host = 1; host < sim_->size(); ++host) EXPECT_EQ(HistoryOf(host), final);
    for (const std::string& history : seen) EXPECT_TRUE(final.starts_with(history)) << history;
    int acknowledged = 0;
    for (size_t i = 0; i < outcomes.size(); ++i) {
      const absl::Status status = outcomes[i]->value_or(absl::UnavailableError("crashed"));
      const bool applied = final.contains(StrCat("<", i, ","));
      EXPECT_TRUE(applied == status.ok() || absl::IsUnavailable(status)) << i << ": " << status;
      acknowledged += status.ok() ? 1 : 0;
    }
    EXPECT_EQ(sim_->scheduler().status(), absl::OkStatus());
    return acknowledged;
  }
};

TEST_F(RandomConfigChanges, Safety43AllNodesApplyEachAcknowledgedChangeInOneOrder) {
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(60);
  uint64_t acknowledged = 0;
  for (uint64_t seed = seeds.first; seed < seeds.end() && !HasFailure(); ++seed) {
    SCOPED_TRACE(StrCat("seed=", seed));
    acknowledged += RunSeed(seed);
  }
  EXPECT_GT(acknowledged, 5 * seeds.count);
}

}  // namespace
}  // namespace slotmesh::node

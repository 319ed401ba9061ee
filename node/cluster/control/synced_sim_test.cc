// A shard in synced mode under random faults (synced_sim.h): whatever its clients were told holds
// in the end. And each rule is there for something: with it left out, some seed shows what happens.
// gossip/sim/seeds.h says how to run other seeds.
#include "node/cluster/control/testing/synced_sim.h"

#include <algorithm>
#include <functional>
#include <initializer_list>
#include <string>
#include <string_view>

#include "gossip/sim/chaos.h"
#include "gossip/sim/seeds.h"
#include "gtest/gtest.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr uint64_t kSyncedSeeds = 200;
constexpr uint64_t kSyncedParts = 4;
constexpr uint64_t kSeedsToShowMax = 60;  // Until a rule that is left out must have shown.
constexpr uint64_t kStories = 10;  // Seeds of a story that is told with and without its rule.
constexpr absl::Duration kTakenOverWithin = absl::Seconds(15);  // From who is cut off.
constexpr int kRequestsPerSecond = 200;
constexpr absl::Duration kFaultsTime = absl::Seconds(40);
constexpr absl::Duration kServesAgainWithin = absl::Seconds(40);
constexpr char kNobodyServes[] = "nobody serves again";
// What CheckHistory() says of a write, and of what does not fit into one order.
constexpr char kLost[] = "which is lost";
constexpr char kOutOfOrder[] = "had been told of before it was asked";

SyncedSimOptions SyncedOptionsOf(uint64_t seed, Without without) {
  sim::Random random(seed);
  SyncedSimOptions options;
  options.without = without;
  options.control.seed = seed;
  options.control.nodes = random.Percent(50) ? 3 : 5;
  options.replicas = options.control.nodes == 5 && random.Percent(50) ? 3 : 2;
  options.min_in_sync = random.Percent(30) ? 1 : 2;
  options.control.faults.loss_percent =
      random.Percent(40) ? static_cast<double>(random.Below(8)) : 0;
  options.control.faults.duplicate_percent = static_cast<double>(random.Below(5));
  options.control.faults.slow_percent = static_cast<double>(random.Below(4));
  return options;
}

sim::ChaosOptions SyncedChaosOf(SyncedSim& sim) {
  sim::ChaosOptions chaos = sim::ChaosOptions::For(sim.control().options().node_timeout);
  chaos.interval_mean = absl::Seconds(1.7);
  chaos.duration_mean *= 2;  // Most are longer than it takes to be taken over from.
  chaos.down_max = sim.control().size();
  // What only one disk has left may be lost with it (SAFETY 18).
  chaos.may_crash = [&sim](int host) { return sim.MayCrash(host); };
  chaos.full_disk_weight = 0;  // Its process dies when it likes.
  return chaos;
}

// The whole course; what was found is in the scheduler's status. `with_operator`: somebody asks for
// promotions between the faults.
void RunOne(SyncedSim& sim, uint64_t seed, bool with_operator = false) {
  sim::Random random(seed + 7777);
  sim::Scheduler& scheduler = sim.scheduler();
  if (!sim.Form()) return scheduler.Fail("the cluster was not formed");
  sim.BeginLoad(kRequestsPerSecond);
  scheduler.RunFor(absl::Seconds(1));
  const absl::Time end = scheduler.now() + kFaultsTime;
  sim::Chaos chaos(sim.control().hosts(), sim.control().links(), SyncedChaosOf(sim));
  sim.control().AddDisksTo(chaos);
  chaos.Begin();
  while (scheduler.now() < end && scheduler.status().ok()) {
    sim.LosePlace(static_cast<int>(random.Below(static_cast<uint64_t>(sim.control().size()))));
    if (with_operator) {
      const int host = static_cast<int>(random.Below(3));  // These hosts are always in the shard.
      random.Percent(50) ? sim.HandOver(host) : sim.Force(host);
    }
    scheduler.RunFor(absl::Milliseconds(random.Below(10'000)));
  }
  chaos.Heal();
  sim.control().Heal();
  if (!scheduler.status().ok()) return;
  if (!scheduler.RunUntil([&] { return sim.Serving() >= 0; }, kServesAgainWithin,
                          absl::Milliseconds(50))) {
    return scheduler.Fail(kNobodyServes);
  }
  scheduler.RunFor(absl::Seconds(3));
  sim.EndLoad();
  scheduler.RunFor(absl::Seconds(3));
  const int primary = sim.Serving();
  if (!scheduler.status().ok()) return;
  if (primary < 0) return scheduler.Fail("nobody serves at the end");
  sim.CheckHistory(primary);
}

class SyncedSimPart : public testing::TestWithParam<uint64_t> {};

TEST_P(SyncedSimPart, Safety11To16WhatClientsWereToldHoldsWhateverHappens) {
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(kSyncedSeeds);
  uint64_t acknowledged = 0;
  uint64_t reads = 0;
  for (uint64_t seed = seeds.first + GetParam(); seed < seeds.end(); seed += kSyncedParts) {
    SyncedSim sim(SyncedOptionsOf(seed, Without::kNothing));
    RunOne(sim, seed, /*with_operator=*/seed % 3 == 0);
    const absl::Status status = sim.scheduler().status();
    ASSERT_TRUE(status.ok()) << "seed " << seed << ": " << status << "\n" << sim.Describe();
    acknowledged += sim.acknowledged();
    reads += sim.reads();
  }
  // The faults leave room for service.
  EXPECT_GT(acknowledged, seeds.count / kSyncedParts * kRequestsPerSecond);
  EXPECT_GT(reads, seeds.count / kSyncedParts * kRequestsPerSecond);
}

INSTANTIATE_TEST_SUITE_P(Parts, SyncedSimPart, testing::Range<uint64_t>(0, kSyncedParts));

bool EndsIn(std::string_view harm, const absl::Status& status) {
  return std::string(status.message()).find(harm) != std::string::npos;
}

// Some seed does so without the rule.
bool EndsInWithout(Without rule, std::string_view harm) {
  for (uint64_t seed = 1; seed <= kSeedsToShowMax; ++seed) {
    SyncedSim sim(SyncedOptionsOf(seed, rule));
    RunOne(sim, seed);
    if (EndsIn(harm, sim.scheduler().status())) return true;
  }
  return false;
}

// Clients write; then all is quiet.
void LoadFor(SyncedSim& sim, absl::Duration time) {
  sim.BeginLoad(kRequestsPerSecond);
  sim.scheduler().RunFor(time);
  sim.EndLoad();
  sim.scheduler().RunFor(absl::Milliseconds(100));
}

// What was acknowledged is there once somebody serves again.
absl::Status CheckOnceServed(SyncedSim& sim) {
  sim::Scheduler& scheduler = sim.scheduler();
  const bool served = scheduler.RunUntil([&] { return sim.Serving() >= 0; }, absl::Seconds(60),
                                         absl::Milliseconds(50));
  if (!served) return absl::UnavailableError(kNobodyServes);
  sim.CheckHistory(sim.Serving());
  return scheduler.status();
}

// A replica comes back with an old file, and its primary is cut off before it has caught up.
absl::Status RestartBehind(uint64_t seed, bool boots_repeat) {
  SyncedSimOptions options;
  options.control.seed = seed;
  options.control.boots_repeat = boots_repeat;
  options.replicas = 1;
  options.min_in_sync = 1;
  SyncedSim sim(options);
  EXPECT_TRUE(sim.Form());
  LoadFor(sim, absl::Seconds(5));
  const size_t on_disk = sim.writes_on_disk(1);
  sim.control().CrashFor(1, absl::Milliseconds(5));
  // It has been told of some of what it lacks, so it is no stranger to the shard's data.
  sim.scheduler().RunUntil([&] { return sim.writes(1) > on_disk; }, absl::Seconds(2),
                           absl::Milliseconds(1));
  sim.control().links().Isolate(0, sim.control().size());
  sim.scheduler().RunFor(absl::Seconds(15));
  sim.control().Heal();
  sim.scheduler().RunFor(absl::Seconds(5));
  return CheckOnceServed(sim);
}

// A story ends well with its rule, whatever the seed; without it, some seed ends with `harm`.
void ExpectNeedsItsRule(std::string_view harm,
                        const std::function<absl::Status(uint64_t seed, bool with_rule)>& story) {
  bool harmed = false;
  for (uint64_t seed = 1; seed <= kStories; ++seed) {
    const absl::Status status = story(seed, /*with_rule=*/true);
    EXPECT_TRUE(status.ok()) << "seed " << seed << ": " << status;
    const absl::Status without = story(seed, /*with_rule=*/false);
    harmed = harmed || EndsIn(harm, without);
  }
  EXPECT_TRUE(harmed) << "the rule is for nothing";
}

TEST(SyncedSimRules, Safety01AProcessThatRestartedBehindIsNotTheOneThatWasInSync) {
  ExpectNeedsItsRule(kLost, [](uint64_t seed, bool with_rule) {
    return RestartBehind(seed, /*boots_repeat=*/!with_rule);
  });
}

// Nobody reaches these hosts, nor they each other.
void CutOff(SyncedSim& sim, std::initializer_list<int> hosts) {
  for (const int host : hosts) sim.control().links().Isolate(host, sim.control().size());
}

// A primary that is cut off takes writes as long as its lease holds, and tells nobody that it did.
// When it is back and in sync, it has to go on from where its successor was.
absl::Status ComeBackWithATail(uint64_t seed, Without without) {
  SyncedSimOptions options;
  options.control.seed = seed;
  options.without = without;
  options.replicas = 1;
  options.min_in_sync = 1;
  SyncedSim sim(options);
  EXPECT_TRUE(sim.Form());
  LoadFor(sim, absl::Seconds(1));
  CutOff(sim, {0});
  LoadFor(sim, kTakenOverWithin);
  EXPECT_EQ(sim.Serving(), 1);
  sim.control().Heal();
  EXPECT_TRUE(sim.scheduler().RunUntil(
      [&] { return sim.Serving() == 1 && sim.in_sync(1).copies() == 2; }, absl::Seconds(30)));
  CutOff(sim, {1});
  sim.scheduler().RunFor(kTakenOverWithin);
  EXPECT_EQ(sim.Serving(), 0);
  sim.control().Heal();
  return CheckOnceServed(sim);
}

TEST(SyncedSimRules, Safety15ATailThatIsKeptIsInNobodysHistory) {
  ExpectNeedsItsRule(kLost, [](uint64_t seed, bool with_rule) {
    return ComeBackWithATail(seed, with_rule ? Without::kNothing : Without::kTail);
  });
}

TEST(SyncedSimRules, Safety18WhatAllHadFsyncedSurvivesTheCrashOfAllAndNothingElseDoes) {
  for (const bool fsynced : {true, false}) {
    SyncedSim sim(SyncedSimOptions{});
    ASSERT_TRUE(sim.Form());
    LoadFor(sim, absl::Seconds(5));
    const size_t writes = sim.writes(0);
    const auto all_have = [&] {
      return std::min({sim.writes_on_disk(0), sim.writes_on_disk(1), sim.writes_on_disk(2)}) ==
             writes;
    };
    if (fsynced) {
      ASSERT_TRUE(sim.scheduler().RunUntil(all_have, absl::Minutes(5), absl::Milliseconds(50)));
    } else {
      ASSERT_FALSE(all_have());
    }
    for (int host = 0; host < sim.control().size(); ++host) {
      sim.control().CrashFor(host, absl::Seconds(1));
    }
    sim.scheduler().RunFor(absl::Seconds(2));
    EXPECT_EQ(CheckOnceServed(sim).ok(), fsynced);
  }
}

TEST(SyncedSimRules, Safety11RepliesThatDoNotWaitAreLost) {
  EXPECT_TRUE(EndsInWithout(Without::kAcknowledgements, kLost));
}

// The only replica needs a full copy, and the primary dies as soon as it has forgotten what it had.
// Who is in sync then, the ledger knows; somebody must go on from there.
absl::Status DieWhileCopying(uint64_t seed, Without without) {
  SyncedSimOptions options;
  options.control.seed = seed;
  options.without = without;
  options.replicas = 1;
  options.min_in_sync = 1;
  SyncedSim sim(options);
  sim::Scheduler& scheduler = sim.scheduler();
  EXPECT_TRUE(sim.Form());
  sim.BeginLoad(kRequestsPerSecond);
  scheduler.RunFor(absl::Seconds(5));
  sim.EndLoad();
  scheduler.RunFor(absl::Seconds(1));
  EXPECT_GT(sim.writes(1), 100u);
  // Not each copy takes long enough to be seen.
  for (int i = 0; i < 20 && sim.writes(1) > 0; ++i) {
    sim.LosePlace(1);
    scheduler.RunUntil([&] { return sim.writes(1) == 0; }, absl::Seconds(2), absl::Milliseconds(1));
  }
  EXPECT_EQ(sim.writes(1), 0u);
  sim.control().CrashFor(0, absl::Seconds(2));
  const bool served = scheduler.RunUntil([&] { return sim.Serving() >= 0; }, absl::Seconds(60),
                                         absl::Milliseconds(50));
  return served ? absl::OkStatus() : absl::UnavailableError(kNobodyServes);
}

TEST(SyncedSimRules, Safety12AMemberForgetsNothingBeforeItHasLeftTheSet) {
  ExpectNeedsItsRule(kNobodyServes, [](uint64_t seed, bool with_rule) {
    return DieWhileCopying(seed, with_rule ? Without::kNothing : Without::kRemoval);
  });
}

// A replica that had left the set is back, and now all who are in it are cut off: it alone could
// take over.
absl::Status OnlyWhoLeftTheSetIsThere(uint64_t seed, Without without) {
  SyncedSimOptions options;
  options.control.seed = seed;
  options.control.nodes = 5;
  options.without = without;
  SyncedSim sim(options);
  EXPECT_TRUE(sim.Form());
  LoadFor(sim, absl::Seconds(1));
  CutOff(sim, {2});
  LoadFor(sim, absl::Seconds(5));
  sim.control().links().HealAll();
  CutOff(sim, {0, 1});
  sim.scheduler().RunFor(kTakenOverWithin);
  sim.control().Heal();
  sim.scheduler().RunFor(absl::Seconds(5));
  return CheckOnceServed(sim);
}

TEST(SyncedSimRules, Safety13WhoeverIsPromotedMustBeOfTheSet) {
  ExpectNeedsItsRule(kLost, [](uint64_t seed, bool with_rule) {
    return OnlyWhoLeftTheSetIsThere(seed, with_rule ? Without::kNothing : Without::kSet);
  });
}

// The replica that is to take over from a primary that is cut off dies before anybody has missed
// it: what was acknowledged is then with the primary alone.
TEST(SyncedSimRules, Safety12WhoWasCutOffGoesOnIfItsSuccessorDiesUnnoticed) {
  for (uint64_t seed = 1; seed <= kStories; ++seed) {
    SCOPED_TRACE(seed);
    SyncedSimOptions options;
    options.control.seed = seed;
    options.replicas = 1;
    options.min_in_sync = 1;
    SyncedSim sim(options);
    ASSERT_TRUE(sim.Form());
    LoadFor(sim, absl::Seconds(1));
    CutOff(sim, {0});
    ASSERT_TRUE(sim.scheduler().RunUntil([&] { return sim.control().WasNoted("is to take over"); },
                                         kTakenOverWithin));
    sim.control().CrashFor(1, absl::Minutes(5));
    sim.scheduler().RunFor(absl::Seconds(5));
    sim.control().links().HealAll();
    EXPECT_TRUE(CheckOnceServed(sim).ok());
    EXPECT_EQ(sim.Serving(), 0);
  }
}

// An operator promotes a replica, which dies for good as soon as the entry is under way.
absl::Status SuccessorDies(uint64_t seed, Without without) {
  SyncedSimOptions options;
  options.control.seed = seed;
  options.without = without;
  SyncedSim sim(options);
  EXPECT_TRUE(sim.Form());
  LoadFor(sim, absl::Seconds(1));
  EXPECT_TRUE(seed % 2 == 0 ? sim.HandOver(1) : sim.Force(1));
  const slots::NodeId successor = sim.control().IdOf(1);
  EXPECT_TRUE(sim.scheduler().RunUntil(
      [&] { return sim.control().node(2)->map().ShardOf(successor)->primary == successor; },
      kTakenOverWithin, absl::Milliseconds(1)));
  sim.control().CrashFor(1, absl::Minutes(5));
  sim.scheduler().RunFor(absl::Seconds(1));
  return CheckOnceServed(sim);
}

TEST(SyncedSimRules, Safety36TheOtherMembersGoOnIfARequestedSuccessorDies) {
  ExpectNeedsItsRule(kNobodyServes, [](uint64_t seed, bool with_rule) {
    return SuccessorDies(seed, with_rule ? Without::kNothing : Without::kKeptSet);
  });
}

// A primary is cut off while no write is open, so its reads wait for no replica. It gets requests
// again after its successor has acknowledged writes.
absl::Status ReadFromAReplacedPrimary(uint64_t seed, Without without) {
  SyncedSimOptions options;
  options.control.seed = seed;
  options.without = without;
  SyncedSim sim(options);
  EXPECT_TRUE(sim.Form());
  LoadFor(sim, absl::Seconds(1));
  CutOff(sim, {0});
  sim.control().hosts().Pause(0);
  sim.scheduler().RunFor(kTakenOverWithin);
  LoadFor(sim, absl::Seconds(1));
  sim.control().hosts().Resume(0);
  LoadFor(sim, absl::Seconds(1));
  sim.control().Heal();
  sim.scheduler().RunFor(absl::Seconds(5));
  return CheckOnceServed(sim);
}

TEST(SyncedSimRules, Safety07And16APrimaryWithoutALeaseAnswersWithWhatIsOld) {
  ExpectNeedsItsRule(kOutOfOrder, [](uint64_t seed, bool with_rule) {
    return ReadFromAReplacedPrimary(seed, with_rule ? Without::kNothing : Without::kLease);
  });
}

}  // namespace
}  // namespace slotmesh::node

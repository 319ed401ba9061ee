#include "node/backup/testing/recording_sim.h"

#include <cstdint>
#include <vector>

#include "gossip/sim/seeds.h"
#include "gtest/gtest.h"

namespace slotmesh::node::backup_sim {
namespace {

TEST(RecordingSim, Safety49GreenMeansRestorableAndListedMomentsHaveTheModelsData) {
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(100);
  uint64_t green_checks = 0;
  uint64_t prunings = 0;
  for (uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    const Outcome outcome = Simulate(seed, AllFaults());
    EXPECT_EQ(outcome.violation, "") << "seed " << seed << "\n"
                                     << (seeds.count == 1 ? outcome.story : "");
    green_checks += outcome.green_checks;
    prunings += outcome.prunings;
  }
  if (seeds.count == 1) return;
  EXPECT_GT(green_checks, 10 * seeds.count);
  EXPECT_GT(prunings, seeds.count);
}

TEST(RecordingSim, RestartsMovesAndPruningRaiseNoAlarm) {
  for (uint64_t seed = 1; seed <= 15; ++seed) {
    const Outcome outcome = Simulate(seed, {Fault::kRestart, Fault::kNewReplica, Fault::kMove});
    EXPECT_EQ(outcome.violation, "") << seed;
    EXPECT_FALSE(outcome.warned) << seed;
  }
}

TEST(RecordingSim, Safety50ANewShardOfACopyIsReportedAndSpoilsNoMoment) {
  for (const uint64_t seed : {1, 2, 4, 5}) {  // The others have a standalone server.
    const Outcome outcome =
        Simulate(seed, {Fault::kForeignShard, Fault::kForeignShard, Fault::kMove});
    EXPECT_EQ(outcome.violation, "") << seed;
    EXPECT_TRUE(outcome.warned) << seed;
  }
}

TEST(RecordingSim, Safety50OnlyClaimsRevealTwoRunsOfOneMillisecond) {
  for (uint64_t seed = 1; seed <= 3; ++seed) {
    EXPECT_NE(Simulate(seed, {Fault::kTwin}, {.claims_no_run = true}).violation, "") << seed;
    EXPECT_EQ(Simulate(seed, {Fault::kTwin}).violation, "") << seed;
  }
}

// True if one of a few seeds shows a false green with the old logic, and no violation without it.
bool FindsFalseGreen(const std::vector<Fault>& faults, const OldLogic& old) {
  for (uint64_t seed = 1; seed <= 30; ++seed) {
    if (Simulate(seed, faults, old).violation.starts_with("false green"))
      return Simulate(seed, faults).violation.empty();
  }
  return false;
}

TEST(RecordingSim, Safety50ACopyOrOldDisksHideALogThatNoNodeAudits) {
  EXPECT_TRUE(FindsFalseGreen({Fault::kCopy}, {.trusts_uploads = true}));
  EXPECT_TRUE(FindsFalseGreen({Fault::kFailover, Fault::kOldDisks}, {.trusts_uploads = true}));
}

TEST(RecordingSim, AReturningShareOrALostObjectBreaksALogThatNoNodeAudits) {
  EXPECT_TRUE(FindsFalseGreen({Fault::kStoreVanishes}, {.trusts_uploads = true}));
  EXPECT_TRUE(FindsFalseGreen({Fault::kStoreLosesObject}, {.trusts_uploads = true}));
}

TEST(RecordingSim, AnAgeThatSkipsAPrimaryWithoutOneIsFalse) {
  EXPECT_TRUE(FindsFalseGreen({Fault::kUnrecorded}, {.skips_unrecorded = true}));
}

TEST(RecordingSim, MarksThatIgnoreTheCorrectionOfAClockLoseWrites) {
  EXPECT_TRUE(FindsFalseGreen({Fault::kClockStep}, {.time_never_goes_back = true}));
}

}  // namespace
}  // namespace slotmesh::node::backup_sim

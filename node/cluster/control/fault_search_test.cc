// The search of fault_search.h, and proof that it finds the faults which the safety rules prevent.
// gossip/sim/seeds.h says how to run other seeds.
#include "node/cluster/control/testing/fault_search.h"

#include <string>

#include "gossip/sim/seeds.h"
#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

constexpr uint64_t kSearchSeeds = 120;
constexpr uint64_t kSeedsOfOneFault = 12;

void ExpectNothingFound(FaultSearchOptions options, const sim::Seeds& seeds) {
  for (options.seed = seeds.first; options.seed < seeds.end(); ++options.seed) {
    const FaultSearchResult result = SearchFaults(options);
    ASSERT_TRUE(result.status.ok()) << "seed " << options.seed << ": " << result.status << "\n"
                                    << result.story;
    EXPECT_GT(result.acknowledged, 0u);
  }
}

// The first finding among the seeds. Empty if there is none.
std::string FirstFinding(FaultSearchOptions options) {
  for (options.seed = 1; options.seed <= kSeedsOfOneFault; ++options.seed) {
    const absl::Status status = SearchFaults(options).status;
    if (!status.ok()) return std::string(status.message());
  }
  return "";
}

bool Finds(const FaultSearchOptions& options, const std::string& finding) {
  return FirstFinding(options).contains(finding);
}

TEST(FaultSearchTest, NoFaultOrPairOfFaultsStopsTheClusterOrLosesAWrite) {
  ExpectNothingFound({}, sim::Seeds::FromEnvironment(kSearchSeeds));
}

TEST(FaultSearchTest, Safety47AStarSurvivesTheSameFaults) {
  ExpectNothingFound({.shards = 10}, sim::Seeds::FromEnvironment(kSeedsOfOneFault));
}

TEST(FaultSearchTest, Safety37NoMinorityOfThePrimariesStopsTheCluster) {
  for (int shards = 3; shards <= 15; ++shards) {
    ExpectNothingFound({.shards = shards, .faults = {SearchedFault::kPrimaries}}, {.count = 1});
  }
  EXPECT_TRUE(Finds({.shards = 8, .faults = {SearchedFault::kPrimaries}, .fixed_voters = 5},
                    "a shard does not serve"));
}

TEST(FaultSearchTest, Safety37TheLossOfAllReplicasDoesNotStopTheCluster) {
  for (const int shards : {2, 3, 4, 6, 15}) {
    ExpectNothingFound({.shards = shards, .faults = {SearchedFault::kReplicas}}, {.count = 2});
  }
}

TEST(FaultSearchTest, Safety38NoBrokenLinkStopsAShard) {
  FaultSearchOptions options{.shards = 3, .faults = {SearchedFault::kLeaderLink}};
  EXPECT_EQ(FirstFinding(options), "");
  options.old_protocol = true;
  EXPECT_TRUE(Finds(options, "a shard does not serve"));
}

TEST(FaultSearchTest, Safety39AVoterWithAnOlderLedgerCatchesUp) {
  FaultSearchOptions options{.shards = 3, .faults = {SearchedFault::kRollback}};
  EXPECT_EQ(FirstFinding(options), "");
  options.old_protocol = true;
  EXPECT_TRUE(Finds(options, "the running members have one map"));
}

TEST(FaultSearchTest, Safety40ADuplicateDisturbsNothing) {
  EXPECT_EQ(FirstFinding({.shards = 3, .faults = {SearchedFault::kDuplicate}}), "");
}

TEST(FaultSearchTest, Safety41AMemberWithAWrongSecretRecoversNoQuorum) {
  EXPECT_EQ(FirstFinding({.shards = 3, .faults = {SearchedFault::kWrongSecret}}), "");
}

}  // namespace
}  // namespace slotmesh::node

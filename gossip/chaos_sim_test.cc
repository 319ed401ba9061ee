// Small clusters under random faults, one seed after the other. Safety is checked after every step
// of a machine (see ClusterSim); after healing all views must agree with the truth.
// gossip/sim/seeds.h says how to run other seeds.
#include <string>

#include "gossip/sim/chaos.h"
#include "gossip/sim/seeds.h"
#include "gossip/testing/cluster_sim.h"
#include "gtest/gtest.h"

namespace slotmesh::gossip {
namespace {

constexpr int kSeeds = 1000;

constexpr absl::Duration kChaosTimeout = absl::Seconds(1);
constexpr absl::Duration kChaosTime = absl::Seconds(20);
constexpr absl::Duration kHealedWithin = absl::Seconds(7);  // 2 T + 5 s.

ClusterSimOptions OptionsFor(uint64_t seed) {
  sim::Random random(seed);
  ClusterSimOptions options;
  options.seed = seed;
  options.nodes = 3 + static_cast<int>(random.Below(7));
  options.voters = random.Below(2) == 0 ? std::min(options.nodes, 5) : 3;
  options.shard_size = 1 + static_cast<int>(random.Below(3));
  options.node_timeout = kChaosTimeout;
  options.faults = {.loss_percent = random.Fraction() * 3,
                    .duplicate_percent = random.Fraction() * 2,
                    .slow_percent = random.Fraction() * 2};
  options.clock_back_percent = 20;
  return options;
}

sim::ChaosOptions ChaosFor(const ClusterSimOptions& options) {
  sim::ChaosOptions chaos = sim::ChaosOptions::For(options.node_timeout);
  chaos.interval_mean = absl::Seconds(1.5);
  chaos.down_max = (options.nodes - 1) / 2;
  return chaos;
}

// Someone gets a new map now and then, as the ledger's leader would.
void ScheduleMaps(ClusterSim& cluster, int left) {
  cluster.scheduler().After(absl::Seconds(3), [&cluster, left] {
    const int node = static_cast<int>(cluster.scheduler().random().Below(cluster.size()));
    if (cluster.hosts().IsRunning(node) && cluster.MapOf(node) == cluster.NewestMap()) {
      cluster.ChangeMap(node);
    }
    if (left > 1) ScheduleMaps(cluster, left - 1);
  });
}

// So many that a majority of them runs.
void StartVoters(ClusterSim& cluster) {
  int voters = 0;
  int running = 0;
  for (int i = 0; i < cluster.size() && cluster.IsVoter(i); ++i) {
    ++voters;
    running += cluster.hosts().IsRunning(i);
  }
  for (int i = 0; i < voters && running * 2 <= voters; ++i) {
    if (cluster.hosts().IsUp(i)) continue;
    cluster.hosts().Start(i);
    ++running;
  }
}

// The trace of the run; failures are reported.
uint64_t RunSeed(uint64_t seed) {
  const ClusterSimOptions options = OptionsFor(seed);
  ClusterSim cluster(options);
  sim::Chaos chaos(cluster.hosts(), cluster.links(), ChaosFor(options));
  cluster.scheduler().RunFor(2 * kChaosTimeout);
  chaos.Begin();
  ScheduleMaps(cluster, 6);
  cluster.scheduler().RunFor(kChaosTime);
  // Half of the runs end with hosts that stay down, which must be seen as well. A majority must be
  // left, or all would rightly think that it is they who are cut off.
  if (seed % 2 == 0) {
    chaos.Heal();
  } else {
    chaos.HealLinks();
    StartVoters(cluster);
  }
  const bool converged = cluster.scheduler().RunUntil([&] { return cluster.Converged(); },
                                                      kHealedWithin, kChaosTimeout / 10);
  EXPECT_TRUE(cluster.scheduler().status().ok()) << cluster.scheduler().status().message();
  EXPECT_TRUE(converged) << "not healed: " << cluster.Describe();
  return cluster.scheduler().trace_hash();
}

TEST(ChaosSimTest, HealedClustersSeeWhatIs) {
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(kSeeds);
  for (uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    SCOPED_TRACE("seed=" + std::to_string(seed));
    RunSeed(seed);
    if (HasFailure()) break;
  }
}

TEST(ChaosSimTest, OneSeedGivesOneTrace) {
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    EXPECT_EQ(RunSeed(seed), RunSeed(seed)) << "seed=" << seed;
  }
  EXPECT_NE(RunSeed(1), RunSeed(2));
}

}  // namespace
}  // namespace slotmesh::gossip

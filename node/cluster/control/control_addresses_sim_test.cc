// Two clusters whose nodes restart at new addresses, at each other's addresses, or both.
#include <algorithm>
#include <functional>
#include <numeric>
#include <vector>

#include "gossip/sim/seeds.h"
#include "gtest/gtest.h"
#include "node/cluster/control/testing/control_sim.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// Hosts 0 to 6 are one cluster, in which two members do not vote. Hosts 7 to 9 are another cluster.
// Host 10 is alone.
constexpr int kHosts = 11;
constexpr int kLoneHost = 10;
int FirstOfCluster(int host) { return host == kLoneHost ? host : (host < 7 ? 0 : 7); }
size_t SizeOfCluster(int host) { return host == kLoneHost ? 1 : (host < 7 ? 7 : 3); }

class World {
 public:
  World(uint64_t seed, bool hostnames)
      : sim_({.seed = seed, .nodes = kHosts, .claims_conflict = true, .hostnames = hostnames}),
        random_(seed) {}

  ControlSim& sim() { return sim_; }
  int Pick(int count) { return static_cast<int>(random_.Below(static_cast<uint64_t>(count))); }
  void Run(absl::Duration time) { sim_.scheduler().RunFor(time); }

  testing::AssertionResult Form() {
    Run(absl::Seconds(1));
    for (int host = 0; host < kHosts; ++host) {
      ids_.push_back(sim_.IdOf(host));
      if (host != FirstOfCluster(host)) sim_.Meet(host, FirstOfCluster(host));
    }
    testing::AssertionResult formed = Settles();
    Run(absl::Seconds(15));  // The ledgers choose their voters.
    for (int host = 0; host < kHosts; ++host) logs_.push_back(sim_.node(host)->ledger().log());
    return formed;
  }

  // Stops all hosts, and starts them at different times. The hosts in `staying` keep their places.
  // The others take fresh places, or with `reuse` mostly each other's.
  void MoveAll(bool reuse, const std::vector<int>& staying = {}) {
    for (int host = 0; host < kHosts; ++host) sim_.CrashFor(host, absl::Milliseconds(Pick(5000)));
    std::vector<int> places = sim_.places();
    std::vector<int> moving;
    std::vector<int> free;
    for (int host = 0; host < kHosts; ++host) {
      if (std::find(staying.begin(), staying.end(), host) != staying.end()) continue;
      moving.push_back(host);
      free.push_back(next_place_++);
      if (reuse && Pick(4) > 0) free.back() = places[host];
    }
    std::shuffle(free.begin(), free.end(), random_);
    for (size_t i = 0; i < moving.size(); ++i) places[moving[i]] = free[i];
    sim_.Relocate(places);
  }

  // Every node has a majority, its own members alone, and their current addresses and processes.
  testing::AssertionResult Settles(absl::Duration within = absl::Seconds(90)) {
    const bool settled =
        sim_.scheduler().RunUntil([this] { return IsSettled(); }, within, absl::Milliseconds(100));
    const absl::Status status = sim_.scheduler().status();
    if (settled && status.ok()) return testing::AssertionSuccess();
    return testing::AssertionFailure() << status << "\n" << sim_.Describe();
  }

 private:
  bool IsSettled() {
    for (int host = 0; host < kHosts; ++host) {
      if (sim_.node(host) == nullptr) return false;
    }
    for (int host = 0; host < kHosts; ++host) {
      const ControlNode& node = *sim_.node(host);
      if (node.self() != ids_[host] || !node.has_majority()) return false;
      if (!logs_.empty() && node.ledger().log() != logs_[host]) return false;
      if (node.map().data().nodes.size() != SizeOfCluster(host)) return false;
      for (int other = 0; other < kHosts; ++other) {
        if (FirstOfCluster(other) == FirstOfCluster(host) && !Knows(node, other)) return false;
      }
    }
    return true;
  }
  bool Knows(const ControlNode& node, int other) {
    const slots::NodeInfo* member = node.map().FindNode(ids_[other]);
    return member != nullptr &&
           BusAddress(*member) == ControlSim::AddressOf(sim_.places()[other]) &&
           node.ledger().view().BootOf(ids_[other]) == sim_.BootOf(other);
  }

  ControlSim sim_;
  sim::Random random_;
  std::vector<slots::NodeId> ids_;
  std::vector<slots::LogId> logs_;
  int next_place_ = kHosts;
};

void ForEachSeed(bool hostnames, const std::function<void(World&)>& story) {
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(6);
  for (uint64_t seed = seeds.first; seed < seeds.end() && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE(StrCat("seed ", seed));
    World world(seed, hostnames);
    ASSERT_TRUE(world.Form());
    story(world);
  }
}

// In the last round the hosts move again while they are still searching.
void MoveThreeTimes(World& world, const std::vector<int>& staying = {}) {
  world.MoveAll(/*reuse=*/false, staying);
  ASSERT_TRUE(world.Settles());
  world.MoveAll(/*reuse=*/true, staying);
  ASSERT_TRUE(world.Settles());
  world.MoveAll(/*reuse=*/true, staying);
  world.Run(absl::Milliseconds(5000 + world.Pick(3000)));
  world.MoveAll(/*reuse=*/true, staying);
  ASSERT_TRUE(world.Settles());
}

TEST(ControlAddressesSim, MembersFindEachOtherByHostName) {
  ForEachSeed(/*hostnames=*/true, [](World& world) { MoveThreeTimes(world); });
}

TEST(ControlAddressesSim, Safety28ASeedThatNamesAllHostsMergesNoClusters) {
  ForEachSeed(/*hostnames=*/false, [](World& world) {
    for (int host = 0; host < kHosts; ++host) world.sim().AddSeed(host, ControlSim::kServiceName);
    MoveThreeTimes(world);
  });
}

TEST(ControlAddressesSim, OneMemberWithSeedsIsEnough) {
  ForEachSeed(/*hostnames=*/false, [](World& world) {
    world.sim().AddSeed(world.Pick(7), ControlSim::kServiceName);
    world.sim().AddSeed(7 + world.Pick(3), ControlSim::kServiceName);
    MoveThreeTimes(world);
  });
}

TEST(ControlAddressesSim, OneMemberThatKeepsItsAddressIsEnough) {
  ForEachSeed(/*hostnames=*/false, [](World& world) {
    MoveThreeTimes(world, {world.Pick(7), 7 + world.Pick(3)});
  });
}

TEST(ControlAddressesSim, AHealthyClusterResolvesNoNames) {
  ForEachSeed(/*hostnames=*/true, [](World& world) {
    for (int host = 0; host < kHosts; ++host) world.sim().AddSeed(host, ControlSim::kServiceName);
    world.MoveAll(/*reuse=*/true);
    ASSERT_TRUE(world.Settles());
    world.Run(absl::Seconds(10));
    const uint64_t lookups = world.sim().lookups();
    EXPECT_GT(lookups, 0U);
    world.Run(absl::Seconds(20));
    EXPECT_EQ(world.sim().lookups(), lookups);
  });
}

}  // namespace
}  // namespace slotmesh::node

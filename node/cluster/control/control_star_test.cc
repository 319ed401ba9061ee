// Large clusters, whose gossip forms a star (gossip/topology.h), and starved ones.
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "node/cluster/control/testing/control_sim.h"

namespace slotmesh::node {
namespace {

constexpr absl::Duration kStarTimeout = absl::Seconds(3);
constexpr int kStarNodes = 30;

class StarTest : public testing::Test {
 protected:
  void Begin(ControlSimOptions options) {
    options.node_timeout = kStarTimeout;
    options.fixed_voters = 5;
    options.faults.ordered = true;
    sim_ = std::make_unique<ControlSim>(options);
    Run(4);
    for (int host = 0; host < sim_->size(); ++host) sim_->SetOffset(host, 1000 + host);
    Run(1);
  }
  void TearDown() override { EXPECT_TRUE(sim_->scheduler().status().ok()) << sim_->Describe(); }

  void Run(double timeouts) { sim_->scheduler().RunFor(timeouts * kStarTimeout); }
  bool Within(double timeouts, const std::function<bool()>& done) {
    return sim_->scheduler().RunUntil(done, timeouts * kStarTimeout, absl::Milliseconds(10));
  }

  std::set<int> HostsWhere(const std::function<bool(int host)>& holds) {
    std::set<int> hosts;
    for (int host = 0; host < sim_->size(); ++host) {
      if (sim_->node(host) != nullptr && holds(host)) hosts.insert(host);
    }
    return hosts;
  }
  int Leader() {
    const std::set<int> leaders =
        HostsWhere([&](int host) { return sim_->node(host)->ledger().leadership().settled; });
    return leaders.empty() ? -1 : *leaders.begin();
  }
  std::set<int> Voters() {
    return HostsWhere(
        [&](int host) { return sim_->node(host)->map().FindNode(sim_->IdOf(host))->voter; });
  }
  std::set<int> Serving() {
    return HostsWhere([&](int host) {
      return sim_->ShardAdmitted(host) != nullptr && sim_->picture(host).has_majority;
    });
  }
  size_t InStar() {
    return HostsWhere([&](int host) { return sim_->node(host)->gossip().view().topology().star; })
        .size();
  }
  int OrdinaryPrimary() {
    const std::set<int> voters = Voters();
    return *HostsWhere([&](int host) {
              return sim_->ShardAdmitted(host) != nullptr && !voters.contains(host);
            }).begin();
  }
  // True if no running primary pauses, and no member takes a running one for dead.
  bool StaysCalmFor(double timeouts) {
    const std::set<int> serving = Serving();
    const auto errs = [&](int host) {
      return std::ranges::any_of(sim_->picture(host).peers, [&](const PeerHealth& peer) {
        return peer.state == gossip::State::kDead && sim_->HostOf(peer.node) >= 0;
      });
    };
    return !serving.empty() && !Within(timeouts, [&] {
      return !std::ranges::includes(Serving(), serving) || !HostsWhere(errs).empty();
    });
  }

  std::unique_ptr<ControlSim> sim_;
};

TEST_F(StarTest, EveryMemberKnowsTheOffsetOfEveryOther) {
  Begin({.nodes = kStarNodes, .shard_size = 2});
  ASSERT_EQ(InStar(), kStarNodes);
  for (int host = 0; host < kStarNodes; ++host) {
    ASSERT_EQ(sim_->picture(host).peers.size(), kStarNodes - 1);
    for (const PeerHealth& peer : sim_->picture(host).peers) {
      EXPECT_EQ(peer.replication_offset, 1000 + sim_->HostOf(peer.node));
      EXPECT_TRUE(peer.connected || peer.on_demand);
    }
  }
}

TEST_F(StarTest, Safety47TheLossOfTheHubStopsNoOtherShard) {
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    Begin({.seed = seed, .nodes = kStarNodes, .shard_size = 2});
    sim_->hosts().Crash(Leader());
    EXPECT_TRUE(StaysCalmFor(1.4)) << "seed " << seed;
    EXPECT_EQ(Serving().size(), kStarNodes / 2) << "seed " << seed;
    EXPECT_TRUE(StaysCalmFor(2)) << "seed " << seed;
    EXPECT_EQ(InStar(), kStarNodes - 1);
  }
}

TEST_F(StarTest, Safety17ANewHubHearsAllReplicasBeforeItChoosesOne) {
  for (uint64_t seed = 1; seed <= 4; ++seed) {
    Begin({.seed = seed, .nodes = kStarNodes, .shard_size = 3});
    const int primary = OrdinaryPrimary();
    sim_->hosts().Crash(primary);
    Run(0.85);
    sim_->hosts().Crash(Leader());
    for (const int voter : Voters()) sim_->links().Cut(primary + 1, voter);
    sim_->SetOffset(primary + 1, 9000);
    EXPECT_TRUE(Within(2, [&] { return Serving().contains(primary + 1); })) << "seed " << seed;
  }
}

TEST_F(StarTest, Safety47ABrokenLinkToTheHubStopsNoShard) {
  for (const int shard_size : {1, 2}) {
    for (const int ways : {1, 2, 3}) {
      Begin({.nodes = kStarNodes, .shard_size = shard_size});
      const int primary = OrdinaryPrimary();
      if ((ways & 1) != 0) sim_->links().Cut(primary, Leader());
      if ((ways & 2) != 0) sim_->links().Cut(Leader(), primary);
      EXPECT_TRUE(StaysCalmFor(5)) << "shards of " << shard_size << ", ways " << ways;
      EXPECT_EQ(InStar(), kStarNodes);
    }
  }
}

TEST_F(StarTest, ADeadPrimaryIsReplacedAsSoonAsItsLeaseEnds) {
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    Begin({.seed = seed, .nodes = kStarNodes, .shard_size = 2});
    sim_->hosts().Crash(OrdinaryPrimary());
    EXPECT_TRUE(Within(1.03, [&] { return Serving().size() == kStarNodes / 2; }))
        << "seed " << seed;
  }
}

TEST_F(StarTest, AMemberCombinesAFloodOfChangesAndSoonHasTheLastOne) {
  Begin({.nodes = kStarNodes, .shard_size = 2});
  const int member = OrdinaryPrimary();
  int maps = 0;
  sim_->OnMap([&](int host, const slots::MapVersion&) { maps += host == member ? 1 : 0; });
  const slots::MapVersion before = sim_->node(member)->map().version();
  for (int change = 0; change < 100; ++change) {
    sim_->Label(Leader(), {.human_name = std::to_string(change)});
    Run(0.02);
  }
  Run(0.2);
  EXPECT_EQ(sim_->node(member)->map().version().sequence, before.sequence + 100);
  EXPECT_LE(maps, 15);
}

TEST_F(StarTest, AMemberLearnsOfEachFailoverAtOnceInAFloodOfChanges) {
  Begin({.nodes = 2 * kStarNodes, .shard_size = 2});
  std::vector<slots::NodeId> dead;
  for (int deaths = 0; deaths < 6; ++deaths) {
    dead.push_back(sim_->IdOf(OrdinaryPrimary()));
    sim_->hosts().Crash(OrdinaryPrimary());
    Run(0.1);
  }
  for (int change = 0; change < 55; ++change) {  // Until 1.2 T after the last death.
    sim_->Label(Leader(), {.human_name = std::to_string(change)});
    Run(0.02);
  }
  const auto has_dead_primary = [&](int host) {
    return std::ranges::any_of(dead, [&](const slots::NodeId& id) {
      return sim_->node(host)->map().ShardOf(id)->primary == id;
    });
  };
  EXPECT_EQ(HostsWhere(has_dead_primary), std::set<int>());
}

TEST_F(StarTest, AllMembersSoonKnowMoreDeathsThanABeatHasRoomFor) {
  constexpr size_t kDeaths = 2 * gossip::kPiggybackMax;
  Begin({.nodes = 150, .shard_size = 2});
  for (size_t i = 0; i < kDeaths; ++i) sim_->hosts().Crash(OrdinaryPrimary());
  Run(1.2);
  const auto lacks_one = [&](int host) {
    return std::ranges::count(sim_->picture(host).peers, gossip::State::kDead,
                              &PeerHealth::state) != kDeaths;
  };
  EXPECT_EQ(HostsWhere(lacks_one), std::set<int>());
}

TEST_F(StarTest, Safety48MembersWithoutAMajorityOpenFewConnections) {
  for (const int nodes : {16, 18}) {
    Begin({.nodes = nodes, .shard_size = 2});
    const int member = OrdinaryPrimary();
    std::set<int> lost = Voters();
    lost.erase(lost.begin());
    for (const int voter : lost) sim_->hosts().Crash(voter);
    Run(3);
    const uint64_t before = sim_->dials(member);
    sim_->scheduler().RunFor(absl::Seconds(10));
    EXPECT_LE(sim_->dials(member) - before, 40) << nodes << " nodes";
  }
}

TEST_F(StarTest, Safety47AnOlderMemberKeepsTheMesh) {
  for (const int old_hosts : {1, kStarNodes - 1}) {
    Begin({.nodes = kStarNodes, .shard_size = 2, .old_hosts = old_hosts, .old_protocol = 5});
    EXPECT_TRUE(StaysCalmFor(3));
    EXPECT_EQ(InStar(), 0);
    EXPECT_TRUE(sim_->picture(kStarNodes - 1).has_majority);
  }
}

TEST_F(StarTest, WithoutAMajorityAllMembersStillKnowWhoIsMissing) {
  Begin({.nodes = kStarNodes, .shard_size = 2});
  std::set<int> lost = Voters();
  lost.erase(lost.begin());
  for (const int voter : lost) sim_->hosts().Crash(voter);
  Run(5);
  EXPECT_TRUE(HostsWhere([&](int host) {
                return sim_->picture(host).Missed().size() != lost.size();
              }).empty());
  EXPECT_TRUE(HostsWhere([&](int host) { return sim_->picture(host).has_majority; }).empty());
  sim_->Heal();
  EXPECT_TRUE(
      Within(4, [&] { return InStar() == kStarNodes && Serving().size() == kStarNodes / 2; }));
}

TEST_F(StarTest, Safety48ARestartOfAllMembersOpensFewConnections) {
  constexpr int kMembers = 60;
  Begin({.nodes = kMembers, .shard_size = 2});
  const std::set<int> voters = Voters();
  for (int host = 0; host < kMembers; ++host)
    sim_->CrashFor(host, voters.contains(host) ? 3 * kStarTimeout : absl::Milliseconds(10));
  Run(6);
  EXPECT_EQ(HostsWhere([&](int host) { return sim_->picture(host).has_majority; }).size(),
            kMembers);
  uint64_t dials = 0;
  for (int host = 0; host < kMembers; ++host) dials += sim_->dials(host);
  EXPECT_LT(dials / kMembers, kMembers / 2);
}

TEST_F(StarTest, Safety48AStarvedClusterKeepsItsLeaderAndStillDecides) {
  for (const int nodes : {6, kStarNodes}) {
    for (const double cycle : {0.15, 0.22, 0.28}) {
      SCOPED_TRACE(testing::Message() << nodes << " nodes, cycles of " << cycle << " T");
      Begin({.nodes = nodes, .shard_size = 2});
      const ControlNode& leader = *sim_->node(Leader());
      const ledger::Leadership before = leader.ledger().leadership();
      for (int host = 0; host < nodes; ++host) sim_->hosts().Starve(host, cycle * kStarTimeout);
      EXPECT_TRUE(StaysCalmFor(5));
      ASSERT_TRUE(Within(1, [&] { return sim_->hosts().IsRunning(nodes - 1); }));
      sim_->Label(nodes - 1, {.human_name = "starved"});
      EXPECT_TRUE(StaysCalmFor(5));
      EXPECT_EQ(leader.map().FindNode(sim_->IdOf(nodes - 1))->labels.human_name, "starved");
      EXPECT_EQ(leader.ledger().leadership(), before);
    }
  }
}

}  // namespace
}  // namespace slotmesh::node

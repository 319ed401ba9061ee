// Clusters whose hosts are overloaded: processes run late and disks take long to sync, so that
// every answer comes after the election timeout of its asker. Decisions may take longer then, but
// they must not stop: elections that disturb each other could leave a cluster without a leader for
// as long as the load lasts. gossip/sim/seeds.h says how to run other seeds.
#include <gtest/gtest.h>

#include <functional>

#include "gossip/sim/seeds.h"
#include "slots/ledger/testing/cluster_sim.h"

namespace slotmesh::ledger {
namespace {

constexpr uint64_t kSlowSeeds = 40;
constexpr int kNodes = 5;
constexpr absl::Duration kSlowNodeTimeout = absl::Seconds(1);
// Several times the time in which one change is decided under that load.
constexpr absl::Duration kDecidedWithin = absl::Seconds(30);

class SlowHostsRun {
 public:
  explicit SlowHostsRun(uint64_t seed)
      : cluster_({.seed = seed, .nodes = kNodes, .node_timeout = kSlowNodeTimeout}),
        entries_(seed),
        random_(seed ^ 0x510e) {}

  SimCluster& cluster() { return cluster_; }

  void Form() {
    for (int host = 1; host < kNodes; ++host) {
      ASSERT_TRUE(Until([&] {
        const NodeId id = SimCluster::IdOf(host);
        if (cluster_.reference().view().BootOf(id) != 0) return true;
        cluster_.Propose(0, MemberJoined{testing::Info(uint64_t(host) + 1), BootId(host) + 1});
        return false;
      }));
    }
    ASSERT_TRUE(Until([this] { return cluster_.VotersComplete(); }));
  }

  // From now on a sync takes 0.1 to 0.4 s, a message 50 to 250 ms.
  void Overload() {
    for (int host = 0; host < kNodes; ++host) {
      sim::DiskFaults disk = cluster_.disk(host).faults();
      disk.sync_delay_min = absl::Milliseconds(100);
      disk.sync_delay_max = absl::Milliseconds(400);
      cluster_.disk(host).SetFaults(disk);
    }
    cluster_.links().SetFaults({.delay_min = absl::Milliseconds(50),
                                .delay_extra_mean = absl::Milliseconds(60),
                                .delay_max = absl::Milliseconds(250)});
  }

  // Two voters on one side, three on the other, for a few node timeouts.
  void CutIntoHalves() {
    const int first = static_cast<int>(random_.Below(kNodes));
    const int second = (first + 1) % kNodes;
    std::vector<sim::HostIndex> rest;
    for (int host = 0; host < kNodes; ++host) {
      if (host != first && host != second) rest.push_back(host);
    }
    cluster_.links().Partition({first, second}, rest);
    cluster_.scheduler().RunFor(absl::Seconds(5));
    cluster_.links().HealAll();
  }

  // One after the other, from any member.
  void DecideChanges(int count) {
    for (int i = 0; i < count; ++i) {
      const uint64_t before = cluster_.answers();
      const int host = static_cast<int>(random_.Below(kNodes));
      ASSERT_TRUE(Until([&] {
        return cluster_.Propose(host, entries_.Sensible(cluster_.reference().view(), kNodes));
      }));
      ASSERT_TRUE(Until([&] { return cluster_.answers() > before; })) << "change " << i;
    }
  }

 private:
  bool Until(const std::function<bool()>& done) {
    return cluster_.scheduler().RunUntil(done, kDecidedWithin, absl::Milliseconds(50));
  }

  SimCluster cluster_;
  testing::RandomEntries entries_;
  sim::Random random_;
};

TEST(SlowHostsSim, OverloadedMembersGoOnDecidingAfterACut) {
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(kSlowSeeds);
  for (uint64_t seed = seeds.first; seed < seeds.end() && !::testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE(::testing::Message() << "SLOTMESH_SIM_FIRST_SEED=" << seed);
    SlowHostsRun run(seed);
    run.Form();
    run.Overload();
    run.CutIntoHalves();
    run.DecideChanges(5);
    EXPECT_TRUE(run.cluster().scheduler().status().ok()) << run.cluster().scheduler().status();
  }
}

}  // namespace
}  // namespace slotmesh::ledger

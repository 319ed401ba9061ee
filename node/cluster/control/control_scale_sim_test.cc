// Large clusters of whole control nodes: what idling costs, how fast a new map is everywhere, and
// what happens when a third of the primaries dies at once. Nothing here knows what an answer costs
// a processor: those figures are the network's and the protocols'.
//
// SLOTMESH_SIM_NODES says how many nodes, "1000,2000" for instance: see control_scale_large_test.
#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "gtest/gtest.h"
#include "node/cluster/control/testing/control_sim.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr int kNodes = 150;
constexpr int kShardSize = 3;
constexpr int kVoters = 5;
constexpr absl::Duration kT = absl::Seconds(3);
constexpr absl::Duration kPoll = absl::Milliseconds(20);

std::vector<int> Sizes() {
  const char* value = std::getenv("SLOTMESH_SIM_NODES");
  if (value == nullptr) return {kNodes};
  const std::vector<std::string> words = absl::StrSplit(value, ',');
  std::vector<int> sizes;
  for (const std::string& word : words) sizes.push_back(std::atoi(word.c_str()));
  return sizes;
}

ControlSimOptions ScaleOptionsOf(int nodes, uint64_t seed) {
  ControlSimOptions options;
  options.seed = seed;
  options.nodes = nodes;
  options.shard_size = kShardSize;
  options.voters = kVoters;
  options.faults.delay_min = absl::Milliseconds(1);
  options.faults.delay_extra_mean = absl::Milliseconds(1);
  options.faults.loss_percent = 0.1;
  // An engine with nothing else to do. Each picture on its way keeps a map of its own: with more
  // of them 2,000 nodes do not fit into 24 GB.
  options.engine_lag_max = absl::Milliseconds(2);
  return options;
}

class ControlScale : public testing::TestWithParam<int> {
 protected:
  // Everybody has the map, each shard takes writes, replicas have their data.
  void Begin(uint64_t seed) {
    sim_ = std::make_unique<ControlSim>(ScaleOptionsOf(GetParam(), seed));
    ASSERT_TRUE(
        Until([this] { return Writable() == Shards() && HaveNewestMap(); }, absl::Seconds(60)))
        << Writable() << " of " << Shards() << " shards take writes";
    for (int host = 0; host < sim_->size(); ++host) sim_->SetOffset(host, 1000);
    // A new leader waits until what earlier ones granted is over.
    sim_->scheduler().RunFor(2 * kT);
  }
  bool Until(const std::function<bool()>& done, absl::Duration within) {
    return sim_->scheduler().RunUntil(done, within, kPoll);
  }
  int Shards() const { return sim_->size() / kShardSize; }
  int Writable() {
    int count = 0;
    for (int shard = 0; shard < Shards(); ++shard) {
      for (int host = shard * kShardSize; host < (shard + 1) * kShardSize; ++host) {
        if (sim_->ShardAdmitted(host) == nullptr) continue;
        ++count;
        break;
      }
    }
    return count;
  }
  uint64_t NewestMap() {
    uint64_t newest = 0;
    for (int host = 0; host < sim_->size(); ++host) {
      if (sim_->node(host) != nullptr) {
        newest = std::max(newest, sim_->node(host)->map().version().sequence);
      }
    }
    return newest;
  }
  bool HaveNewestMap() {
    const uint64_t newest = NewestMap();
    for (int host = 0; host < sim_->size(); ++host) {
      if (sim_->node(host) == nullptr) continue;
      if (sim_->node(host)->map().version().sequence != newest) return false;
    }
    return newest > 0;
  }
  // All voters that live take them for dead.
  bool AreSeenDead(const std::vector<slots::NodeId>& dead) {
    for (int host = 0; host < sim_->size(); ++host) {
      if (sim_->node(host) == nullptr || !sim_->node(host)->ledger().is_voter()) continue;
      const gossip::View view = sim_->node(host)->gossip().view();
      for (const slots::NodeId& id : dead) {
        if (view.Find(id)->state != gossip::State::kDead) return false;
      }
    }
    return true;
  }
  // The rates of an idle host, per second and in both directions.
  struct Work {
    double kilobytes = 0;
    double frames = 0;
    double wakeups = 0;
    double streams = 0;  // That are open.
  };
  enum Duty { kLeads, kVotes, kNeither };

  // The maxima, by Duty.
  std::array<Work, 3> MeasureIdling() {
    constexpr double kSeconds = 5;
    std::vector<uint64_t> wakeups(sim_->size());
    for (int host = 0; host < sim_->size(); ++host) wakeups[host] = sim_->wakeups(host);
    sim_->ResetTraffic();
    sim_->scheduler().RunFor(absl::Seconds(kSeconds));
    std::array<Work, 3> most;
    const auto raise = [](double& peak, uint64_t count, double per) {
      peak = std::max(peak, static_cast<double>(count) / per);
    };
    for (int host = 0; host < sim_->size(); ++host) {
      const ledger::Ledger& ledger = sim_->node(host)->ledger();
      const bool votes = sim_->node(host)->map().FindNode(sim_->IdOf(host))->voter;
      Work& work = most[ledger.leadership().settled ? kLeads : votes ? kVotes : kNeither];
      const sim::Traffic& traffic = sim_->traffic(host);
      raise(work.kilobytes, traffic.bytes_sent + traffic.bytes_received, 1e3 * kSeconds);
      raise(work.frames, traffic.messages_sent + traffic.messages_received, kSeconds);
      raise(work.wakeups, sim_->wakeups(host) - wakeups[host], kSeconds);
      raise(work.streams, sim_->streams(host), 1);
    }
    return most;
  }

  absl::Duration Since(absl::Time start) { return sim_->scheduler().now() - start; }
  void Print(const char* what, double value, const char* unit) {
    std::printf("%5d nodes: %-44s %9.2f %s\n", GetParam(), what, value, unit);
  }
  void Print(const char* what, absl::Duration time) {
    Print(what, absl::ToDoubleSeconds(time), "s");
  }

  std::unique_ptr<ControlSim> sim_;
};

TEST_P(ControlScale, OnlyTheLeadersWorkGrowsWithTheCluster) {
  Begin(1);
  sim_->scheduler().RunFor(absl::Seconds(62));  // The streams of the start close.
  ASSERT_EQ(sim_->node(0)->ledger().view().voters.size(), 15u);
  const std::array<Work, 3> most = MeasureIdling();
  for (const auto& [duty, who] :
       {std::pair(kLeads, "idle, the leader"), std::pair(kVotes, "idle, the busiest other voter"),
        std::pair(kNeither, "idle, the busiest other member")}) {
    Print(who, most[duty].kilobytes, "kB/s");
    Print("", most[duty].frames, "frames/s");
    Print("", most[duty].wakeups, "wake-ups/s");
    Print("", most[duty].streams, "streams");
  }
  EXPECT_LE(most[kLeads].frames, 250 + 11 * GetParam());
  EXPECT_LE(most[kLeads].kilobytes, 750 + 1.5 * GetParam());
  EXPECT_LE(most[kVotes].frames, 150);
  EXPECT_LE(most[kVotes].streams, 32);
  EXPECT_LE(most[kNeither].kilobytes, 10);
  EXPECT_LE(most[kNeither].frames, 40);
  EXPECT_LE(most[kNeither].wakeups, 25);
  EXPECT_LE(most[kNeither].streams, 20);
}

TEST_P(ControlScale, AChangeOfTheMapIsSoonEverywhere) {
  Begin(2);
  std::vector<absl::Duration> times;
  const slots::ShardInfo& shard = sim_->node(0)->map().data().shards[0];
  const absl::Time start = sim_->scheduler().now();
  sim_->OnMap([&](int, const slots::MapVersion&) { times.push_back(Since(start)); });
  sim_->ResetTraffic();
  sim_->Propose(sim_->size() - 1, ledger::EpochBumped{shard.id, shard.epoch}, nullptr);
  ASSERT_TRUE(
      Until([&] { return times.size() >= static_cast<size_t>(sim_->size()); }, absl::Seconds(10)));
  std::sort(times.begin(), times.end());
  const absl::Duration p99 = times[times.size() * 99 / 100];
  uint64_t most = 0;
  for (int host = 0; host < sim_->size(); ++host) {
    most = std::max(most, sim_->traffic(host).bytes_sent);
  }
  Print("a change of the map is everywhere, p99", p99);
  Print("  and the busiest node has sent", static_cast<double>(most) / 1e3, "kB");
  EXPECT_LE(p99, GetParam() > 1000 ? absl::Seconds(2) : absl::Seconds(1));
}

TEST_P(ControlScale, AThirdOfThePrimariesDiesAndAllShardsTakeWritesAgain) {
  Begin(3);
  std::vector<slots::NodeId> dead;
  const absl::Time start = sim_->scheduler().now();
  for (int shard = 0; shard < Shards(); shard += 3) {
    const int primary = shard * kShardSize;
    dead.push_back(sim_->IdOf(primary));
    sim_->hosts().Crash(primary);
  }
  ASSERT_TRUE(Until([&] { return AreSeenDead(dead); }, 3 * kT));
  Print("a third of the primaries is known to be dead", Since(start));
  EXPECT_LE(Since(start), kT + absl::Milliseconds(300));
  ASSERT_TRUE(Until([this] { return Writable() == Shards(); }, absl::Seconds(120)))
      << Writable() << " of " << Shards() << " shards take writes";
  Print("all shards take writes again", Since(start));
  EXPECT_LE(Since(start), kT + absl::Seconds(5));
  ASSERT_TRUE(Until([this] { return HaveNewestMap(); }, absl::Seconds(20)));
  Print("and one map is everywhere", Since(start));
  EXPECT_TRUE(sim_->scheduler().status().ok()) << sim_->scheduler().status();
}

INSTANTIATE_TEST_SUITE_P(Nodes, ControlScale, testing::ValuesIn(Sizes()));

}  // namespace
}  // namespace slotmesh::node

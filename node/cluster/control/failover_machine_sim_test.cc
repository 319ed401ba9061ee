// FailoverMachine alone, against the real ledger::State and simulated peer reports.
#include <algorithm>
#include <map>
#include <random>
#include <set>
#include <vector>

#include "absl/random/distributions.h"
#include "gtest/gtest.h"
#include "node/cluster/control/failover_machine.h"
#include "node/cluster/control/testing/machine_sim.h"

namespace slotmesh::node::machine_sim {
namespace {

constexpr absl::Duration kFailoverTick = absl::Milliseconds(300);  // A tenth of the node timeout.

// The ledger's leader watches shards of three members. The leader itself is in no shard.
class Leader {
 public:
  Leader(int seed, int shards) : random_(seed), nodes_(3 * shards) {
    for (int shard = 0; shard < shards; ++shard) {
      const auto slot = static_cast<slots::Slot>(shard);
      log_.AddPrimary(3 * shard, shard, slots::SlotSet::Of(slot, slot));
      log_.AddReplica(3 * shard + 1, shard);
      log_.AddReplica(3 * shard + 2, shard);
      log_.SetSynced(shard, shard % 2 == 1);
    }
    machine_.OnMap(log_.state().map());
    for (int node = 0; node < nodes_; ++node) Beat(node, 1 + Pick(9));
  }

  void Disturb() {
    const int node = Pick(nodes_);
    const int event = Pick(20);
    if (event < 3) {
      Kill(node);
    } else if (event == 3) {
      log_.Restart(node);
      machine_.OnMap(log_.state().map());
      offsets_.erase(NodeOf(node));
    } else if (event < 7) {
      AdmitAllReplicas(node / 3);
    } else if (event == 7) {
      leads_ = Pick(4) != 0;
      peers_.set_isolated(Pick(4) == 0);
    } else {
      Beat(node, Pick(10));
    }
  }
  void Kill(int node) {
    peers_.DeclareDead(now_, NodeOf(node));
    offsets_.erase(NodeOf(node));
  }

  void Restart(int node) {
    log_.Restart(node);
    machine_.OnMap(log_.state().map());
    Beat(node, 0);
  }
  // The node stops beating, but gossip does not declare it dead.
  void Silence(int node) {
    silent_.insert(NodeOf(node));
    offsets_.erase(NodeOf(node));
  }

  void Tick() {
    now_ += kFailoverTick;
    for (int node = 0; node < nodes_; ++node) {  // Live nodes repeat their last beat.
      const gossip::Beat beat = peers_.Find(NodeOf(node))->heard->beat;
      if (!IsDead(beat.node) && !silent_.contains(beat.node)) peers_.Hear(now_, beat);
    }
    ControlFacts facts = log_.Facts(now_, NodeOf(200), peers_, local_);
    facts.leadership.settled = leads_;
    ControlOutput out;
    for (const ledger::PrimaryChanged& promotion : machine_.Step(facts, &out)) {
      EXPECT_TRUE(leads_ && !peers_.isolated());
      EXPECT_FALSE(IsOpen(promotion.shard));
      CheckPromotion(promotion);
      open_.push_back(promotion);
    }
    if (!leads_ || peers_.isolated() || open_.size() == FailoverMachine::kFailoversMax) return;
    for (const slots::ShardInfo& shard : log_.view().map.shards) {
      if (!IsDead(shard.primary) || BestOffset(shard) == 0) continue;
      EXPECT_TRUE(IsOpen(shard.id));
    }
  }

  // The ledger decides each open promotion with that probability.
  void Decide(double probability) {
    std::erase_if(open_, [&](const ledger::PrimaryChanged& promotion) {
      if (!absl::Bernoulli(random_, probability)) return false;
      const slots::NodeId old_primary = log_.view().FindShard(promotion.shard)->primary;
      const ledger::ApplyResult result = log_.Apply(promotion);
      machine_.OnMap(log_.state().map());
      ControlOutput out;
      machine_.OnDecided(promotion.shard, result, &out);
      if (result.ok()) {
        ++promoted_;
        offsets_.erase(old_primary);  // It has not reported an offset as a replica yet.
      }
      return true;
    });
  }

  size_t open() const { return open_.size(); }
  int promoted() const { return promoted_; }

 private:
  int Pick(int count) { return absl::Uniform(random_, 0, count); }
  bool IsDead(const slots::NodeId& node) const {
    return peers_.Find(node)->state == gossip::State::kDead;
  }
  bool IsOpen(const slots::ShardId& shard) const {
    return std::any_of(open_.begin(), open_.end(), [&](const auto& p) { return p.shard == shard; });
  }
  void Beat(int node, uint64_t offset) {
    const slots::NodeId id = NodeOf(node);
    peers_.Hear(now_, {.node = id,
                       .boot = log_.view().BootOf(id),
                       .map = log_.view().map.version,
                       .replication_offset = offset});
    offsets_[id] = offset;
  }
  // The ledger refuses this while the primary's new process has not resumed.
  void AdmitAllReplicas(int number) {
    const slots::ShardInfo& shard = log_.shard(number);
    std::vector<ledger::NodeBoot> set = {{shard.primary, shard.primary_boot}};
    for (const slots::NodeId& id : shard.replicas) set.push_back({id, log_.view().BootOf(id)});
    log_.Apply(ledger::InSyncChanged{shard.id, shard.epoch, shard.in_sync_version, set});
    machine_.OnMap(log_.state().map());
  }
  uint64_t BestOffset(const slots::ShardInfo& shard) {
    const ledger::InSyncSet& set = *log_.view().FindInSync(shard.id);
    uint64_t best = 0;
    for (const slots::NodeId& id : shard.replicas) {
      if (!set.synced || set.Has({id, log_.view().BootOf(id)})) best = std::max(best, offsets_[id]);
    }
    return best;
  }
  void CheckPromotion(const ledger::PrimaryChanged& promotion) {
    const ledger::View& view = log_.view();
    const slots::ShardInfo& shard = *view.FindShard(promotion.shard);
    EXPECT_TRUE(IsDead(shard.primary) || view.BootOf(shard.primary) != shard.primary_boot);
    EXPECT_TRUE(log_.state().WouldChange(promotion)) << "SAFETY 3";
    EXPECT_GT(offsets_[promotion.primary.node], 0u) << "SAFETY 1, 14";
    EXPECT_EQ(offsets_[promotion.primary.node], BestOffset(shard)) << "SAFETY 17";
    const ledger::InSyncSet& set = *view.FindInSync(shard.id);
    if (!set.synced) return;
    EXPECT_TRUE(set.Has(promotion.primary) && !promotion.outside_set) << "SAFETY 13";
    for (const ledger::NodeBoot& member : set.members) {
      const auto kept = std::count(promotion.in_sync.begin(), promotion.in_sync.end(), member);
      EXPECT_EQ(kept, member.boot == view.BootOf(member.node) ? 1 : 0) << "SAFETY 12";
    }
  }

  std::mt19937_64 random_;
  const int nodes_;
  absl::Time now_ = kStart;
  Log log_;
  Peers peers_;
  LocalState local_;
  bool leads_ = true;
  FailoverMachine machine_{{.boot = 1, .node_timeout = kNodeTimeout}, kStart};
  // The offsets that count: those that a live process has reported in its current role.
  std::map<slots::NodeId, uint64_t> offsets_;
  std::set<slots::NodeId> silent_;
  std::vector<ledger::PrimaryChanged> open_;
  int promoted_ = 0;
};

TEST(FailoverMachineSim, PromotesTheBestEligibleReplicaOfEachLostPrimary) {
  int promoted = 0;
  for (int seed = 1; seed <= 30 && !HasFailure(); ++seed) {
    SCOPED_TRACE(testing::Message() << "seed=" << seed);
    Leader leader(seed, /*shards=*/4);
    for (int step = 0; step < 400 && !HasFailure(); ++step) {
      leader.Disturb();
      leader.Tick();
      leader.Decide(0.3);
    }
    promoted += leader.promoted();
  }
  EXPECT_GT(promoted, 100);
}

TEST(FailoverMachineSim, ASilentReplicaDoesNotReplaceARestartedPrimary) {
  Leader leader(/*seed=*/1, /*shards=*/1);
  leader.Silence(1);
  leader.Silence(2);
  leader.Restart(0);
  for (absl::Duration time; time < kNodeTimeout; time += kFailoverTick) leader.Tick();
  EXPECT_EQ(leader.open(), 0u);
}

TEST(FailoverMachineSim, BoundsOpenPromotionsAndProposesTheRestLater) {
  constexpr int kShards = 20;
  Leader leader(/*seed=*/1, kShards);
  for (int shard = 0; shard < kShards; ++shard) leader.Kill(3 * shard);
  leader.Tick();
  leader.Tick();
  EXPECT_EQ(leader.open(), FailoverMachine::kFailoversMax);
  leader.Decide(1);
  leader.Tick();
  leader.Decide(1);
  EXPECT_EQ(leader.promoted(), kShards);
}

struct Restart {
  bool synced = false;
  bool keeps_every_write = false;
  uint64_t own_offset = 5;
  uint64_t replica_offset = 5;
  absl::Duration accepts_after = absl::ZeroDuration();
  absl::Duration replica_restarts_after = absl::InfiniteDuration();
  gossip::StoredPosition own_files = {};
  gossip::StoredPosition replica_files = {};
  std::optional<uint64_t> replica_keys = std::nullopt;
  size_t yields = 0;  // How often the primary must propose to promote the replica.
};

// How long a restarted primary with one replica waits before it resumes. No leader promotes the
// replica. Infinite if the primary still waits after ten node timeouts.
absl::Duration TimeToResume(const Restart& restart) {
  Log log;
  log.AddPrimary(0, 0, slots::SlotSet::Of(0, 9));
  log.AddReplica(1, 0);
  log.SetSynced(0, restart.synced);
  FailoverMachine machine({.boot = log.Restart(0),
                           .node_timeout = kNodeTimeout,
                           .keeps_every_write = restart.keeps_every_write},
                          kStart);
  machine.OnMap(log.state().map());
  Peers peers;
  peers.Hear(kStart, {.node = NodeOf(1),
                      .boot = 1,
                      .map = log.view().map.version,
                      .replication_offset = restart.replica_offset,
                      .held_keys = restart.replica_keys,
                      .stored = restart.replica_files});
  const LocalState local{
      .replication_offset = restart.own_offset, .primary = NodeOf(0), .stored = restart.own_files};
  size_t yields = 0;
  for (absl::Duration waited; waited < 10 * kNodeTimeout; waited += kFailoverTick) {
    if (waited == restart.accepts_after) machine.AcceptData();
    if (waited == restart.replica_restarts_after) log.Restart(1);
    machine.OnMap(log.state().map());
    const ControlFacts facts = log.Facts(kStart + waited, NodeOf(0), peers, local);
    EXPECT_EQ(machine.LacksData(facts), waited < restart.accepts_after);
    ControlOutput out;
    if (restart.own_files.history != 0) yields += machine.Step(facts, &out).size();
    EXPECT_EQ(yields, restart.yields);
    const ResumeOffer offer = machine.OfferToResume(facts);
    if (!offer.entry.has_value()) continue;
    EXPECT_TRUE(log.Apply(*offer.entry).ok());
    return waited;
  }
  return absl::InfiniteDuration();
}

TEST(FailoverMachineSim, Safety14RestartedPrimaryWaitsForReplicasWithMoreData) {
  EXPECT_EQ(TimeToResume({}), 3 * kNodeTimeout);
  EXPECT_EQ(TimeToResume({.replica_offset = 0}), kNodeTimeout / 2);
  EXPECT_EQ(TimeToResume({.keeps_every_write = true}), absl::ZeroDuration());
  EXPECT_EQ(TimeToResume({.synced = true}), absl::InfiniteDuration());
  EXPECT_EQ(TimeToResume({.synced = true, .replica_restarts_after = 5 * kNodeTimeout}),
            5 * kNodeTimeout);
}

TEST(FailoverMachineSim, Safety14AsyncPrimaryDistrustsFilesThatAreBehindAReplica) {
  EXPECT_EQ(TimeToResume({.keeps_every_write = true, .own_offset = 4}), 3 * kNodeTimeout);
  EXPECT_EQ(TimeToResume({.keeps_every_write = true, .own_offset = 6}), absl::ZeroDuration());
}

TEST(FailoverMachineSim, Safety14PrimaryYieldsOnlyToNewerFilesOfItsOwnHistory) {
  Restart both{.keeps_every_write = true, .replica_offset = 0, .own_files = {7, 100}};
  EXPECT_EQ(TimeToResume(both), 3 * kNodeTimeout);  // The replica is still loading.
  both.replica_keys = 1;
  for (const auto& files : {gossip::StoredPosition{7, 100}, {7, 99}, {8, 101}, {0, 101}}) {
    both.replica_files = files;
    EXPECT_EQ(TimeToResume(both), absl::ZeroDuration());
  }
  both.replica_files = {7, 101};
  both.yields = 1;
  EXPECT_EQ(TimeToResume(both), absl::InfiniteDuration());
}

TEST(FailoverMachineSim, Safety14SyncedShardPrefersItsSetToFilesThatMayBeAnOlderCopy) {
  EXPECT_EQ(TimeToResume({.synced = true, .keeps_every_write = true}), absl::InfiniteDuration());
  EXPECT_EQ(TimeToResume({.synced = true, .keeps_every_write = true, .replica_offset = 0}),
            absl::ZeroDuration());
}

TEST(FailoverMachineSim, Safety1ARestartedReplicaIsNotPromotedOnItsFormerOffset) {
  for (const bool has_restarted : {false, true}) {
    Log log;
    log.AddPrimary(0, 0, slots::SlotSet::Of(0, 9));
    log.AddReplica(1, 0);
    FailoverMachine machine({.boot = 1, .node_timeout = kNodeTimeout}, kStart);
    machine.OnMap(log.state().map());
    Peers peers;
    for (const int node : {0, 1}) {
      gossip::Beat beat = {.node = NodeOf(node), .boot = 1};
      beat.map = log.state().map()->version();
      beat.replication_offset = 5;
      peers.Hear(kStart, beat);
    }
    peers.DeclareDead(kStart, NodeOf(0));
    if (has_restarted) peers.HearOfRestart(kStart, NodeOf(1));
    const LocalState local;
    ControlOutput out;
    EXPECT_EQ(machine.Step(log.Facts(kStart, NodeOf(200), peers, local), &out).size(),
              has_restarted ? 0u : 1u);
  }
}

TEST(FailoverMachineSim, APrimaryAdvisesAcceptEmptyOnlyOnceItHasFoundNoFiles) {
  Log log;
  log.AddPrimary(0, 0, slots::SlotSet::Of(0, 9));
  FailoverMachine machine({.boot = log.Restart(0), .node_timeout = kNodeTimeout}, kStart);
  const Peers peers;
  LocalState local;
  ControlOutput out;
  EXPECT_TRUE(machine.UpdateDataMissing(log.Facts(kStart, NodeOf(0), peers, local), &out));
  EXPECT_EQ(out.notes.size(), 0u);
  local.files_missing = true;
  for (int i = 0; i < 2; ++i) {
    EXPECT_FALSE(machine.UpdateDataMissing(log.Facts(kStart, NodeOf(0), peers, local), &out));
  }
  ASSERT_EQ(out.notes.size(), 1u);
  EXPECT_NE(out.notes[0].find("accept-empty"), std::string::npos);
}

TEST(FailoverMachineSim, Safety14PrimaryWithoutItsDataNeverResumes) {
  EXPECT_EQ(TimeToResume({.keeps_every_write = true, .accepts_after = absl::InfiniteDuration()}),
            absl::InfiniteDuration());
  EXPECT_EQ(TimeToResume({.accepts_after = 7 * kNodeTimeout}), 7 * kNodeTimeout);
}

}  // namespace
}  // namespace slotmesh::node::machine_sim

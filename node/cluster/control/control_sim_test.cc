// Whole clusters of control nodes under random faults: they start alone, claim slots, meet each
// other in every order, crash, are forgotten and reset. Safety is checked after every step (see
// ControlSim); after healing everybody who can be of one cluster is, no claim is lost and nobody is
// left sealed. gossip/sim/seeds.h says how to run other seeds.
#include "node/cluster/control/testing/control_sim.h"

#include <cstdlib>
#include <string>

#include "gossip/sim/chaos.h"
#include "gossip/sim/seeds.h"
#include "gtest/gtest.h"
#include "node/cluster/link/promotion.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr uint64_t kSeeds = 1000;
constexpr uint64_t kParts = 4;
constexpr absl::Duration kHealedWithin = absl::Seconds(60);
constexpr int kRange = 1600;  // Slots of a claim.

ControlSimOptions OptionsOf(uint64_t seed) {
  sim::Random random(seed);
  ControlSimOptions options;
  options.seed = seed;
  options.verbose = std::getenv("SLOTMESH_SIM_VERBOSE") != nullptr;
  options.nodes = static_cast<int>(3 + std::min(random.Below(7), random.Below(7)));
  options.claims_conflict = random.Percent(20);
  options.faults.loss_percent = random.Percent(60) ? static_cast<double>(random.Below(12)) : 0;
  options.faults.duplicate_percent = static_cast<double>(random.Below(10));
  options.faults.slow_percent = static_cast<double>(random.Below(5));
  options.faults.delay_extra_mean = absl::Milliseconds(random.Percent(70) ? 1 : 20);
  options.faults.ordered = random.Percent(30);
  options.old_hosts = random.Percent(30) ? static_cast<int>(random.Below(3)) : 0;
  return options;
}

sim::ChaosOptions ChaosOf(const ControlSimOptions& options) {
  sim::ChaosOptions chaos = sim::ChaosOptions::For(options.node_timeout);
  chaos.down_max = options.nodes;
  return chaos;
}

class ControlRun {
 public:
  explicit ControlRun(uint64_t seed)
      : sim_(OptionsOf(seed)),
        chaos_(sim_.hosts(), sim_.links(), ChaosOf(sim_.options())),
        random_(seed ^ 0x77) {
    sim_.AddDisksTo(chaos_);
  }

  ControlSim& sim() { return sim_; }
  uint64_t takeovers() const { return takeovers_; }
  uint64_t opened() const { return opened_; }

  void Go() {
    sim::Scheduler& scheduler = sim_.scheduler();
    scheduler.RunFor(absl::Milliseconds(500));
    for (int host = 0; host < sim_.size(); ++host) {
      if (random_.Percent(65)) Claim(host);
    }
    const absl::Duration chaos = absl::Seconds(5 + random_.Below(25));
    end_ = scheduler.now() + chaos;
    scheduler.After(absl::Milliseconds(20), [this] { Work(); });
    scheduler.After(absl::Milliseconds(400), [this] { chaos_.Begin(); });
    scheduler.RunFor(chaos);
  }

  // Everybody is back, and is told to meet the first.
  void ComesToRest() {
    chaos_.Heal();
    sim_.Heal();
    healing_ = true;
    MeetAll();
    const bool rests = sim_.scheduler().RunUntil([this] { return IsAtRest(); }, kHealedWithin,
                                                 absl::Milliseconds(200));
    EXPECT_TRUE(rests) << sim_.scheduler().status() << "\n" << Describe();
    healing_ = false;
    for (const auto& [shard, claim] : claims_) ExpectClaim(shard, claim);
  }

  std::string Describe() { return sim_.Describe(); }

 private:
  struct ClaimOf {
    int host = 0;
    slots::SlotSet slots;
  };

  int AnyHost() { return static_cast<int>(random_.Below(static_cast<uint64_t>(sim_.size()))); }
  absl::Duration Soon(uint64_t from_ms, uint64_t to_ms) {
    return absl::Milliseconds(from_ms + random_.Below(to_ms - from_ms));
  }
  const slots::ShardInfo* ShardOf(int host) {
    const ControlNode* node = sim_.hosts().IsRunning(host) ? sim_.node(host) : nullptr;
    const slots::ShardInfo* shard = node == nullptr ? nullptr : node->map().ShardOf(node->self());
    return shard != nullptr && shard->primary == node->self() ? shard : nullptr;
  }
  ledger::NodeBoot Process(int host) {
    const ControlNode& node = *sim_.node(host);
    return {node.self(), node.ledger().view().BootOf(node.self())};
  }

  // A range of the host's own, or (in runs with conflicts, now and then) of the one beside it.
  void Claim(int host) {
    const slots::ShardInfo* shard = ShardOf(host);
    if (shard == nullptr) return;
    const int of = sim_.options().claims_conflict && random_.Percent(30) ? AnyHost() : host;
    const auto first = static_cast<slots::Slot>(of * kRange + random_.Below(kRange / 2));
    slots::SlotSet slots =
        slots::SlotSet::Of(first, static_cast<slots::Slot>(of * kRange + kRange - 1));
    // A host that was taken out of a cluster leaves there what has changed hands.
    if (!sim_.options().claims_conflict) slots -= handed_on_;
    if (slots.empty()) return;
    sim_.Propose(host, ledger::SlotsAssigned{shard->id, shard->epoch, slots},
                 [this, host, id = shard->id, slots](const absl::Status& status) {
                   if (!status.ok() || given_up_.contains(id)) return;
                   claims_[id].host = host;
                   claims_[id].slots |= slots;
                 });
  }

  // To another shard of the host's map; proposed by its owner, who stops first, or by another.
  void HandOver(int host) {
    const slots::ShardInfo* from = ShardOf(host);
    if (from == nullptr || from->slots.empty()) return;
    const std::vector<slots::ShardInfo>& shards = sim_.node(host)->map().data().shards;
    const slots::ShardInfo& to = shards[random_.Below(shards.size())];
    if (to.id == from->id) return;
    slots::SlotSet slots;
    slots.Add(*from->slots.First());
    given_away_[from->id] |= slots;
    handed_on_ |= slots;
    const ledger::SlotsReassigned change{slots, from->id, from->epoch, to.id, to.epoch};
    const int proposer = random_.Percent(60) ? host : AnyHost();
    if (proposer == host) return sim_.GiveAway(host, change, slots);
    sim_.Propose(proposer, change, nullptr);
  }

  // Opens a slot of its own, or one of another's, or closes it.
  void OpenSlot(int host) {
    const slots::ShardInfo* shard = ShardOf(host);
    if (shard == nullptr) return;
    const std::vector<slots::ShardInfo>& shards = sim_.node(host)->map().data().shards;
    const slots::ShardInfo& other = shards[random_.Below(shards.size())];
    const slots::ShardInfo& owner = random_.Percent(50) ? *shard : other;
    if (owner.slots.empty()) return;
    ledger::SlotOpened open{*owner.slots.First(), shard->id, shard->epoch, {}, {}};
    if (random_.Percent(70)) {
      (&owner == shard ? open.migrating_to : open.importing_from) = other.primary;
    }
    sim_.Propose(host, open, [this](const absl::Status& status) { opened_ += status.ok(); });
  }

  void Reset(int host) {
    const slots::ShardInfo* shard = ShardOf(host);
    if (shard == nullptr) return;
    const bool alone = sim_.node(host)->map().data().nodes.size() == 1;
    if (!alone && !shard->slots.empty()) return;
    if (sim_.node(host)->ledger().view().seal.has_value()) return;
    given_up_.insert(shard->id);
    claims_.erase(shard->id);
    // Who leaves a cluster that cannot decide is dead for it: with two, it is lost.
    const bool hard = random_.Percent(50) && sim_.node(host)->has_majority();
    sim_.Reset(host, hard, nullptr);
  }

  // A primary without slots becomes another shard's replica.
  void Replicate(int host) {
    const slots::ShardInfo* own = ShardOf(host);
    if (own == nullptr || !own->slots.empty() || !own->replicas.empty()) return;
    const std::vector<slots::ShardInfo>& shards = sim_.node(host)->map().data().shards;
    const slots::ShardInfo& other = shards[random_.Below(shards.size())];
    if (other.id == own->id || other.slots.empty() || claims_.contains(own->id)) return;
    given_up_.insert(own->id);
    sim_.Propose(host, ledger::ReplicaAssigned{Process(host), other.id, other.epoch}, nullptr);
  }

  // A replica becomes primary (FAILOVER TAKEOVER): SAFETY 6 and 8 keep the old one apart.
  void TakeOver(int host) {
    if (!sim_.hosts().IsRunning(host) || sim_.node(host) == nullptr) return;
    const slots::SlotMap& map = sim_.node(host)->map();
    const slots::ShardInfo* shard = nullptr;
    for (const slots::ShardInfo& one : map.data().shards) {
      if (!one.replicas.empty() && (shard == nullptr || random_.Percent(50))) shard = &one;
    }
    if (shard == nullptr) return;
    const slots::NodeId& who = shard->replicas[random_.Below(shard->replicas.size())];
    const ledger::NodeBoot self{who, sim_.node(host)->ledger().view().BootOf(who)};
    handed_on_ |= shard->slots;
    const ledger::PrimaryChanged change =
        PromoteWithLoss(sim_.node(host)->ledger().view(), *shard, self);
    sim_.Propose(host, change, [this](const absl::Status& status) { takeovers_ += status.ok(); });
  }

  void Forget(int host) {
    const ControlNode* node = sim_.hosts().IsRunning(host) ? sim_.node(host) : nullptr;
    if (node == nullptr || node->ledger().view().members.size() < 2) return;
    const std::vector<ledger::NodeBoot>& members = node->ledger().view().members;
    const ledger::NodeBoot who = members[random_.Below(members.size())];
    if (who.node != node->self()) {
      sim_.Propose(host, ledger::MemberLeft{who, /*forget=*/true}, nullptr);
    }
  }

  void Work() {
    if (sim_.scheduler().now() >= end_) return;
    const int host = AnyHost();
    const uint64_t what = random_.Below(100);
    if (what < 33) {
      sim_.Meet(host, AnyHost());
    } else if (what < 35) {
      sim_.Meet(host, "10.0.0.200:17000");
    } else if (what < 42) {
      Claim(host);
    } else if (what < 52) {
      random_.Percent(40) ? OpenSlot(host) : HandOver(host);
    } else if (what < 62) {
      sim_.AcceptEmpty(host);
    } else if (what < 77) {
      Replicate(host);
    } else if (what < 85) {
      TakeOver(host);
    } else if (what < 89) {
      Reset(host);
    } else if (what < 92) {
      Forget(host);
    } else {
      sim_.CrashAtDiskCall(host, random_.Below(40));
    }
    sim_.scheduler().After(Soon(50, 500), [this] { Work(); });
  }

  void MeetAll() {
    if (!healing_) return;
    for (int host = 0; host < sim_.size(); ++host) {
      sim_.hosts().Start(host);  // One may have died of a disk call that was due.
      sim_.hosts().Resume(host);
      sim_.Meet(host, 0);
      sim_.Meet(host, (host + 1) % sim_.size());
      sim_.AcceptEmpty(host);
    }
    sim_.scheduler().After(absl::Seconds(7), [this] { MeetAll(); });
  }

  // One cluster, or several of which no two can be one.
  bool IsAtRest() {
    if (!sim_.options().claims_conflict) return sim_.AllAgree();
    if (sim_.AnySealed()) return false;
    for (int host = 0; host < sim_.size(); ++host) {  // Those who are told to meet.
      if (!FitsOrConflicts(host, 0) || !FitsOrConflicts(host, (host + 1) % sim_.size())) {
        return false;
      }
    }
    return true;
  }

  bool FitsOrConflicts(int a, int b) {
    if (sim_.node(a) == nullptr || sim_.node(b) == nullptr) return false;
    const slots::SlotMap& map_a = sim_.node(a)->map();
    const slots::SlotMap& map_b = sim_.node(b)->map();
    if (map_a.FindNode(sim_.node(a)->self()) == nullptr) return false;
    if (map_a.version().log == map_b.version().log) return map_a.digest() == map_b.digest();
    const auto owned = [](const slots::SlotMap& map) {
      slots::SlotSet all;
      for (const slots::ShardInfo& shard : map.data().shards) all |= shard.slots;
      return all;
    };
    return owned(map_a).Intersects(owned(map_b));
  }

  // Whoever's the shard is now.
  void ExpectClaim(const slots::ShardId& shard, const ClaimOf& claim) {
    const slots::SlotSet kept = claim.slots - given_away_[shard];
    for (int host = 0; host < sim_.size(); ++host) {
      if (sim_.node(host) == nullptr) continue;
      const slots::ShardInfo* found = sim_.node(host)->map().FindShard(shard);
      if (found != nullptr && found->slots.ContainsAll(kept)) return;
    }
    ADD_FAILURE() << "what node " << claim.host << " had claimed is lost\n" << Describe();
  }

  ControlSim sim_;
  sim::Chaos chaos_;
  sim::Random random_;
  bool healing_ = false;
  uint64_t takeovers_ = 0;
  uint64_t opened_ = 0;
  absl::Time end_;
  std::map<slots::ShardId, ClaimOf> claims_;
  std::map<slots::ShardId, slots::SlotSet> given_away_;
  slots::SlotSet handed_on_;
  std::set<slots::ShardId> given_up_;
};

struct Totals {
  uint64_t leases = 0;
  uint64_t joins = 0;
  uint64_t takeovers = 0;
  uint64_t opened = 0;
};

uint64_t RunSeed(uint64_t seed, Totals* totals) {
  ControlRun run(seed);
  run.Go();
  if (run.sim().scheduler().status().ok()) run.ComesToRest();
  EXPECT_TRUE(run.sim().scheduler().status().ok()) << run.sim().scheduler().status() << "\n"
                                                   << run.Describe();
  totals->leases += run.sim().leases_seen();
  totals->joins += run.sim().joins_seen();
  totals->takeovers += run.takeovers();
  totals->opened += run.opened();
  return run.sim().scheduler().trace_hash();
}

class ControlSimTest : public testing::TestWithParam<uint64_t> {};

TEST_P(ControlSimTest, NoSlotHasTwoWritersAndHealedClustersComeToOneMap) {
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(kSeeds);
  const uint64_t count = seeds.count;
  Totals totals;
  for (uint64_t seed = seeds.first; seed < seeds.end() && !HasFailure(); ++seed) {
    if (seed % kParts != GetParam()) continue;
    SCOPED_TRACE("seed=" + std::to_string(seed));
    RunSeed(seed, &totals);
  }
  if (count >= 100) {
    EXPECT_GT(totals.leases, count / kParts);
    EXPECT_GT(totals.joins, count / kParts);
    EXPECT_GT(totals.takeovers, count / kParts / 20);
    EXPECT_GT(totals.opened, count / kParts / 2);
  }
}

INSTANTIATE_TEST_SUITE_P(Parts, ControlSimTest, testing::Range<uint64_t>(0, kParts));

TEST(ControlSimReplay, OneSeedGivesOneTrace) {
  Totals totals;
  for (const uint64_t seed : {3, 8}) {
    EXPECT_EQ(RunSeed(seed, &totals), RunSeed(seed, &totals)) << "seed=" << seed;
  }
  EXPECT_NE(RunSeed(3, &totals), RunSeed(8, &totals));
}

}  // namespace
}  // namespace slotmesh::node

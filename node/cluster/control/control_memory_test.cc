// Restarts without a majority, and quorum recoveries, on whole control nodes. ControlSim checks
// after every event that no slot has two writers and that each map version has one content.
#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "gossip/sim/seeds.h"
#include "gtest/gtest.h"
#include "node/cluster/control/testing/control_safety_fixture.h"

namespace slotmesh::node {
namespace {

constexpr absl::Duration kLong = absl::Seconds(20);
constexpr int kExtra = 9;  // A range that no host claims while the cluster forms.

class Memory : public ControlSafety {
 protected:
  // Forms a cluster. voters_ begins with the leader.
  void FormAndSort(int nodes) {
    options_.fixed_voters = 5;  // The larger clusters need members without a vote.
    Form(nodes);
    const size_t wanted = nodes >= 5 ? 5 : 3;
    ASSERT_TRUE(Until([&] { return sim_->AllAgree() && ViewOf(0).voters.size() == wanted; }));
    Run(absl::Seconds(1));
    voters_.clear();
    others_.clear();
    for (int host = 0; host < nodes; ++host) {
      const ledger::Ledger& ledger = sim_->node(host)->ledger();
      std::vector<int>& list = ledger.is_voter() ? voters_ : others_;
      list.insert(ledger.leadership().settled ? list.begin() : list.end(), host);
    }
  }
  void Stop(const std::vector<int>& hosts) {
    for (const int host : hosts) sim_->hosts().Crash(host);
  }
  void StopAll() {
    Stop(voters_);
    Stop(others_);
  }
  // Each host has its data.
  void Start(const std::vector<int>& hosts) {
    for (const int host : hosts) {
      sim_->hosts().Start(host);
      sim_->AcceptEmpty(host);
    }
  }
  absl::Status Recover(int host) {
    auto answer = std::make_shared<std::optional<absl::Status>>();
    sim_->RecoverQuorum(host, [answer](const absl::Status& status) { *answer = status; });
    Until([&] { return answer->has_value(); });
    return answer->value_or(absl::UnknownError("no answer"));
  }
  bool Serve(const std::vector<int>& hosts) {
    return Until([&] {
      return std::all_of(hosts.begin(), hosts.end(), [&](int host) { return Admits(host, host); });
    });
  }
  // The hosts that the picture of `host` shows as alive and connected.
  std::set<int> Heard(int host) {
    std::set<int> heard;
    for (const PeerHealth& peer : sim_->picture(host).peers) {
      if (peer.state == gossip::State::kAlive && peer.connected) {
        heard.insert(sim_->HostOf(peer.node));
      }
    }
    return heard;
  }
  // The hosts run for a long time without a lease, a leader or a majority.
  void ExpectOnlyMemory(const std::vector<int>& hosts) {
    const uint64_t leases = sim_->leases_seen();
    Run(kLong);
    EXPECT_EQ(sim_->leases_seen(), leases);
    for (const int host : hosts) {
      const ClusterPicture& picture = sim_->picture(host);
      ASSERT_NE(picture.remembered, nullptr) << host;
      EXPECT_EQ(picture.remembered->data().nodes.size(), static_cast<size_t>(sim_->size()));
      EXPECT_EQ(picture.peers.size(), static_cast<size_t>(sim_->size() - 1));
      EXPECT_TRUE(picture.leader.is_zero());
      std::set<int> expected(hosts.begin(), hosts.end());
      expected.erase(host);
      EXPECT_EQ(Heard(host), expected) << host;
    }
  }
  bool Has(int host, int range) { return ShardOf(host).slots.ContainsAll(RangeOf(range)); }
  uint64_t GenerationOf(int host) { return ViewOf(host).map.version.generation; }

  std::vector<int> voters_;
  std::vector<int> others_;
};

TEST_F(Memory, Safety27ARememberedMapGivesNoLeaseAndEndsWithAMajority) {
  FormAndSort(3);
  StopAll();
  Start({0});
  ExpectOnlyMemory({0});
  EXPECT_EQ(sim_->picture(0).remembered->assigned_slots(), 3 * kRange);
  EXPECT_FALSE(sim_->picture(0).ledger_missing);
  EXPECT_TRUE(sim_->WasNoted("has not reached a majority"));
  Start({1});
  ASSERT_TRUE(Serve({0, 1}));
  EXPECT_EQ(sim_->picture(0).remembered, nullptr);
}

TEST_F(Memory, Safety27NonVotersThatRememberMakeNoMajority) {
  FormAndSort(7);
  StopAll();
  const std::vector<int> back = {voters_[0], voters_[1], others_[0], others_[1]};
  Start(back);
  ExpectOnlyMemory(back);
  for (const int host : others_) EXPECT_FALSE(sim_->picture(host).ledger_missing);
  // A member that falls silent is no longer shown as heard, although its stream stays open.
  sim_->hosts().Pause(others_[1]);
  EXPECT_TRUE(Until([&] { return !Heard(others_[0]).contains(others_[1]); }));
}

TEST_F(Memory, ARestartedNodeHearsMembersThatKeptRunning) {
  FormAndSort(7);
  Stop({voters_[0], voters_[1], voters_[2], others_[0]});
  Run(kLong);
  Start({others_[0]});
  Run(kLong);
  ASSERT_NE(sim_->picture(others_[0]).remembered, nullptr);
  EXPECT_EQ(Heard(others_[0]), (std::set<int>{voters_[3], voters_[4], others_[1]}));
}

TEST_F(Memory, AHardResetFreesANodeWhoseClusterIsGone) {
  FormAndSort(3);
  StopAll();
  Start({0});
  Run(kLong);
  sim_->Reset(0, /*hard=*/true, nullptr);
  Run(absl::Seconds(1));
  EXPECT_EQ(sim_->picture(0).remembered, nullptr);
  EXPECT_EQ(sim_->picture(0).map->data().nodes.size(), 1u);
}

TEST_F(Memory, ALoneNonVoterRecoversAndDeclaresTheOthersDead) {
  FormAndSort(6);
  StopAll();
  const int survivor = others_[0];
  Start({survivor});
  ASSERT_EQ(Recover(survivor), absl::OkStatus());
  EXPECT_TRUE(Serve({survivor}));
  EXPECT_TRUE(Until([&] {
    const std::vector<PeerHealth>& peers = sim_->picture(survivor).peers;
    return std::count_if(peers.begin(), peers.end(), [](const PeerHealth& peer) {
             return peer.state == gossip::State::kDead;
           }) == 5;
  }));
}

TEST_F(Memory, ARecoveryKeepsEntriesThatWereNotKnownAsCommitted) {
  FormAndSort(7);
  const int leader = voters_[0];
  Stop({voters_[2], voters_[3], voters_[4]});
  Claim(leader, kExtra);
  ASSERT_FALSE(Has(leader, kExtra));
  StopAll();
  Start({leader, others_[0]});
  ASSERT_EQ(Recover(others_[0]), absl::OkStatus());
  EXPECT_TRUE(Until([&] { return Admits(leader, kExtra); }));
  EXPECT_TRUE(Serve({others_[0]}));
}

// The old leader's log is longer, but the majority has decided otherwise in a later term.
TEST_F(Memory, ANonVotersNewerMapWinsAgainstTheLogOfADeposedLeader) {
  FormAndSort(7);
  const int leader = voters_[0];
  const int witness = others_[0];
  Cut(leader);
  for (int range = kExtra; range < kExtra + 6; ++range) {
    const slots::ShardInfo& shard = ShardOf(leader);
    sim_->Propose(leader, ledger::SlotsAssigned{shard.id, shard.epoch, RangeOf(range)}, nullptr);
  }
  Run(absl::Milliseconds(50));
  Stop({leader});
  Claim(witness, kExtra);
  ASSERT_TRUE(Until([&] { return Has(witness, kExtra); }));
  Run(absl::Milliseconds(200));
  const uint64_t committed = ViewOf(witness).map.version.sequence;
  StopAll();
  sim_->links().HealAll();
  Start({leader, witness});
  Run(absl::Seconds(1));
  ASSERT_GT(sim_->picture(leader).remembered->version().sequence, committed);
  ASSERT_EQ(Recover(leader), absl::OkStatus());
  EXPECT_TRUE(Until([&] { return Admits(witness, kExtra) && Admits(leader, leader); }));
  EXPECT_FALSE(Has(leader, kExtra + 1));
}

TEST_F(Memory, ARecoveryIsRefusedWhileRestartedVotersAreAMajority) {
  FormAndSort(3);
  StopAll();
  Start({0, 1});
  EXPECT_TRUE(absl::IsFailedPrecondition(Recover(0)));
  ASSERT_TRUE(Serve({0, 1}));
  EXPECT_EQ(GenerationOf(0), 1u);
}

// The request comes while the survivors' leases still run.
TEST_F(Memory, Safety08ARecoveryWaitsForTheOldLeases) {
  FormAndSort(5);
  Stop({voters_[0], voters_[1], voters_[2]});
  const absl::Time lost = sim_->scheduler().now();
  ASSERT_EQ(Recover(voters_[3]), absl::OkStatus());
  EXPECT_GE(sim_->scheduler().now() - lost, options_.node_timeout * 0.9);
  EXPECT_TRUE(Serve({voters_[3], voters_[4]}));
}

// A restarted voter has applied nothing, so its state does not tell its generation. With its old
// log it would form a majority with a voter that returns.
TEST_F(Memory, Safety02ARestartedVoterDiscardsTheAbandonedGeneration) {
  FormAndSort(5);
  StopAll();
  Start({0, 1});
  const std::set<ledger::ServerId> old = {sim_->node(0)->ledger().server(),
                                          sim_->node(1)->ledger().server()};
  ASSERT_EQ(Recover(0), absl::OkStatus());
  ASSERT_TRUE(Serve({0, 1}));
  for (const int host : {0, 1}) EXPECT_FALSE(old.contains(sim_->node(host)->ledger().server()));
}

// Each host takes its turn, so the log's founder is among them. At its second start, a host finds
// the empty folder that it created at the first.
TEST_F(Memory, Safety10ANodeThatLostItsLedgerNeverCreatesTheLogAgain) {
  FormAndSort(3);
  for (int round = 0; round < 3; ++round) {
    StopAll();
    sim_->LoseLedgerFor(round, absl::Seconds(1));
    for (int start = 0; start < 2; ++start) {
      Run(absl::Seconds(2));
      ExpectOnlyMemory({round});
      EXPECT_TRUE(sim_->picture(round).ledger_missing);
      EXPECT_FALSE(sim_->node(round)->ledger().has_log());
      if (start == 0) sim_->CrashFor(round, absl::Seconds(1));
    }
    Start({0, 1, 2});
    ASSERT_TRUE(Serve({0, 1, 2}));
    EXPECT_FALSE(sim_->picture(round).ledger_missing);
    ASSERT_TRUE(Until([&] { return sim_->node(round)->ledger().is_voter(); }));
    Run(kLong);
  }
  EXPECT_TRUE(sim_->WasNoted("ledger folder is missing"));
}

TEST_F(Memory, Safety10VotersWithoutTheirLedgerDoNotCountAsAMajority) {
  FormAndSort(3);
  for (const int host : {1, 2}) sim_->LoseLedgerFor(host, absl::Seconds(1));
  Run(kLong);
  Start({1, 2});
  EXPECT_TRUE(sim_->picture(1).ledger_missing);
  ASSERT_EQ(Recover(1), absl::OkStatus());
  EXPECT_TRUE(Serve({0, 1, 2}));
}

TEST_F(Memory, StoredMapsRecoverAClusterThatLostAllLedgersTwice) {
  FormAndSort(3);
  for (const uint64_t generation : {2, 3}) {
    for (const int host : {0, 1, 2}) sim_->LoseLedgerFor(host, absl::ZeroDuration());
    Run(absl::Seconds(1));
    Start({0, 1, 2});
    ExpectOnlyMemory({0, 1, 2});
    ASSERT_EQ(Recover(2), absl::OkStatus());
    ASSERT_TRUE(Serve({0, 1, 2}));
    ASSERT_TRUE(Until([&] { return sim_->AllAgree() && ViewOf(0).voters.size() == 3; }));
    EXPECT_EQ(GenerationOf(0), generation);
    Run(absl::Seconds(1));
  }
}

class RandomOutage : public Memory {
 protected:
  // Hosts claim slots one by one while they crash one after the other. Returns the newest view
  // that each host had for long enough to store it.
  std::vector<ledger::View> CrashDuringChanges(sim::Random& random, std::vector<int> order) {
    std::vector<ledger::View> known(order.size());
    auto slot = static_cast<slots::Slot>(kExtra * kRange);
    while (!order.empty()) {
      for (const int host : order) known[host] = ViewOf(host);
      Run(absl::Milliseconds(150));
      for (uint64_t changes = random.Below(4); changes > 0; --changes, ++slot) {
        const int host = order[random.Below(order.size())];
        const slots::ShardInfo& shard = ShardOf(host);
        sim_->Propose(host,
                      ledger::SlotsAssigned{shard.id, shard.epoch, slots::SlotSet::Of(slot, slot)},
                      nullptr);
        Run(absl::Microseconds(random.Below(random.Percent(70) ? 2'000 : 1'000'000)));
      }
      Stop({order.back()});
      order.pop_back();
    }
    return known;
  }

  // All survivors get the request at about the same time.
  void RecoverOnAll(sim::Random& random, const std::vector<int>& survivors) {
    auto answers = std::make_shared<std::vector<absl::Status>>();
    for (const int host : survivors) {
      sim_->RecoverQuorum(host, [answers](const absl::Status& one) { answers->push_back(one); });
      Run(absl::Microseconds(random.Below(2'000)));
    }
    ASSERT_TRUE(Until([&] { return answers->size() == survivors.size(); }));
    // Competing requests may all give up. A single one succeeds.
    if (std::count(answers->begin(), answers->end(), absl::OkStatus()) == 0) {
      Recover(survivors[0]).IgnoreError();
    }
  }

  void RunSeed(uint64_t seed) {
    sim::Random random(seed);
    options_.seed = seed;
    FormAndSort(random.Percent(30) ? 3 : 7);
    std::vector<int> order = voters_;
    order.insert(order.end(), others_.begin(), others_.end());
    std::shuffle(order.begin(), order.end(), random);
    const std::vector<ledger::View> known = CrashDuringChanges(random, order);
    std::shuffle(voters_.begin(), voters_.end(), random);
    std::vector<int> survivors = voters_;
    survivors.resize(random.Below(voters_.size() / 2 + 1));
    for (const int host : others_) {
      if (random.Percent(60)) survivors.push_back(host);
    }
    if (survivors.empty()) survivors.push_back(voters_[0]);
    for (const int host : survivors) {
      if (random.Percent(20)) sim_->LoseLedgerFor(host, absl::ZeroDuration());
    }
    Start(survivors);
    ExpectOnlyMemory(survivors);
    RecoverOnAll(random, survivors);
    ASSERT_TRUE(Serve(survivors));
    for (const int host : survivors) {
      EXPECT_EQ(GenerationOf(host), 2u);
      for (const slots::ShardInfo& shard : known[host].map.shards) {
        EXPECT_TRUE(ViewOf(host).FindShard(shard.id)->slots.ContainsAll(shard.slots));
      }
    }
    EXPECT_EQ(sim_->scheduler().status(), absl::OkStatus());
  }
};

TEST_F(RandomOutage, Safety27SurvivorsServeNothingUntilOneRecoveryKeepsAllThatTheyKnew) {
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(60);
  for (uint64_t seed = seeds.first; seed < seeds.end() && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed=" + std::to_string(seed));
    RunSeed(seed);
  }
}

}  // namespace
}  // namespace slotmesh::node

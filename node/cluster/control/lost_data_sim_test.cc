// Shards that are given up, and primaries that restart empty, among whole control nodes. ControlSim
// checks after every event that no slot has two writers.
#include <optional>

#include "absl/random/distributions.h"
#include "gossip/sim/seeds.h"
#include "gtest/gtest.h"
#include "node/cluster/control/testing/control_safety_fixture.h"
#include "node/cluster/policy/empty_primary.h"
#include "node/cluster/policy/lost_shard.h"

namespace slotmesh::node {
namespace {

constexpr absl::Duration kForGood = absl::Hours(1);

class LostDataSim : public ControlSafety, public testing::WithParamInterface<uint64_t> {
 protected:
  LostDataSim() : random_(GetParam()) { options_.seed = GetParam(); }

  int Pick(int count) { return absl::Uniform(random_, 0, count); }
  absl::Duration UpTo(int millis) { return absl::Milliseconds(1 + Pick(millis)); }
  absl::Status Decide(int host, const ledger::Change& change) {
    const auto outcome = std::make_shared<std::optional<absl::Status>>();
    sim_->Propose(host, change, [outcome](const absl::Status& status) { *outcome = status; });
    EXPECT_TRUE(Until([&] { return outcome->has_value(); }));
    return outcome->value_or(absl::UnknownError("no outcome"));
  }
  // The next step as `host` plans it if it takes `victim` for dead, rightly or not.
  std::optional<ledger::Change> NextStep(int host, const slots::NodeId& victim) {
    ClusterPicture picture = sim_->picture(host);
    picture.has_majority = true;
    for (PeerHealth& peer : picture.peers) {
      if (peer.node == victim) peer.state = gossip::State::kDead;
    }
    const auto step = NextStepToGiveUp(picture, sim_->IdOf(host), /*own_keys=*/0, victim);
    EXPECT_TRUE(step.ok()) << step.status();
    return step.value_or(std::nullopt);
  }

  sim::Random random_;
};

TEST_P(LostDataSim, Safety08AGivenUpShardStopsBeforeItsSlotsAreServedAgain) {
  Form(5);
  const int victim = Pick(5);
  const int heir = (victim + 1 + Pick(4)) % 5;
  const ledger::NodeBoot process = ProcessOf(victim, heir);
  ASSERT_TRUE(Admits(victim, victim));
  Cut(victim);
  Run(UpTo(1000));  // The victim's lease is still valid when the operator acts.
  for (int tries = 0; tries < 10; ++tries) {
    const std::optional<ledger::Change> step = NextStep(heir, process.node);
    if (!step.has_value()) break;
    Decide(heir, *step).IgnoreError();
    Run(options_.engine_lag_max);
  }
  Claim(heir, victim);
  ASSERT_TRUE(Until([&] { return Admits(heir, victim); }));
  EXPECT_TRUE(sim_->Admitted(victim).empty());
  if (Pick(2) == 0) {
    EXPECT_EQ(Decide(heir, ledger::MemberLeft{process, true}), absl::OkStatus());
  }

  const bool restarts = Pick(2) == 0;
  if (restarts) sim_->CrashFor(victim, UpTo(1000));
  sim_->links().HealAll();
  const auto serves = [&] {
    if (restarts) sim_->AcceptEmpty(victim);  // It has loaded its files.
    return !sim_->Admitted(victim).empty();
  };
  EXPECT_FALSE(Until(serves, absl::Seconds(15)));
  EXPECT_TRUE(Admits(heir, victim));
}

TEST_P(LostDataSim, Safety14AnEmptyPrimaryServesOnlyWhenNoReplicaCanHoldKeys) {
  enum Fate { kKeepsRunning, kStale, kReturnsEmpty, kReturnsWithFiles, kRemoved, kFates };
  constexpr int kPrimary = 1;
  constexpr int kReplica = 3;
  const auto fate = static_cast<Fate>(GetParam() % kFates);
  FormWithReplica(/*offset=*/100);
  const ledger::NodeBoot replica = ProcessOf(kReplica, 0);
  const bool restarts = fate == kReturnsEmpty || fate == kReturnsWithFiles;
  if (fate == kStale) sim_->SetOffset(kReplica, 0, /*held_keys=*/7);
  if (restarts || fate == kRemoved) sim_->CrashFor(kReplica, restarts ? UpTo(20'000) : kForGood);
  Run(absl::Seconds(1));
  sim_->CrashFor(kPrimary, UpTo(1000));
  Run(absl::Milliseconds(1));

  EmptyPrimary machine;
  bool may_hold_keys = true;
  int ticks_of_loading = Pick(60);
  const int removal_tick = 150 + Pick(100);
  const auto is_served = [&] { return Admits(kPrimary, 1) || Admits(kReplica, 1); };
  for (int tick = 0; tick < 600 && !is_served(); ++tick) {
    if (restarts && sim_->node(kReplica) != nullptr && --ticks_of_loading < 0) {
      may_hold_keys = fate == kReturnsWithFiles;
      sim_->SetOffset(kReplica, 0, /*held_keys=*/may_hold_keys ? 7 : 0);
    }
    if (fate == kRemoved && tick == removal_tick) {
      may_hold_keys = false;
      EXPECT_EQ(Decide(0, ledger::MemberLeft{replica, true}), absl::OkStatus());
    }
    Run(absl::Milliseconds(100));
    if (sim_->node(kPrimary) == nullptr) continue;
    const EmptyPrimary::Output out = machine.Step(
        sim_->picture(kPrimary), {sim_->IdOf(kPrimary), sim_->BootOf(kPrimary)}, 100L * tick);
    ASSERT_FALSE(out.serve && may_hold_keys) << "fate " << fate << ", tick " << tick;
    if (out.serve) sim_->AcceptEmpty(kPrimary);
    if (out.hand_over.has_value()) sim_->Propose(kPrimary, *out.hand_over, nullptr);
  }
  EXPECT_TRUE(Admits(may_hold_keys ? kReplica : kPrimary, 1)) << "fate " << fate;
}

INSTANTIATE_TEST_SUITE_P(Seeds, LostDataSim,
                         testing::Range(sim::Seeds::FromEnvironment(20).first,
                                        sim::Seeds::FromEnvironment(20).end()),
                         testing::PrintToStringParamName());

}  // namespace
}  // namespace slotmesh::node

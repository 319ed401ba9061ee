// LeaseMachine alone, against the real ledger::State and an engine whose picture lags behind.
#include <algorithm>
#include <deque>
#include <random>
#include <vector>

#include "absl/random/distributions.h"
#include "gtest/gtest.h"
#include "node/cluster/control/lease_machine.h"
#include "node/cluster/control/testing/machine_sim.h"

namespace slotmesh::node::machine_sim {
namespace {

constexpr absl::Duration kLeaseTick = absl::Milliseconds(300);  // A tenth of the node timeout.
constexpr int kSlots = 16;

// Node 0 leads shard 0, which exchanges slots with shard 1.
class Primary {
 public:
  explicit Primary(int seed) : random_(seed) {
    log_.AddPrimary(0, 0, slots::SlotSet::Of(0, kSlots / 2 - 1));
    log_.AddPrimary(1, 1, slots::SlotSet::Of(kSlots / 2, kSlots - 1));
    Step(/*new_tenure=*/false);
    engine_ = pictures_.front();
  }

  void Disturb() {
    now_ += kLeaseTick;
    const auto slot = static_cast<slots::Slot>(absl::Uniform(random_, 0, kSlots));
    const int event = absl::Uniform(random_, 0, 8);
    if (event == 0) {
      const bool held = deadline_ != absl::InfinitePast();
      deadline_ = absl::InfinitePast();
      Step(/*new_tenure=*/held);
    } else if (event > 4) {
      deadline_ = now_ + kNodeTimeout;
      Step(/*new_tenure=*/false);
    } else if (!log_.shard(0).slots.Contains(slot)) {
      log_.MustApply(Reassign(slot, 1, 0));
      Step(/*new_tenure=*/false);
    } else if (event == 1) {
      log_.MustApply(Reassign(slot, 0, 1));  // Another node proposed it, so there is no fence.
      Step(/*new_tenure=*/true);
    } else if (event == 2) {
      Move(slot);
    } else {
      GiveAway(slot, /*refused=*/event == 3);
    }
    while (!pictures_.empty() && absl::Bernoulli(random_, 0.5)) {
      engine_ = pictures_.front();
      pictures_.pop_front();
      CheckWrites();
    }
  }

  int admitted() const { return admitted_; }

 private:
  struct Picture {
    slots::SlotSet slots;
    uint64_t tenure = 0;
    slots::SlotSet fenced;  // The engine fences these slots until it has this picture.
  };

  ControlFacts Facts() const { return log_.Facts(now_, NodeOf(0), peers_, local_); }
  ledger::SlotsReassigned Reassign(slots::Slot slot, int from, int to) const {
    return {slots::SlotSet::Of(slot, slot), ShardOf(from), log_.shard(from).epoch, ShardOf(to),
            log_.shard(to).epoch};
  }
  void GiveAway(slots::Slot slot, bool refused) {
    const ledger::SlotsReassigned change = Reassign(slot, 0, 1);
    machine_.OnProposed(Facts(), {++tickets_, change});
    Step(/*new_tenure=*/false);
    if (!refused) log_.MustApply(change);
    machine_.OnDecided(tickets_);
    Step(/*new_tenure=*/false, change.slots);
  }
  void Move(slots::Slot slot) {
    const auto plan = slots::PlanId::Random(random_);
    const ledger::MoveSide source{ShardOf(0), log_.shard(0).epoch, 1};
    const ledger::MoveSide target{ShardOf(1), log_.shard(1).epoch, 1};
    log_.MustApply(ledger::MovePlanned{plan, slots::SlotSet::Of(slot, slot), source, target});
    Step(/*new_tenure=*/false);
    log_.MustApply(ledger::MoveCommitted{plan, source, target});
    Step(/*new_tenure=*/false, slots::SlotSet::Of(slot, slot));
  }
  void Step(bool new_tenure, const slots::SlotSet& fenced = {}) {
    const uint64_t before = machine_.tenure();
    ControlOutput out;
    const bool urgent =
        machine_.Step(Facts(), {log_.state().map(), log_.state().SharedView(), deadline_}, &out);
    if (out.lease.has_value()) lease_ = *out.lease;
    EXPECT_EQ(lease_.until, deadline_) << "SAFETY 5";
    EXPECT_EQ(lease_.tenure, before + (new_tenure ? 1 : 0)) << "SAFETY 8, 20";
    EXPECT_EQ(urgent, new_tenure);
    pictures_.push_back({log_.shard(0).slots, machine_.tenure(), fenced});
    CheckWrites();
  }
  void CheckWrites() {
    if (engine_.tenure != lease_.tenure || now_ >= lease_.until) return;
    slots::SlotSet writable = engine_.slots;
    for (const Picture& picture : pictures_) writable -= picture.fenced;
    EXPECT_TRUE((writable - log_.shard(0).slots).empty()) << "SAFETY 7";
    ++admitted_;
  }

  std::mt19937_64 random_;
  absl::Time now_ = kStart;
  Log log_;
  Peers peers_;
  LocalState local_;
  LeaseMachine machine_{{.boot = 1, .node_timeout = kNodeTimeout}};
  absl::Time deadline_ = absl::InfinitePast();  // Of the ledger's lease.
  ControlOutput::Lease lease_{0, absl::InfinitePast()};
  std::deque<Picture> pictures_;  // Published, but not yet received by the engine.
  Picture engine_;
  uint64_t tickets_ = 0;
  int admitted_ = 0;
};

TEST(LeaseMachineSim, LaggingEngineWritesOnlyToSlotsThatItOwns) {
  for (int seed = 1; seed <= 20 && !HasFailure(); ++seed) {
    SCOPED_TRACE(testing::Message() << "seed=" << seed);
    Primary primary(seed);
    for (int step = 0; step < 300 && !HasFailure(); ++step) primary.Disturb();
    EXPECT_GT(primary.admitted(), 0);
  }
}

TEST(LeaseMachineSim, Safety09NonVoterHasAMajorityWhileItHearsMostVoters) {
  Log log;
  log.MustApply(ledger::VotersChanged{{NodeOf(1), NodeOf(2), NodeOf(3), NodeOf(4), NodeOf(5)}});
  const LeaseInput input{log.state().map(), log.state().SharedView()};
  const LocalState local;
  for (int seed = 1; seed <= 20 && !HasFailure(); ++seed) {
    SCOPED_TRACE(testing::Message() << "seed=" << seed);
    std::mt19937_64 random(seed);
    Peers peers;
    LeaseMachine machine({.boot = 1, .node_timeout = kNodeTimeout});
    for (absl::Time now = kStart; now < kStart + 500 * kLeaseTick && !HasFailure();
         now += kLeaseTick) {
      int heard = 0;
      for (const slots::NodeId& voter : log.view().voters) {
        if (absl::Bernoulli(random, 0.07)) peers.Hear(now, {.node = voter, .boot = 1});
        if (peers.LastHeard(voter) > now - kNodeTimeout) ++heard;
      }
      ControlFacts facts = log.Facts(now, NodeOf(0), peers, local);
      facts.leadership = {};
      const bool before = machine.has_majority();
      ControlOutput out;
      EXPECT_EQ(machine.Step(facts, input, &out), before != (heard >= 3));
      EXPECT_EQ(machine.has_majority(), heard >= 3);
      EXPECT_GT(machine.NextDeadline(), now);
    }
  }
}

TEST(LeaseMachineSim, Safety09LeaderLosesItsMajorityOneTimeoutAfterItsLastRound) {
  const Log log;
  const Peers peers;
  const LocalState local;
  const LeaseInput input{
      .map = log.state().map(), .view = log.state().SharedView(), .majority_round = kStart};
  LeaseMachine machine({.boot = 1, .node_timeout = kNodeTimeout});
  ControlOutput out;
  EXPECT_TRUE(machine.Step(log.Facts(kStart + kLeaseTick, NodeOf(0), peers, local), input, &out));
  EXPECT_EQ(machine.NextDeadline(), kStart + kNodeTimeout);
  EXPECT_TRUE(machine.Step(log.Facts(kStart + kNodeTimeout, NodeOf(0), peers, local), input, &out));
  EXPECT_FALSE(machine.has_majority());
}

}  // namespace
}  // namespace slotmesh::node::machine_sim

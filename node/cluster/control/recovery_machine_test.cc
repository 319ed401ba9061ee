#include "node/cluster/control/recovery_machine.h"

#include <gtest/gtest.h>

#include <vector>

#include "gossip/sim/random.h"
#include "node/cluster/control/testing/machine_sim.h"

namespace slotmesh::node::machine_sim {
namespace {

TEST(RecoveryMachineTest, TheSurveyAsksEveryMemberEvenIfTheFirstQuestionsHang) {
  Log log;
  log.AddPrimary(0, 0, slots::SlotSet::Of(0, 9));
  std::vector<KnownPeer> members(RecoveryMachine::kOpenQuestionsMax + 1, {NodeOf(1), "lost:1"});
  members.back() = {NodeOf(2), "survivor:1"};
  sim::Random random(1);
  uint64_t last_ask = 0;
  RecoveryMachine machine({}, kStart, random, last_ask);
  const Peers peers;
  const LocalState local;
  ControlOutput out;
  const auto step = [&](absl::Time now) {
    EXPECT_FALSE(
        machine.Step({log.Facts(now, NodeOf(0), peers, local), [] { return StandingAnswer(); },
                      [&] { return members; }, [](const slots::NodeId&) { return false; }},
                     &out));
  };
  machine.Request(kStart, {.ticket = 1}, &out);
  step(kStart);
  const absl::Time late = kStart + 2 * RecoveryMachine::kSurveyTime;
  step(late);
  ASSERT_EQ(out.asks.size(), RecoveryMachine::kOpenQuestionsMax);
  machine.OnAnswered(late, {out.asks[0].ask, absl::DeadlineExceededError("no answer")}, &out);
  step(late);
  EXPECT_EQ(out.asks.back().address, "survivor:1");
  EXPECT_TRUE(out.decided.empty());
}

}  // namespace
}  // namespace slotmesh::node::machine_sim

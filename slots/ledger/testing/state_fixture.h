// The fixture of the tests that apply entries to one ledger::State.
#ifndef SLOTMESH_SLOTS_LEDGER_TESTING_STATE_FIXTURE_H_
#define SLOTMESH_SLOTS_LEDGER_TESTING_STATE_FIXTURE_H_

#include <cstdint>
#include <string>

#include "gtest/gtest.h"
#include "slots/ledger/state.h"
#include "slots/ledger/testing/change_name.h"
#include "slots/ledger/testing/random_entries.h"
#include "slots/ledger/testing/refusal_name.h"

namespace slotmesh::ledger::testing {

inline constexpr BootId kBoot = 10;
inline constexpr BootId kNewBoot = 11;

// A state that takes changes one after another, each as a proposal of its own.
class StateTest : public ::testing::Test {
 protected:
  ApplyResult Do(const Change& change) { return state_.Apply({{Node(99), 1, ++counter_}, change}); }
  void Must(const Change& change) {
    const ApplyResult result = Do(change);
    EXPECT_TRUE(result.ok()) << ChangeName(change) << ": " << result.message;
    state_.CheckInvariants();
  }
  // The change is refused for that reason, and leaves everything as it was. Returns the message.
  std::string Refused(const Change& change, Refusal refusal) {
    const View before = state_.view();
    const ApplyResult result = Do(change);
    EXPECT_EQ(RefusalName(result.refusal), RefusalName(refusal)) << result.message;
    EXPECT_FALSE(result.message.empty());
    EXPECT_EQ(state_.view(), before);
    return result.message;
  }
  // Nodes 1 to 3; shard 1 (primary 1, replica 2 in sync) owns 0-99, shard 2 (primary 3) owns
  // 100-199.
  void Form() {
    Must(LogCreated{Log(1), absl::FromUnixSeconds(100), 1});
    for (uint64_t n = 1; n <= 3; ++n) Must(MemberJoined{Info(n), kBoot});
    Must(ShardCreated{Shard(1), {Node(1), kBoot}});
    Must(ShardCreated{Shard(2), {Node(3), kBoot}});
    Must(ReplicaAssigned{{Node(2), kBoot}, Shard(1), Epoch(1)});
    Must(InSyncChanged{Shard(1), 1, 1, {{Node(1), kBoot}, {Node(2), kBoot}}});
    Must(SlotsAssigned{Shard(1), 1, slots::SlotSet::Of(0, 99)});
    Must(SlotsAssigned{Shard(2), 2, slots::SlotSet::Of(100, 199)});
  }
  const slots::ShardInfo& ShardOf(uint64_t n) { return *state_.view().FindShard(Shard(n)); }
  MoveSide Side(uint64_t n) { return {Shard(n), ShardOf(n).epoch, ShardOf(n).primary_boot}; }
  MovePlanned MoveOf10To19() { return {Plan(1), slots::SlotSet::Of(10, 19), Side(1), Side(2)}; }
  MoveCommitted CommitOf(const MovePlanned& plan) { return {plan.plan, plan.source, plan.target}; }
  void Restart(uint64_t n) { Must(MemberUpdated{Info(n), kNewBoot, kBoot}); }

  State state_;
  uint64_t counter_ = 0;
};

}  // namespace slotmesh::ledger::testing

#endif  // SLOTMESH_SLOTS_LEDGER_TESTING_STATE_FIXTURE_H_

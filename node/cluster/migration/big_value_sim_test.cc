// Moves of big values, which go in parts, while clients change them: nobody waits or sees
// half a value, and the target gets exactly what the source had when it fenced.
#include "gossip/sim/seeds.h"
#include "gtest/gtest.h"
#include "node/cluster/migration/testing/big_value_requests.h"
#include "node/cluster/migration/testing/move_writers.h"
#include "slots/base/strings.h"
#include "slots/hash_slot.h"

namespace slotmesh::node {
namespace {

slots::SlotSet BigValueSlots() {
  slots::SlotSet slots;
  slots.Add(slots::HashSlot("a"));
  slots.Add(slots::HashSlot("b"));
  return slots;
}

class BigValueSim : public testing::TestWithParam<int> {};

// With an odd seed, a write may hand the snapshot to a child.
void MoveBigValueOnce(uint64_t seed, int* forks) {
  SCOPED_TRACE(testing::Message() << "seed=" << seed);
  MoveWorld world(seed);
  if (seed % 2 == 1) world.node(1).snapshot_limits.burst_weight = world.Below(20'000);
  BigValueRequests requests(world.random());
  MoveWriters writers(world, {"a", "b", "x"}, [&](std::string_view tag, UnixMillis now) {
    return requests.Next(tag, now);
  });
  for (uint32_t i = world.Below(1500); i > 0; --i) writers.WriteOne();
  MoveUnderWrites(world, writers, BigValueSlots());
  EXPECT_EQ(writers.waits(), 0);
  *forks += world.node(1).forks;
}

TEST_P(BigValueSim, TargetHasExactlyWhatTheSourceHadAtTheFence) {
  constexpr uint64_t kSeedsPerCase = 50;
  int forks = 0;
  for (uint64_t i = 0; i < kSeedsPerCase; ++i) {
    MoveBigValueOnce(static_cast<uint64_t>(GetParam()) * kSeedsPerCase + i, &forks);
    if (HasFatalFailure() || HasNonfatalFailure()) return;
  }
  EXPECT_GT(forks, 0);
}

INSTANTIATE_TEST_SUITE_P(Seeds, BigValueSim,
                         testing::Range(0,
                                        static_cast<int>(sim::Seeds::FromEnvironment(10).count)));

TEST(BigValueMove, AMoveGivenUpMidwayLeavesNothingAtTheTarget) {
  int midway = 0;
  int given_up = 0;
  for (uint64_t seed = 1; seed <= 200 && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE(testing::Message() << "seed=" << seed);
    MoveWorld world(seed);
    MoveNode& source = world.node(1);
    const auto client = source.Connect();
    const auto admin = source.Connect();
    for (int i = 0; i < 300; ++i) client->Run(StrCat("HSET {a}h field", i, " value", i));
    const slots::PlanId plan = world.Plan(BigValueSlots(), 1, 2);
    source.snapshot_limits.burst_weight = seed % 2 == 0 ? 0 : SnapshotLimits().burst_weight;
    for (int i = 0; i < 200 && source.snapshots.running() == 0; ++i) {
      if (!world.control().RunOne()) world.Tick();
    }
    const bool walks = source.snapshots.running() > 0;
    if (walks) {
      EXPECT_EQ(client->Run("HSET {a}h field0 new"), ":0\r\n");
    }
    for (uint32_t i = world.Below(3); i > 0; --i) world.control().RunOne();
    admin->Run("CLUSTER CANCELSLOTMIGRATIONS");
    ASSERT_TRUE(world.RunUntil([&] {
      return world.FindFinished(plan) != nullptr && !client->waits() && !source.manager->active() &&
             !world.node(2).manager->active();
    }));
    const bool committed = world.FindFinished(plan)->committed;
    midway += walks && !committed;
    given_up += !committed;
    EXPECT_EQ(world.node(committed ? 2 : 1).Connect()->Run("HLEN {a}h"), ":300\r\n");
    EXPECT_EQ(world.node(committed ? 1 : 2).keyspace().size(), 0);
  }
  EXPECT_GT(midway, 10);
  EXPECT_GT(given_up, 20);
}

// Else a replica that is a little slower would lose its connection over a big move.
TEST(BigValueMove, TheStreamWaitsForFilesAndReplicas) {
  MoveWorld world(1);
  MoveNode& source = world.node(1);
  MoveNode& target = world.node(2);
  KeptCopy file(target);
  target.is_durable = [&](uint64_t offset) { return file.Has(offset); };
  const auto client = source.Connect();
  for (int i = 0; i < 2000; ++i) {
    client->Run(StrCat("HSET {a}h field", i, " ", std::string(1000, 'v')));
  }
  const slots::PlanId plan = world.Plan(BigValueSlots(), 1, 2);
  const auto staged = [&] {
    size_t bytes = 0;
    for (const KeptCopy::Line& line : file.lines()) bytes += line.words.back().size();
    return bytes;
  };
  EXPECT_FALSE(world.RunUntil([&] { return staged() > 500'000; }, absl::Seconds(5)));
  EXPECT_GT(staged(), 0);
  ASSERT_TRUE(world.RunUntil([&] {
    file.Keep(1);
    return world.FindFinished(plan) != nullptr;
  }));
  EXPECT_TRUE(world.FindFinished(plan)->committed);
  EXPECT_GT(staged(), 2'000'000);
}

}  // namespace
}  // namespace slotmesh::node

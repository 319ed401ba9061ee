#include "node/cluster/migration/testing/move_writers.h"

#include <optional>
#include <thread>
#include <utility>

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

constexpr int kStepsMax = 200000;

// One random thing.
void Happen(MoveWorld& world, MoveWriters& writers) {
  const uint32_t what = world.Below(16);
  if (what == 0) {
    world.Advance(absl::Milliseconds(world.Below(40)));
  } else if (what == 1) {
    world.Tick();
  } else if (what == 2) {
    if (world.Below(4) == 0) world.node(1).Expire();
  } else if (what < 10) {
    writers.WriteOne();
  } else {
    world.control().RunOne();
  }
}

}  // namespace

MoveWriters::MoveWriters(MoveWorld& world, std::vector<std::string_view> tags, Requests requests,
                         const std::vector<int>& databases)
    : world_(world), tags_(std::move(tags)), requests_(std::move(requests)) {
  for (const int database : databases) clients_.push_back(world.node(1).Connect(database));
}

void MoveWriters::WriteOne() {
  MoveClient& client = *clients_[world_.Below(clients_.size())];
  if (client.waits()) return;
  client.TakeReply();
  const std::string_view tag = tags_[world_.Below(tags_.size())];
  const UnixMillis now = world_.node(1).engine().now_ms;
  const bool fenced = !world_.node(1).state.fenced().empty();
  if (world_.Below(8) != 0) {
    client.Run(requests_(tag, now));
  } else {
    client.Run("MULTI");
    for (uint32_t i = world_.Below(5); i > 0 && !client.waits(); --i) {
      client.Run(requests_(tag, now));
    }
    if (!client.waits()) client.Run("EXEC");
  }
  waits_ += client.waits() && !fenced;
}

void MoveUnderWrites(MoveWorld& world, MoveWriters& writers, const slots::SlotSet& slots) {
  MoveNode& source = world.node(1);
  MoveNode& target = world.node(2);
  const slots::PlanId plan = world.Plan(slots, 1, 2);
  std::optional<Content> at_fence;
  bool moved = false;
  for (int step = 0; step < kStepsMax && !moved; ++step) {
    Happen(world, writers);
    // A child takes real time, which must not use up the steps.
    const ChangeGuard* const guard = source.keyspace().change_guard();
    while (step % 256 == 0 && guard != nullptr && guard->SharesEntries()) {
      world.Tick();
      world.control().RunOne();
      std::this_thread::yield();
    }
    if (!source.state.fenced().empty() && !at_fence) at_fence = source.ContentOf(slots);
    moved = target.state.IsMine(*slots.First());
    ASSERT_TRUE(moved || target.keyspace().size() == 0);
    if (at_fence && step % 16 == 0 && source.state.IsMine(*slots.First())) {
      ASSERT_EQ(source.ContentOf(slots), *at_fence);
    }
    if (step % 1024 == 0) world.CheckInvariants();
  }
  ASSERT_TRUE(moved) << source.log.lines.back() << "\n" << target.log.lines.back();
  ASSERT_TRUE(at_fence.has_value());
  EXPECT_EQ(target.ContentOf(slots), *at_fence) << "at the fence:\n"
                                                << Describe(*at_fence) << "at the target:\n"
                                                << Describe(target.ContentOf(slots));
  writers.Stop();
  ASSERT_TRUE(
      world.RunUntil([&] { return !source.manager->active() && !target.manager->active(); }));
  EXPECT_TRUE(source.ContentOf(slots).empty());
  EXPECT_TRUE(source.state.fenced().empty());
  EXPECT_EQ(source.Record(plan)->stage, MoveStage::kSuccess);
  EXPECT_EQ(target.Record(plan)->stage, MoveStage::kSuccess);
  EXPECT_EQ(source.history.totals().fence.count(), 1);
  world.CheckInvariants();
}

}  // namespace slotmesh::node

#include "gossip/bus/grpc_tasks.h"

#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include "absl/synchronization/notification.h"
#include "gtest/gtest.h"

#ifdef SLOTMESH_HAS_TASK_ENGINE

namespace slotmesh::bus {
namespace {

using grpc_event_engine::experimental::EventEngine;

TEST(TaskEngine, RunsTasksInTheOrderOfTheirDueTimes) {
  const auto engine = MakeTaskEngine();
  std::string order;
  absl::Notification all_added;
  absl::Notification done;
  engine->Run([&] { all_added.WaitForNotification(); });
  engine->RunAfter(EventEngine::Duration::max(), [&] { order += "never"; });
  engine->Run([&] { order += "a"; });
  engine->Run([&] { order += engine->IsWorkerThread() ? "b" : "?"; });
  engine->RunAfter(std::chrono::milliseconds(5), [&] { done.Notify(); });
  all_added.Notify();
  done.WaitForNotification();
  EXPECT_EQ(order, "ab");
  EXPECT_FALSE(engine->IsWorkerThread());
}

TEST(TaskEngine, CancelReleasesOnlyATaskThatHasNotStarted) {
  const auto engine = MakeTaskEngine();
  const auto held = std::make_shared<int>();
  const EventEngine::TaskHandle waiting = engine->RunAfter(std::chrono::hours(1), [held] {});
  EXPECT_TRUE(engine->Cancel(waiting));
  EXPECT_EQ(held.use_count(), 1);
  EXPECT_FALSE(engine->Cancel(waiting));
  absl::Notification ran;
  const EventEngine::TaskHandle due = engine->RunAfter({}, [&] { ran.Notify(); });
  ran.WaitForNotification();
  EXPECT_FALSE(engine->Cancel(due));
}

TEST(TaskEngine, TheDestructorRunsDueTasksAndDiscardsTheOthers) {
  int runs = 0;
  {
    const auto engine = MakeTaskEngine();
    engine->RunAfter(std::chrono::hours(1), [&] { runs += 100; });
    for (int i = 0; i < 10; ++i) engine->Run([&] { ++runs; });
  }
  EXPECT_EQ(runs, 10);
}

TEST(TaskEngine, ATaskMayDestroyTheEngine) {
  auto engine = MakeTaskEngine();
  absl::Notification added;
  absl::Notification destroyed;
  engine->Run([&] {
    added.WaitForNotification();
    engine.reset();
    destroyed.Notify();
  });
  added.Notify();
  destroyed.WaitForNotification();
  EXPECT_EQ(engine, nullptr);
}

}  // namespace
}  // namespace slotmesh::bus

#endif  // SLOTMESH_HAS_TASK_ENGINE

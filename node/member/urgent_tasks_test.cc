#include "node/member/urgent_tasks.h"

#include <gtest/gtest.h>

#include <vector>

namespace slotmesh::node {
namespace {

TEST(UrgentTasks, RunOnceWhetherTheLoopOrABusyCommandComesFirst) {
  std::vector<UrgentTasks::Task> loop;
  UrgentTasks urgent([&](UrgentTasks::Task task) { loop.push_back(std::move(task)); });
  int runs = 0;
  urgent.Post([&] { ++runs; });
  urgent.Run();
  EXPECT_EQ(runs, 1);
  urgent.Post([&] { ++runs; });
  for (const UrgentTasks::Task& task : loop) task();
  EXPECT_EQ(runs, 2);
}

TEST(UrgentTasks, AStuckEngineCollectsABoundedNumber) {
  size_t wakes = 0;
  UrgentTasks urgent([&](const UrgentTasks::Task&) { ++wakes; });
  size_t runs = 0;
  for (size_t i = 0; i < 2 * UrgentTasks::kWaitingMax; ++i) urgent.Post([&] { ++runs; });
  urgent.Run();
  EXPECT_EQ(runs, UrgentTasks::kWaitingMax);
  EXPECT_EQ(wakes, 1u);
}

}  // namespace
}  // namespace slotmesh::node

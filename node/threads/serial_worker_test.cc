#include "node/threads/serial_worker.h"

#include <chrono>
#include <future>

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

TEST(SerialWorkerTest, RunsAllTasksInOrderBeforeItEnds) {
  for (const int linger_seconds : {0, 86'400}) {
    int done = 0;
    {
      SerialWorker worker{std::chrono::seconds(linger_seconds)};
      for (int i = 0; i < 1000; ++i) {
        worker.Post([&done, i] { EXPECT_EQ(done++, i); });
        if (i % 100 == 0) worker.WaitUntilIdle();
      }
    }
    EXPECT_EQ(done, 1000);
  }
}

TEST(SerialWorkerTest, ARunningTaskIsPending) {
  std::promise<void> begun;
  std::promise<void> released;
  SerialWorker worker{std::chrono::seconds(0)};
  worker.Post([&] {
    begun.set_value();
    released.get_future().wait();
  });
  begun.get_future().wait();
  EXPECT_EQ(worker.pending(), 1U);
  released.set_value();
  worker.WaitUntilIdle();
  EXPECT_EQ(worker.pending(), 0U);
}

}  // namespace
}  // namespace slotmesh::node

#include "node/threads/lazy_thread.h"

#include <sched.h>

#include <semaphore>
#include <thread>

#include "gtest/gtest.h"
#include "node/threads/pinning.h"

namespace slotmesh::node {
namespace {

int AllowedProcessors() {
  cpu_set_t processors;
  EXPECT_EQ(sched_getaffinity(0, sizeof(processors), &processors), 0);
  return CPU_COUNT(&processors);
}

TEST(LazyThread, RunsItsBodyOnlyWhenStarted) {
  int runs = 0;
  LazyThread thread([&] { ++runs; });
  for (int starts = 0; starts < 3; ++starts) {
    thread.Join();
    EXPECT_EQ(runs, starts);
    EXPECT_TRUE(thread.Start());
  }
}

TEST(LazyThread, StartsDuringARunCauseOneMoreRun) {
  std::binary_semaphore began(0);
  std::binary_semaphore may_end(0);
  int runs = 0;
  LazyThread thread([&] {
    if (++runs > 1) return;
    began.release();
    may_end.acquire();
  });
  EXPECT_TRUE(thread.Start());
  began.acquire();
  EXPECT_TRUE(thread.Start());
  EXPECT_TRUE(thread.Start());
  may_end.release();
  thread.Join();
  EXPECT_EQ(runs, 2);
}

TEST(LazyThread, KeepsTheProcessorsOfItsConstruction) {
  int seen = 0;
  {
    LazyThread thread([&] { seen = AllowedProcessors(); });
    std::thread([&] {
      cpu_set_t one;
      CPU_ZERO(&one);
      CPU_SET(sched_getcpu(), &one);
      ASSERT_TRUE(PinThisThread(one));
      EXPECT_TRUE(thread.Start());
    }).join();
  }
  EXPECT_EQ(seen, AllowedProcessors());
}

}  // namespace
}  // namespace slotmesh::node

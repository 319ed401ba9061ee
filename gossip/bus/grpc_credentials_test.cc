#include "gossip/bus/grpc_credentials.h"

#include <gtest/gtest.h>
#include <sys/resource.h>

#include <barrier>
#include <cerrno>
#include <cstdlib>
#include <thread>

#include "absl/synchronization/mutex.h"

namespace slotmesh::bus {
namespace {

// Without descriptors, an attempt to read any file leaves EMFILE in errno.
[[noreturn]] void ExitWithZeroIfWaitingForAMutexOpensNoFile() {
  const auto channel = CreateChannel("127.0.0.1:1", /*texts=*/nullptr, {});  // Never connects.
  const rlimit no_descriptors = {};
  if (setrlimit(RLIMIT_NOFILE, &no_descriptors) != 0) std::_Exit(2);

  absl::Mutex mutex;
  std::barrier round(2);
  const auto contend = [&] {
    for (int i = 0; i < 100; ++i) {
      round.arrive_and_wait();
      errno = 0;
      const absl::MutexLock lock(&mutex);
      if (errno == EMFILE) std::_Exit(1);
      std::this_thread::yield();  // Lets the other thread find the mutex locked.
    }
  };
  std::thread other(contend);
  contend();
  other.join();
  std::_Exit(0);
}

// It needs a new process, because Abseil reads its files only once.
TEST(CreateChannelDeathTest, AMutexKeepsTheErrnoOfAConnectEvenWithoutSys) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  EXPECT_EXIT(ExitWithZeroIfWaitingForAMutexOpensNoFile(), testing::ExitedWithCode(0), "");
}

}  // namespace
}  // namespace slotmesh::bus

#include "gossip/bus/grpc_credentials.h"

#include <gtest/gtest.h>
#include <sys/resource.h>

#include <cerrno>
#include <chrono>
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
  mutex.Lock();
  int error = 0;
  std::thread waiter([&] {
    errno = 0;
    const absl::MutexLock lock(&mutex);
    error = errno;
  });
  // Nothing tells when the thread has begun to wait. A late one cannot fail the test.
  std::this_thread::sleep_for(std::chrono::milliseconds(200));
  mutex.Unlock();
  waiter.join();
  std::_Exit(error == EMFILE ? 1 : 0);
}

// It needs a new process, because Abseil reads its files only once.
TEST(CreateChannelDeathTest, AMutexKeepsTheErrnoOfAConnectEvenWithoutSys) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  EXPECT_EXIT(ExitWithZeroIfWaitingForAMutexOpensNoFile(), testing::ExitedWithCode(0), "");
}

}  // namespace
}  // namespace slotmesh::bus

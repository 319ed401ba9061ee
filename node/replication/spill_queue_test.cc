#include "node/replication/spill_queue.h"

#include <gtest/gtest.h>

#include <atomic>
#include <random>
#include <string>
#include <thread>

namespace slotmesh::node {
namespace {

class SpillQueueTest : public testing::Test, protected Log {
 protected:
  void Write(Severity /*severity*/, std::string_view /*line*/) override { ++warnings_; }
  SpillQueue::Environment In(const std::string& folder) {
    return {snapshots_, *this, [this] { ready_ = true; }, folder};
  }
  static std::weak_ptr<const void> Push(SpillQueue& queue, const std::string& bytes) {
    const auto owner = std::make_shared<const std::string>(bytes);
    queue.Push({owner, *owner});
    return owner;
  }
  // Hangs if the queue forgets to call `on_ready`.
  std::string Pop(SpillQueue& queue) {
    while (true) {
      const SpillQueue::Piece piece = queue.Pop();
      if (!piece.bytes.empty()) return std::string(piece.bytes);
      while (!ready_.exchange(false)) std::this_thread::yield();
    }
  }

  Keyspace keyspace_{{.databases = 1}};
  Journal journal_;
  Snapshots snapshots_{keyspace_, journal_};
  std::atomic<bool> ready_ = false;
  std::atomic<int> warnings_ = 0;
};

TEST_F(SpillQueueTest, KeepsTheOrderUnderRandomOperations) {
  for (uint64_t seed = 0; seed < 20; ++seed) {
    SCOPED_TRACE(testing::Message() << "seed=" << seed);
    std::mt19937_64 random(seed);
    SpillQueue queue(In(testing::TempDir()));
    std::string pushed;
    std::string popped;
    for (int i = 0; i < 300; ++i) {
      const std::string bytes(random() % 3 * (random() % 50'000), static_cast<char>(i));
      Push(queue, bytes);
      pushed += bytes;
      if (random() % 5 == 0) queue.Spill();
      if (random() % 5 == 0) std::this_thread::yield();
      while (queue.size() > 0 && random() % (2 + seed) == 0) popped += Pop(queue);
      ASSERT_EQ(queue.size(), pushed.size() - popped.size());
    }
    while (queue.size() > 0) popped += Pop(queue);
    ASSERT_TRUE(popped == pushed);
  }
  EXPECT_EQ(snapshots_.buffers().bytes(), 0U);
}

TEST_F(SpillQueueTest, ReleasesWhatItHasSpilledAndReadsBackOnlyItsHead) {
  SpillQueue queue(In(testing::TempDir()));
  const std::string bytes(10 * SpillQueue::kHeadBytesMax, 'x');
  const std::weak_ptr<const void> piece = Push(queue, bytes);
  queue.Spill();
  while (!piece.expired() && warnings_ == 0) std::this_thread::yield();
  ASSERT_EQ(warnings_, 0) << "the queue could not write to " << testing::TempDir();
  EXPECT_EQ(queue.tail_bytes(), 0U);
  EXPECT_EQ(snapshots_.buffers().spilled_bytes(), bytes.size());
  while (queue.size() > 0) {
    ASSERT_EQ(Pop(queue).find_first_not_of('x'), std::string::npos);
    ASSERT_LT(snapshots_.buffers().bytes(), 2 * SpillQueue::kHeadBytesMax);
  }
}

TEST_F(SpillQueueTest, WithoutADiskItWarnsOnceAndLosesNothing) {
  SpillQueue queue(In(testing::TempDir() + "/missing"));
  Push(queue, "one");
  queue.Spill();
  while (warnings_ == 0) std::this_thread::yield();
  Push(queue, "two");
  queue.Spill();
  EXPECT_EQ(queue.tail_bytes(), 6U);
  EXPECT_EQ(Pop(queue), "one");
  EXPECT_EQ(Pop(queue), "two");
  EXPECT_EQ(warnings_, 1);
}

}  // namespace
}  // namespace slotmesh::node

#include "node/net/spsc_queue.h"

#include <gtest/gtest.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <deque>
#include <numeric>
#include <thread>

namespace slotmesh::node {
namespace {

using Queue = SpscQueue<size_t>;

class Waker {
 public:
  ~Waker() { close(descriptor_); }
  void Wake() const { eventfd_write(descriptor_, 1); }
  void Await() const {
    eventfd_t wakes = 0;
    eventfd_read(descriptor_, &wakes);
  }

 private:
  const int descriptor_ = eventfd(0, 0);
};

std::deque<size_t> Numbers(size_t count) {
  std::deque<size_t> numbers(count);
  std::iota(numbers.begin(), numbers.end(), 0);
  return numbers;
}

TEST(SpscQueueTest, ItemsThatDoNotFitStayWithTheProducer) {
  Queue queue;
  std::deque<size_t> waiting = Numbers(Queue::kCapacity + 5);
  std::deque<size_t> taken;
  const auto take = [&taken](size_t number) { taken.push_back(number); };
  queue.Publish(waiting);
  EXPECT_EQ(waiting.size(), 5U);
  EXPECT_TRUE(queue.Consume(take));
  queue.Publish(waiting);
  EXPECT_FALSE(queue.Consume(take));
  EXPECT_TRUE(queue.empty());
  EXPECT_EQ(taken, Numbers(Queue::kCapacity + 5));
}

// A lost wake-up makes this test hang.
TEST(SpscQueueTest, AProducerThatSleepsOnAFullQueueIsWoken) {
  constexpr size_t kCount = 500 * Queue::kCapacity;
  Queue queue;
  Waker room;
  Waker published;
  std::thread producer([&] {
    std::deque<size_t> waiting = Numbers(kCount);
    while (!waiting.empty()) {
      queue.Publish(waiting);
      published.Wake();
      if (!waiting.empty()) room.Await();
    }
  });
  std::deque<size_t> taken;
  while (taken.size() < kCount) {
    published.Await();
    if (queue.Consume([&taken](size_t number) { taken.push_back(number); })) room.Wake();
  }
  producer.join();
  EXPECT_TRUE(taken == Numbers(kCount));
}

}  // namespace
}  // namespace slotmesh::node

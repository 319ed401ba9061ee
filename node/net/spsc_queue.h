// A bounded queue from one producer thread to one consumer thread. Neither of them ever waits.
//
// The producer collects items in a list of its own and publishes them together. Items that
// do not fit stay in that list, and the consumer learns that it must wake the producer.
#ifndef SLOTMESH_NODE_NET_SPSC_QUEUE_H_
#define SLOTMESH_NODE_NET_SPSC_QUEUE_H_

#include <atomic>
#include <cstddef>
#include <deque>

#include "boost/lockfree/policies.hpp"
#include "boost/lockfree/spsc_queue.hpp"

namespace slotmesh::node {

template <typename Item>
class SpscQueue {
 public:
  static constexpr size_t kCapacity = 1024;

  // Producer only. Moves the first items of `waiting` into the queue, as many as fit.
  void Publish(std::deque<Item>& waiting) {
    Push(waiting);
    if (waiting.empty()) return;
    // Either the consumer sees the flag, or the second push sees the room that the consumer made.
    wants_room_.exchange(true);
    Push(waiting);
  }

  // Consumer only. Passes the queued items to `take`. Returns true if the producer has further
  // items and must be woken.
  template <typename Take>
  [[nodiscard]] bool Consume(const Take& take) {
    return ring_.consume_all(take) > 0 && wants_room_.exchange(false);
  }
  // Consumer only.
  bool empty() const { return ring_.read_available() == 0; }

 private:
  void Push(std::deque<Item>& waiting) {
    waiting.erase(waiting.begin(), ring_.push(waiting.begin(), waiting.end()));
  }

  boost::lockfree::spsc_queue<Item, boost::lockfree::capacity<kCapacity>> ring_;
  std::atomic<bool> wants_room_{false};
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_SPSC_QUEUE_H_

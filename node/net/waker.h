// Lets any thread wake one thread that waits in a Poller or in Pause(). It costs a system call only
// while that thread is not at work.
//
// Every step exchanges one atomic. So the owner sees all that preceded a Wake(), and no wake-up is
// lost.
#ifndef SLOTMESH_NODE_NET_WAKER_H_
#define SLOTMESH_NODE_NET_WAKER_H_

#include <linux/futex.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <atomic>
#include <cstdint>
#include <ctime>

#include "node/net/poller.h"

namespace slotmesh::node {

class Waker final : private Poller::Watcher {
 public:
  Waker() = default;
  ~Waker() {
    if (descriptor_ >= 0) close(descriptor_);
  }
  Waker(const Waker&) = delete;
  Waker& operator=(const Waker&) = delete;

  // Returns false if the system refuses, with the cause in errno. REQUIRES: the poller is not used
  // after the waker's destruction.
  bool AddTo(Poller& poller) {
    return descriptor_ >= 0 && poller.descriptor() >= 0 && poller.Add(descriptor_, *this);
  }

  void Wake() {
    const State before = state_.exchange(State::kWoken);
    if (before == State::kWaiting) eventfd_write(descriptor_, 1);
    if (before == State::kPaused) syscall(SYS_futex, &state_, FUTEX_WAKE_PRIVATE, 1);
  }

  // The owner calls this before it checks for work, after each poll that may consume a wake-up.
  // Returns true if Wake() was called since the owner's last call.
  bool BeginWork() { return state_.exchange(State::kWorking) == State::kWoken; }
  // Returns false if Wake() was called since BeginWork(). The owner must then work again.
  [[nodiscard]] bool EndWork() { return state_.exchange(State::kWaiting) != State::kWoken; }
  // Like EndWork(), but then sleeps until a Wake() or for `nanos`, even if a descriptor is ready.
  // REQUIRES: `nanos` is less than a second.
  void Pause(int64_t nanos) {
    if (state_.exchange(State::kPaused) == State::kWoken) return;
    const timespec timeout{.tv_sec = 0, .tv_nsec = nanos};
    syscall(SYS_futex, &state_, FUTEX_WAIT_PRIVATE, State::kPaused, &timeout);
  }

 private:
  // A futex has 32 bits.
  enum class State : uint32_t { kWaiting, kWoken, kWorking, kPaused };

  // Nobody reads the eventfd's counter, because each write makes an edge.
  void OnReady(Poller::Ready /*ready*/) override {}

  const int descriptor_ = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
  std::atomic<State> state_{State::kWaiting};
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_WAKER_H_

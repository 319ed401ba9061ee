// Decides when the engine's Asio loop runs a turn for clients: when the engine's poller has news,
// or when somebody asks.
//
// The poller's set is one descriptor of Asio's, and the sockets in it are unknown to Asio. That
// saves Asio's speculative read of each socket, which fails for a client that awaits each reply.
// But a wake-up through Asio takes three system calls, and one in the poller takes one. So after a
// turn, the trigger *stays* in the poller for further requests, while Asio's timers wait. It skips
// that ever more often while too few requests come.
//
// Engine thread only, apart from Wake().
#ifndef SLOTMESH_NODE_NET_TURN_TRIGGER_H_
#define SLOTMESH_NODE_NET_TURN_TRIGGER_H_

#include <cstdint>
#include <functional>

#include "boost/asio/io_context.hpp"
#include "boost/asio/posix/basic_stream_descriptor.hpp"
#include "node/net/poller.h"
#include "node/net/waker.h"

namespace slotmesh::node {

class TurnTrigger final : private Poller::Watcher {
 public:
  // A stay that only polls ends after so many turns, including the one before it.
  static constexpr int kTurnsMax = 8;
  // A stay that waits ends after this time.
  static constexpr int64_t kStayNanos = 1'000'000;
  // The most turns in a row without a stay.
  static constexpr int kSkipsMax = 31;

  // REQUIRES: `io` does not run after the trigger's destruction.
  TurnTrigger(boost::asio::io_context& io, Poller& poller, std::function<void()> turn);
  ~TurnTrigger();
  TurnTrigger(const TurnTrigger&) = delete;
  TurnTrigger& operator=(const TurnTrigger&) = delete;

  // Without this, a stay only polls. With it, a stay waits for requests if `may_wait` is true, and
  // ends as soon as `posts` is woken. Borrows `posts`, and becomes its owner.
  void AllowWaiting(Waker& posts, std::function<bool()> may_wait);

  // Queues a turn behind the handlers that Asio has already.
  void Post();
  // Lets Asio's other handlers run after the current turn.
  void Yield() { yields_ = true; }
  // Makes a turn begin after this call, for any thread. It bypasses Asio, which holds a mutex while
  // it wakes the engine, so that the engine would block again at once.
  // REQUIRES: a caller that polls outside a turn then calls Post(), because that poll can consume
  // the wake-up.
  void Wake() { waker_.Wake(); }

 private:
  void AwaitPoller();
  void Turn();
  void Stay();
  // Both return true if the stay has saved more than it has cost.
  bool StayPolling();
  bool StayWaiting();
  // The alarm has rung.
  void OnReady(Poller::Ready /*ready*/) override { yields_ = true; }

  boost::asio::posix::basic_stream_descriptor<boost::asio::io_context::executor_type> set_;
  Poller& poller_;
  const std::function<void()> turn_;
  Waker* posts_ = nullptr;
  std::function<bool()> may_wait_;
  // A timerfd that ends a stay. A timeout for each wait would cost as much as the stay saves.
  int alarm_ = -1;
  int skips_left_ = 0;
  int skips_ = 0;  // The last value that skips_left_ started from.
  bool posted_ = false;
  bool yields_ = false;
  Waker waker_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_TURN_TRIGGER_H_

// Decides when the engine's Asio loop runs a turn for clients: when the engine's poller has news,
// or when somebody asks.
//
// The poller's set is one descriptor of Asio's, and the sockets in it are unknown to Asio. That
// saves Asio's speculative read of each socket, which fails for a client that awaits each reply.
// A second poll right after a turn saves three system calls if it finds something, and wastes one
// if it does not. So the trigger skips it ever more often while it finds nothing.
//
// Engine thread only, apart from Wake().
#ifndef SLOTMESH_NODE_NET_TURN_TRIGGER_H_
#define SLOTMESH_NODE_NET_TURN_TRIGGER_H_

#include <functional>

#include "boost/asio/io_context.hpp"
#include "boost/asio/posix/basic_stream_descriptor.hpp"
#include "node/net/poller.h"
#include "node/net/waker.h"

namespace slotmesh::node {

class TurnTrigger {
 public:
  // Asio's other handlers wait for at most so many turns.
  static constexpr int kTurnsMax = 8;
  // The most turns in a row without a second poll.
  static constexpr int kSkipsMax = 15;

  // REQUIRES: `io` does not run after the trigger's destruction.
  TurnTrigger(boost::asio::io_context& io, Poller& poller, std::function<void()> turn);
  ~TurnTrigger();
  TurnTrigger(const TurnTrigger&) = delete;
  TurnTrigger& operator=(const TurnTrigger&) = delete;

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
  // Both return false if no turn ran.
  bool PollAndTurn();
  bool PollAgain();

  boost::asio::posix::basic_stream_descriptor<boost::asio::io_context::executor_type> set_;
  Poller& poller_;
  const std::function<void()> turn_;
  int skips_left_ = 0;
  int skips_ = 0;  // The last value that skips_left_ started from.
  bool posted_ = false;
  bool yields_ = false;
  Waker waker_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_TURN_TRIGGER_H_

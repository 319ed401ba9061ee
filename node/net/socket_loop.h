// The sockets of one thread. The caller posts messages, polls, lets the ready sockets read, and
// takes the events.
//
// Thread-compatible. The loop borrows its sockets from their links.
#ifndef SLOTMESH_NODE_NET_SOCKET_LOOP_H_
#define SLOTMESH_NODE_NET_SOCKET_LOOP_H_

#include <algorithm>
#include <cstddef>
#include <deque>
#include <variant>

#include "node/net/client_socket.h"
#include "node/net/io_loop.h"
#include "node/net/loop_state.h"
#include "node/net/poller.h"
#include "node/net/socket_messages.h"
#include "slots/base/clock.h"

namespace slotmesh::node {

class SocketLoop final : public IoLoop {
 public:
  SocketLoop(const IoSettings& settings, Clock& clock)
      : state_{.settings = settings, .clock = clock} {}

  void Post(const SocketMessage& message) override {
    std::visit([&message](const auto& what) { message.socket->Handle(what); }, message.what);
  }
  LoopState& state() override { return state_; }
  bool threaded() const override { return false; }

  Poller& poller() { return state_.poller; }
  size_t ready_count() const { return state_.ready.size(); }
  // Lets the socket read that has been ready for longest. Returns false if none is ready.
  bool ReadNext() { return ReadFirst(state_.ready); }

  // A step of a TLS handshake costs as much as a hundred requests, so handshakes have their own
  // queue.
  bool has_handshakes() const { return !state_.handshakes.empty(); }
  // Runs one step, and further ones for as long as the caller has served requests since `since_ns`.
  // So a request waits for one step, and under full load the handshakes get half of the time.
  void ShakeHands(int64_t since_ns) {
    const int64_t now_ns = state_.clock.MonotonicNanos();
    const int64_t end_ns = now_ns + std::min(now_ns - since_ns, kHandshakesNanosMax);
    size_t left = state_.handshakes.size();
    while (ReadFirst(state_.handshakes) && --left > 0 && state_.clock.MonotonicNanos() < end_ns) {
    }
  }

  std::deque<SocketEvent>& events() { return state_.events; }

 private:
  static constexpr int64_t kHandshakesNanosMax = 10'000'000;

  static bool ReadFirst(std::deque<ClientSocket*>& sockets) {
    if (sockets.empty()) return false;
    ClientSocket* socket = sockets.front();
    sockets.pop_front();
    socket->Read();
    return true;
  }

  LoopState state_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_SOCKET_LOOP_H_

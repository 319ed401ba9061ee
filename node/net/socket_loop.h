// The sockets of one thread. The caller posts messages, polls, lets the ready sockets read, and
// takes the events.
//
// Thread-compatible. The loop borrows its sockets from their links.
#ifndef SLOTMESH_NODE_NET_SOCKET_LOOP_H_
#define SLOTMESH_NODE_NET_SOCKET_LOOP_H_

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
  bool ReadNext() {
    if (state_.ready.empty()) return false;
    ClientSocket* socket = state_.ready.front();
    state_.ready.pop_front();
    socket->Read();
    return true;
  }
  std::deque<SocketEvent>& events() { return state_.events; }

 private:
  LoopState state_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_SOCKET_LOOP_H_

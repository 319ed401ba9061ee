// The sockets of one thread. The caller gives orders, polls, lets the ready sockets read, and takes
// the reports.
//
// Thread-compatible. The loop borrows its sockets from their links.
#ifndef SLOTMESH_NODE_NET_SOCKET_LOOP_H_
#define SLOTMESH_NODE_NET_SOCKET_LOOP_H_

#include <cstddef>
#include <deque>
#include <variant>

#include "node/net/client_socket.h"
#include "node/net/lane.h"
#include "node/net/poller.h"
#include "node/net/socket_home.h"
#include "node/net/socket_messages.h"
#include "node/stats/clock.h"

namespace slotmesh::node {

class SocketLoop final : public Lane {
 public:
  SocketLoop(const IoSettings& settings, Clock& clock)
      : home_{.settings = settings, .clock = clock} {}

  void Give(const Order& order) override {
    std::visit([&order](const auto& what) { order.socket->Obey(what); }, order.what);
  }
  SocketHome& home() override { return home_; }
  bool threaded() const override { return false; }

  Poller& poller() { return home_.poller; }
  size_t ready_count() const { return home_.ready.size(); }
  // Lets the socket read that has been ready for longest. Returns false if none is ready.
  bool ReadNext() {
    if (home_.ready.empty()) return false;
    ClientSocket* socket = home_.ready.front();
    home_.ready.pop_front();
    socket->Read();
    return true;
  }
  std::deque<Report>& reports() { return home_.reports; }

 private:
  SocketHome home_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_SOCKET_LOOP_H_

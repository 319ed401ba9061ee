// A lane is the engine's way to the sockets of one thread, and a link is its way to one socket.
//
// Engine thread only. With `io-threads 1` the lane is a SocketLoop, which obeys an order at once.
// Otherwise it is an IoThread, which queues the order.
#ifndef SLOTMESH_NODE_NET_LANE_H_
#define SLOTMESH_NODE_NET_LANE_H_

#include <cstddef>
#include <memory>
#include <utility>

#include "node/net/client_socket.h"
#include "node/net/socket_home.h"
#include "node/net/socket_messages.h"
#include "node/tls/tls.h"

namespace slotmesh::node {

class Lane {
 public:
  virtual ~Lane() = default;

  // Never blocks, and never calls back into the engine.
  virtual void Give(const Order& order) = 0;
  // The caller may use the home itself only while the lane's thread is stopped.
  virtual SocketHome& home() = 0;
  virtual bool threaded() const = 0;

  size_t socket_count() const { return socket_count_; }

 private:
  friend class SocketLink;
  size_t socket_count_ = 0;
};

// Owns the socket. The lane outlives the link.
class SocketLink {
 public:
  SocketLink(Connection& connection, Lane& lane, int descriptor, std::unique_ptr<TlsSession> tls)
      : lane_(&lane),
        socket_(
            std::make_unique<ClientSocket>(connection, lane.home(), descriptor, std::move(tls))) {
    ++lane_->socket_count_;
  }
  ~SocketLink() { --lane_->socket_count_; }
  SocketLink(const SocketLink&) = delete;
  SocketLink& operator=(const SocketLink&) = delete;

  template <typename What>
  void Give(const What& what) {
    lane_->Give({socket_.get(), what});
  }
  // REQUIRES: the threads of both lanes are stopped, and the old lane has obeyed all its orders.
  void MoveTo(Lane& lane) {
    --lane_->socket_count_;
    lane_ = &lane;
    ++lane_->socket_count_;
    socket_->MoveTo(lane.home());
  }

  const ClientSocket& socket() const { return *socket_; }
  bool threaded() const { return lane_->threaded(); }

 private:
  Lane* lane_;
  // A separate allocation keeps the two threads out of each other's cache lines.
  const std::unique_ptr<ClientSocket> socket_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_LANE_H_

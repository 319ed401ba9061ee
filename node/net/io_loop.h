// An IoLoop is the engine's interface to the sockets of one thread. A SocketLink is its interface
// to one socket.
//
// Engine thread only. With `io-threads 1` the loop is a SocketLoop, which handles a message at
// once. Otherwise it is an IoThread, which queues the message.
#ifndef SLOTMESH_NODE_NET_IO_LOOP_H_
#define SLOTMESH_NODE_NET_IO_LOOP_H_

#include <cstddef>
#include <memory>
#include <utility>

#include "node/net/client_socket.h"
#include "node/net/loop_state.h"
#include "node/net/socket_messages.h"
#include "node/tls/tls.h"

namespace slotmesh::node {

class IoLoop {
 public:
  virtual ~IoLoop() = default;

  // Never blocks, and never calls back into the engine.
  virtual void Post(const SocketMessage& message) = 0;
  // The caller may use the state only while the loop's thread is stopped.
  virtual LoopState& state() = 0;
  virtual bool threaded() const = 0;

  size_t socket_count() const { return socket_count_; }

 private:
  friend class SocketLink;
  size_t socket_count_ = 0;
};

// Owns the socket. The loop outlives the link.
class SocketLink {
 public:
  SocketLink(Connection& connection, IoLoop& loop, int descriptor, std::unique_ptr<TlsSession> tls)
      : loop_(&loop),
        socket_(
            std::make_unique<ClientSocket>(connection, loop.state(), descriptor, std::move(tls))) {
    ++loop_->socket_count_;
  }
  ~SocketLink() { --loop_->socket_count_; }
  SocketLink(const SocketLink&) = delete;
  SocketLink& operator=(const SocketLink&) = delete;

  template <typename What>
  void Post(const What& what) {
    loop_->Post({socket_.get(), what});
  }
  // REQUIRES: the threads of both loops are stopped, and the old loop has handled all its messages.
  void MoveTo(IoLoop& loop) {
    --loop_->socket_count_;
    loop_ = &loop;
    ++loop_->socket_count_;
    socket_->MoveTo(loop.state());
  }

  const ClientSocket& socket() const { return *socket_; }
  bool threaded() const { return loop_->threaded(); }

 private:
  IoLoop* loop_;
  // A separate allocation keeps the two threads out of each other's cache lines.
  const std::unique_ptr<ClientSocket> socket_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_IO_LOOP_H_

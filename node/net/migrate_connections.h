// Migrator's network over Asio: the connections, a timer, and the connections of a MIGRATE that
// blocks the thread.
//
// Engine thread only.
#ifndef SLOTMESH_NODE_NET_MIGRATE_CONNECTIONS_H_
#define SLOTMESH_NODE_NET_MIGRATE_CONNECTIONS_H_

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "boost/asio/io_context.hpp"
#include "boost/asio/steady_timer.hpp"
#include "node/commands/migrate/migrator.h"
#include "node/net/peer_connections.h"

namespace slotmesh::node {

// Has an io_context of its own, so that Await handles no event of clients or timers.
class BlockingConnections : public BlockingNetwork {
 public:
  BlockingConnections(const std::string& source, const SocketKind& kind, PeerTls tls)
      : connections_(io_, source, kind, std::move(tls)) {}

  std::unique_ptr<PeerConnection> Connect(const std::string& host, uint16_t port,
                                          PeerConnection::Listener& listener) override {
    return connections_.Connect(host, port, listener);
  }
  void Await(absl::Duration time) override;

 private:
  boost::asio::io_context io_;
  PeerConnections connections_;
};

class MigrateConnections : public MigrateNetwork {
 public:
  MigrateConnections(boost::asio::io_context& io, const std::string& source, const SocketKind& kind,
                     PeerTls tls)
      : connections_(io, source, kind, tls), blocking_(source, kind, std::move(tls)), timer_(io) {}

  BlockingNetwork& blocking() { return blocking_; }
  bool has_connections() const { return connections_.has_connections(); }

  // Called when the time that was asked for has come.
  void OnWake(std::function<void()> wake) { wake_ = std::move(wake); }

  std::unique_ptr<PeerConnection> Connect(const std::string& host, uint16_t port,
                                          PeerConnection::Listener& listener) override {
    return connections_.Connect(host, port, listener);
  }
  void WakeAfter(absl::Duration time) override;

 private:
  PeerConnections connections_;
  BlockingConnections blocking_;
  boost::asio::steady_timer timer_;
  std::function<void()> wake_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_MIGRATE_CONNECTIONS_H_

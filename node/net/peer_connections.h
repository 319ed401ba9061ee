// Connections to other servers over Asio.
//
// Engine thread only; borrows the io_context, on which it reports everything, later than the call
// that caused it. A connection that is dropped leaves nothing behind but its pending operations,
// which end by themselves.
#ifndef SLOTMESH_NODE_NET_PEER_CONNECTIONS_H_
#define SLOTMESH_NODE_NET_PEER_CONNECTIONS_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "boost/asio/io_context.hpp"
#include "node/engine/peer_connection.h"
#include "node/net/open_socket.h"
#include "node/tls/tls.h"
#include "slots/base/clock.h"

namespace slotmesh::node {

// How connections are to be encrypted.
struct PeerTls {
  std::function<std::unique_ptr<TlsSession>()> begin;  // Null, or gives null: in clear text.
  std::function<void(const std::string& why)> on_failure;
};

class PeerConnections : public PeerNetwork {
 public:
  // Connects from `source`, an address of this machine, unless it is empty (bind-source-addr).
  //
  // A connection ends if the other machine acknowledges nothing for `silence_ms`. TCP alone would
  // double its pauses, and so stay silent long after the network is back. Null: it never ends so.
  PeerConnections(boost::asio::io_context& io, const std::string& source, const SocketKind& kind,
                  PeerTls tls = {}, const int64_t* silence_ms = nullptr)
      : io_(io), source_(source), kind_(kind), tls_(std::move(tls)), silence_ms_(silence_ms) {}

  // With a clock, a connection reads for as long as it has waited for the engine, so that busy
  // clients cannot starve it. Without one, it reads once at a time. Borrows the clock.
  void set_clock(Clock& clock) { clock_ = &clock; }

  std::unique_ptr<PeerConnection> Connect(const std::string& host, uint16_t port,
                                          PeerConnection::Listener& listener) override;
  bool has_connections() const { return shared_by_connections_.use_count() > 1; }

 private:
  boost::asio::io_context& io_;
  const std::string& source_;
  const SocketKind kind_;
  const PeerTls tls_;
  const int64_t* const silence_ms_;
  Clock* clock_ = nullptr;
  const std::shared_ptr<void> shared_by_connections_ = std::make_shared<char>();
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_PEER_CONNECTIONS_H_

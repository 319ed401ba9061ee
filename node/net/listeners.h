// The sockets on which clients connect, as the ports, bind and unixsocket name them.
//
// Engine thread only. They stand in the engine's poller, so that clients also come in while a long
// script runs.
#ifndef SLOTMESH_NODE_NET_LISTENERS_H_
#define SLOTMESH_NODE_NET_LISTENERS_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "boost/asio/generic/stream_protocol.hpp"
#include "boost/asio/io_context.hpp"
#include "node/config/config.h"
#include "node/net/poller.h"

namespace slotmesh::node {

// The kind of listener through which a client came in.
struct Entrance {
  bool tls = false;
  bool single_port = false;
  bool has_tcp_options = false;  // The socket has inherited those of SetTcpOptions().
};

class Listeners {
 public:
  struct Callbacks {
    // Takes ownership of a non-blocking descriptor.
    std::function<void(int descriptor, Entrance entrance)> on_client;
    // Gets the system's reason when accept() fails. That listener pauses until Resume() or until
    // the next client connects.
    std::function<void(const std::string& why)> on_failure;
  };

  Listeners(boost::asio::io_context& io, Poller& poller, const Config& config, Callbacks callbacks);
  ~Listeners();
  Listeners(const Listeners&) = delete;
  Listeners& operator=(const Listeners&) = delete;

  // An address that cannot be bound is an error, unless `bind` marks it as optional with '-'.
  absl::Status Open();
  // In place of Open(): tries the addresses with any free port, and leaves no listener.
  absl::Status Check();
  // Replaces the TCP listeners after a change of a port or of bind. After an error, some or
  // all of them are missing until another call succeeds.
  absl::Status ReopenTcp();
  void Close();

  // True if Accept() may find a client.
  bool ready() const;
  // Accepts up to max-new-connections-per-cycle clients on each ready listener.
  void Accept();
  void Resume();

  // The ordinary TCP port; the one in clear text if there are two.
  uint16_t port() const { return port_; }

 private:
  struct Listener;

  // Returns a descriptor, or a negative number if there is no client.
  int AcceptOne(Listener& listener) const;
  absl::Status CheckSockets() const;
  absl::Status CheckSinglePort() const;
  absl::Status ListenAllTcp();
  absl::Status ListenPort(int64_t port, Entrance entrance);
  absl::Status ListenTcp(const std::string& address, uint16_t port, bool optional,
                         Entrance entrance);
  absl::Status ListenUnix();
  absl::Status Listen(const boost::asio::generic::stream_protocol::endpoint& endpoint,
                      const std::string& name, Entrance entrance);

  boost::asio::io_context& io_;
  Poller& poller_;
  const Config& config_;
  const Callbacks callbacks_;
  std::vector<std::unique_ptr<Listener>> listeners_;
  uint16_t port_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_LISTENERS_H_

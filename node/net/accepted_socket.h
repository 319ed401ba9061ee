// What the server finds out about a socket that it has just accepted, and what it sets on it.
// The functions are thread-safe and never block.
#ifndef SLOTMESH_NODE_NET_ACCEPTED_SOCKET_H_
#define SLOTMESH_NODE_NET_ACCEPTED_SOCKET_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace slotmesh::node {

struct SocketAddresses {
  bool unix_socket = false;
  bool loopback = false;  // The peer is on this machine.
  std::string remote;     // "ip:port". Both are empty for a Unix socket.
  std::string local;
};

// Returns nothing if the peer has gone already.
std::optional<SocketAddresses> AddressesOf(int descriptor);

// Sets TCP_NODELAY, and keep-alive probes unless `keepalive_seconds` is 0.
void SetTcpOptions(int descriptor, int64_t keepalive_seconds);

// Sends the error as a RESP line, if the socket takes it at once.
void SendRefusal(int descriptor, std::string_view error);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_ACCEPTED_SOCKET_H_

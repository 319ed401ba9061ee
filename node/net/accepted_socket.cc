#include "node/net/accepted_socket.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>

#include "boost/asio/ip/address.hpp"
#include "boost/asio/ip/tcp.hpp"
#include "slots/base/host_port.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

namespace ip = boost::asio::ip;

constexpr int kKeepAliveProbes = 3;

std::string TextOf(const ip::tcp::endpoint& endpoint) {
  if (!endpoint.address().is_v4())
    return JoinHostPort(endpoint.address().to_string(), endpoint.port());
  // to_string() uses sprintf, which is several times slower.
  const auto bytes = endpoint.address().to_v4().to_bytes();
  return StrCat(+bytes[0], ".", +bytes[1], ".", +bytes[2], ".", +bytes[3], ":", endpoint.port());
}

bool IsLoopback(const ip::address& address) {
  if (address.is_v6() && address.to_v6().is_v4_mapped()) {
    return ip::make_address_v4(ip::v4_mapped, address.to_v6()).is_loopback();
  }
  return address.is_loopback();
}

void SetOption(int descriptor, int level, int name, int value) {
  setsockopt(descriptor, level, name, &value, sizeof(value));
}

}  // namespace

std::optional<SocketAddresses> AddressesOf(int descriptor) {
  ip::tcp::endpoint remote;
  auto size = static_cast<socklen_t>(remote.capacity());
  if (getpeername(descriptor, remote.data(), &size) != 0) return std::nullopt;
  if (remote.data()->sa_family == AF_UNIX) {
    return SocketAddresses{.unix_socket = true, .loopback = true};
  }
  ip::tcp::endpoint local;
  size = static_cast<socklen_t>(local.capacity());
  if (getsockname(descriptor, local.data(), &size) != 0) return std::nullopt;
  return SocketAddresses{
      .loopback = IsLoopback(remote.address()), .remote = TextOf(remote), .local = TextOf(local)};
}

void SetTcpOptions(int descriptor, int64_t keepalive_seconds) {
  SetOption(descriptor, IPPROTO_TCP, TCP_NODELAY, 1);
  const int seconds = static_cast<int>(keepalive_seconds);
  SetOption(descriptor, SOL_SOCKET, SO_KEEPALIVE, seconds > 0 ? 1 : 0);
  if (seconds <= 0) return;
  SetOption(descriptor, IPPROTO_TCP, TCP_KEEPIDLE, seconds);
  SetOption(descriptor, IPPROTO_TCP, TCP_KEEPINTVL, std::max(1, seconds / kKeepAliveProbes));
  SetOption(descriptor, IPPROTO_TCP, TCP_KEEPCNT, kKeepAliveProbes);
}

void SendRefusal(int descriptor, std::string_view error) {
  const std::string line = StrCat("-", error, "\r\n");
  (void)send(descriptor, line.data(), line.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
}

}  // namespace slotmesh::node

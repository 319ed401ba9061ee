#include "gossip/bus/listeners.h"

#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"

namespace slotmesh::bus {
namespace {

void SetOption(int socket, int level, int name, int value) {
  setsockopt(socket, level, name, &value, sizeof(value));
}

// Returns the socket, or -1 with errno set.
int Listen(const addrinfo& address) {
  const int listener = socket(address.ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (listener < 0) return -1;
  SetOption(listener, SOL_SOCKET, SO_REUSEADDR, 1);
  if (address.ai_family == AF_INET6) SetOption(listener, IPPROTO_IPV6, IPV6_V6ONLY, 0);
  if (bind(listener, address.ai_addr, address.ai_addrlen) == 0 &&
      listen(listener, SOMAXCONN) == 0) {
    return listener;
  }
  const int error = errno;
  close(listener);
  errno = error;
  return -1;
}

int PortOf(int socket) {
  sockaddr_in6 address{};  // sockaddr_in has its port at the same offset.
  socklen_t size = sizeof(address);
  getsockname(socket, reinterpret_cast<sockaddr*>(&address), &size);
  return ntohs(address.sin6_port);
}

// Listens at each address of `host` that can be bound. Returns the port.
absl::StatusOr<int> ListenAtHost(const std::string& host, int port, std::vector<int>* sockets) {
  const addrinfo hints{.ai_socktype = SOCK_STREAM};
  addrinfo* found = nullptr;
  if (const int error = getaddrinfo(host.c_str(), "0", &hints, &found); error != 0) {
    return absl::UnavailableError(gai_strerror(error));
  }
  const size_t before = sockets->size();
  int error = 0;
  for (const addrinfo* address = found; address != nullptr; address = address->ai_next) {
    // sockaddr_in6 has its port at the same offset.
    reinterpret_cast<sockaddr_in*>(address->ai_addr)->sin_port = htons(static_cast<uint16_t>(port));
    const int listener = Listen(*address);
    if (listener < 0) {
      error = errno;
      continue;
    }
    sockets->push_back(listener);
    port = PortOf(listener);
  }
  freeaddrinfo(found);
  if (sockets->size() == before) return absl::UnavailableError(std::strerror(error));
  return port;
}

}  // namespace

Listeners::~Listeners() {
  if (thread_.joinable()) {
    eventfd_write(stop_event_, 1);
    thread_.join();
    close(stop_event_);
  }
  for (const int socket : sockets_) close(socket);
}

absl::StatusOr<int> Listeners::Add(const std::string& address) {
  const size_t colon = address.rfind(':');
  int port = 0;
  if (colon == std::string::npos || !absl::SimpleAtoi(address.substr(colon + 1), &port)) {
    return absl::UnavailableError("the address has no port");
  }
  std::string host = address.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  if (host != "0.0.0.0" && host != "::") return ListenAtHost(host, port, &sockets_);
  if (port != 0 && port == wildcard_port_) return port;
  absl::StatusOr<int> bound = ListenAtHost("::", port, &sockets_);
  if (!bound.ok()) bound = ListenAtHost("0.0.0.0", port, &sockets_);  // IPv6 may be off.
  if (bound.ok()) wildcard_port_ = *bound;
  return bound;
}

absl::Status Listeners::Start(Callbacks callbacks) {
  callbacks_ = std::move(callbacks);
  stop_event_ = eventfd(0, EFD_CLOEXEC);
  if (stop_event_ < 0) {
    return absl::UnavailableError(
        absl::StrCat("the cluster bus could not start: ", std::strerror(errno)));
  }
  thread_ = std::thread([this] { Run(); });
  return absl::OkStatus();
}

void Listeners::Run() {
  std::vector<pollfd> watched = {{.fd = stop_event_, .events = POLLIN}};
  for (const int socket : sockets_) watched.push_back({.fd = socket, .events = POLLIN});
  pollfd& stop = watched.front();
  while (stop.revents == 0) {
    const auto wait_ms = static_cast<int>(absl::ToInt64Milliseconds(callbacks_.between_waits()));
    bool failed = poll(watched.data(), watched.size(), wait_ms) < 0 && errno != EINTR;
    for (size_t i = 1; i < watched.size(); ++i) {
      if (watched[i].revents != 0 && !Accept(watched[i].fd)) failed = true;
    }
    if (failed) poll(&stop, 1, static_cast<int>(absl::ToInt64Milliseconds(kAcceptPause)));
  }
}

bool Listeners::Accept(int listener) {
  const int socket = accept4(listener, nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC);
  if (socket < 0) {
    if (errno == EAGAIN || errno == EINTR) return true;
    callbacks_.on_failure(errno);
    return false;
  }
  SetOption(socket, IPPROTO_TCP, TCP_NODELAY, 1);
  SetOption(socket, IPPROTO_TCP, TCP_USER_TIMEOUT,
            static_cast<int>(absl::ToInt64Milliseconds(send_timeout_)));
  callbacks_.on_connection(listener, socket);
  return true;
}

}  // namespace slotmesh::bus

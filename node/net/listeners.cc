#include "node/net/listeners.h"

#include <grp.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <string_view>
#include <utility>

#include "boost/asio/basic_socket_acceptor.hpp"
#include "boost/asio/ip/tcp.hpp"
#include "boost/asio/ip/v6_only.hpp"
#include "boost/asio/local/stream_protocol.hpp"
#include "node/net/accepted_socket.h"
#include "node/net/open_socket.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/ids.h"

namespace slotmesh::node {
namespace {

using boost::asio::generic::stream_protocol;
using boost::asio::ip::tcp;
using Acceptor =
    boost::asio::basic_socket_acceptor<stream_protocol, boost::asio::io_context::executor_type>;

absl::Status GiveToGroup(const std::string& path, const std::string& name) {
  if (name.empty()) return absl::OkStatus();
  const group* const found = getgrnam(name.c_str());
  if (found == nullptr) {
    return absl::InvalidArgumentError(
        StrCat("Failed opening Unix socket: there is no group '", name, "' (unixsocketgroup)"));
  }
  if (chown(path.c_str(), static_cast<uid_t>(-1), found->gr_gid) == 0) return absl::OkStatus();
  return absl::PermissionDeniedError(StrCat("Failed opening Unix socket: no right to give it to '",
                                            name, "' (unixsocketgroup): ", std::strerror(errno)));
}

}  // namespace

struct Listeners::Listener final : Poller::Watcher {
  enum class State : uint8_t { kDrained, kReady, kPaused };

  Listener(Poller& poller, Acceptor acceptor, Entrance entrance, bool is_unix)
      : poller(poller), acceptor(std::move(acceptor)), entrance(entrance), is_unix(is_unix) {}
  ~Listener() { poller.Remove(acceptor.native_handle()); }
  Listener(const Listener&) = delete;
  Listener& operator=(const Listener&) = delete;

  void OnReady(Poller::Ready /*ready*/) override { state = State::kReady; }

  Poller& poller;
  Acceptor acceptor;
  const Entrance entrance;
  const bool is_unix;
  State state = State::kDrained;
  // The `tcp-keepalive` that new sockets inherit, which saves five system calls for each.
  std::optional<int64_t> keepalive_seconds;
};

Listeners::Listeners(boost::asio::io_context& io, Poller& poller, const Config& config,
                     Callbacks callbacks)
    : io_(io), poller_(poller), config_(config), callbacks_(std::move(callbacks)) {}

Listeners::~Listeners() = default;

bool Listeners::ready() const {
  return std::any_of(listeners_.begin(), listeners_.end(), [](const auto& listener) {
    return listener->state == Listener::State::kReady;
  });
}

// The callbacks run modules, which may change the listeners. So the clients are accepted first.
void Listeners::Accept() {
  std::vector<std::pair<int, Entrance>> clients;
  for (const auto& listener : listeners_) {
    // A handshake costs much more than a connection in clear text.
    int64_t left = listener->entrance.tls ? config_.max_new_tls_connections_per_cycle
                                          : config_.max_new_connections_per_cycle;
    Entrance entrance = listener->entrance;
    entrance.has_tcp_options = listener->keepalive_seconds == config_.tcp_keepalive;
    for (; left > 0 && listener->state == Listener::State::kReady; --left) {
      const int descriptor = AcceptOne(*listener);
      if (descriptor >= 0) clients.emplace_back(descriptor, entrance);
    }
  }
  for (const auto& [descriptor, entrance] : clients) callbacks_.on_client(descriptor, entrance);
}

int Listeners::AcceptOne(Listener& listener) const {
  const int descriptor =
      accept4(listener.acceptor.native_handle(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC);
  if (descriptor >= 0 || errno == EINTR) return descriptor;
  // After an error, an immediate retry would spin while the process has no free descriptor.
  listener.state = errno == EAGAIN ? Listener::State::kDrained : Listener::State::kPaused;
  if (listener.state == Listener::State::kPaused) callbacks_.on_failure(std::strerror(errno));
  return descriptor;
}

void Listeners::Resume() {
  for (const auto& listener : listeners_) {
    if (listener->state == Listener::State::kPaused) listener->state = Listener::State::kReady;
  }
}

void Listeners::Close() {
  if (!config_.unixsocket.empty() && !listeners_.empty()) unlink(config_.unixsocket.c_str());
  listeners_.clear();
}

absl::Status Listeners::Open() {
  absl::Status status = CheckSockets();
  if (status.ok()) status = ListenAllTcp();
  if (!status.ok() || config_.unixsocket.empty()) return status;
  return ListenUnix();
}

// Names a directive that the system refuses for every socket, including those of later links.
absl::Status Listeners::CheckSockets() const {
  const std::pair<std::string_view, SocketKind> wanted[] = {
      {"mptcp", {.mptcp = config_.mptcp}},
      {"repl-mptcp", {.mptcp = config_.repl_mptcp}},
      {"socket-mark-id", {.mark_id = config_.socket_mark_id}}};
  for (const auto& [setting, kind] : wanted) {
    stream_protocol::socket socket(io_);
    const boost::system::error_code error = OpenSocket(AF_INET, kind, socket);
    if (!error) continue;
    return absl::UnavailableError(
        StrCat("'", setting, "' cannot be had from this system: ", error.message()));
  }
  return absl::OkStatus();
}

absl::Status Listeners::CheckSinglePort() const {
  const bool in_cluster = config_.has_single_port() && config_.cluster_enabled;
  if (!in_cluster || config_.cluster_databases <= slots::kSlotCount) return absl::OkStatus();
  return absl::InvalidArgumentError("The single port needs cluster-databases of at most 16384");
}

absl::Status Listeners::Check() {
  absl::Status status = CheckSockets();
  status.Update(CheckSinglePort());
  for (const std::string& address : config_.bind) {
    if (!status.ok() || config_.first_port() == 0 || address.starts_with('-')) continue;
    if (ListenTcp(address, /*port=*/0, /*optional=*/false, {}).ok()) continue;
    status = absl::UnavailableError(StrCat("bind: this machine cannot listen at '", address, "'"));
  }
  listeners_.clear();  // Close() would remove the Unix socket of a node that runs.
  return status;
}

absl::Status Listeners::ListenAllTcp() {
  RETURN_IF_ERROR(CheckSinglePort());
  const std::pair<int64_t, Entrance> ports[] = {
      {config_.port, {}},
      {config_.tls_port, {.tls = true}},
      {config_.single_port, {.single_port = true}},
      {config_.single_tls_port, {.tls = true, .single_port = true}}};
  for (const auto& [port, entrance] : ports) {
    absl::Status status = ListenPort(port, entrance);
    if (!status.ok()) return status;
  }
  return absl::OkStatus();
}

absl::Status Listeners::ListenPort(int64_t port, Entrance entrance) {
  const std::vector<std::string>& addresses = config_.bind;
  // With an empty `bind`, only the Unix socket listens.
  if (port == 0 || addresses.empty()) return absl::OkStatus();
  const size_t before = listeners_.size();
  for (const std::string& entry : addresses) {
    const bool optional = entry.starts_with('-');
    absl::Status status = ListenTcp(optional ? entry.substr(1) : entry, static_cast<uint16_t>(port),
                                    optional, entrance);
    if (!status.ok()) return status;
  }
  if (listeners_.size() > before) return absl::OkStatus();
  return absl::UnavailableError(StrCat("Failed listening on port ", port, ": no address"));
}

absl::Status Listeners::ReopenTcp() {
  std::erase_if(listeners_, [](const auto& listener) { return !listener->is_unix; });
  port_ = 0;
  return ListenAllTcp();
}

absl::Status Listeners::ListenTcp(const std::string& address, uint16_t port, bool optional,
                                  Entrance entrance) {
  tcp::endpoint endpoint;
  if (address == "*" || address == "0.0.0.0") {
    endpoint = tcp::endpoint(tcp::v4(), port);
  } else if (address == "::*" || address == "::") {
    endpoint = tcp::endpoint(tcp::v6(), port);
  } else {
    boost::system::error_code error;
    tcp::resolver resolver(io_);
    const auto found =
        resolver.resolve(address, std::to_string(port), tcp::resolver::passive, error);
    if (error || found.empty()) {
      if (optional) return absl::OkStatus();
      return absl::UnavailableError(
          StrCat("Failed listening on port ", port, ": cannot resolve '", address, "'"));
    }
    endpoint = found.begin()->endpoint();
  }
  absl::Status status =
      Listen(stream_protocol::endpoint(endpoint), StrCat(address, ":", port), entrance);
  // An address family or address that this machine lacks; a port in use is an error all the same.
  if (optional && absl::IsNotFound(status)) return absl::OkStatus();
  if (!status.ok()) {
    return absl::UnavailableError(
        StrCat("Failed listening on port ", port,
               entrance.tls ? " (tls): " : " (tcp): ", ToStd(status.message())));
  }
  return status;
}

absl::Status Listeners::ListenUnix() {
  if (config_.unixsocket.size() >= sizeof(sockaddr_un::sun_path)) {
    return absl::InvalidArgumentError(StrCat("unixsocket: the path is longer than ",
                                             sizeof(sockaddr_un::sun_path) - 1, " bytes"));
  }
  unlink(config_.unixsocket.c_str());
  absl::Status status = Listen(
      stream_protocol::endpoint(boost::asio::local::stream_protocol::endpoint(config_.unixsocket)),
      config_.unixsocket, Entrance());
  if (!status.ok()) {
    return absl::UnavailableError(StrCat("Failed opening Unix socket: ", ToStd(status.message())));
  }
  if (config_.unixsocketperm != 0) {
    chmod(config_.unixsocket.c_str(), static_cast<mode_t>(config_.unixsocketperm));
  }
  return GiveToGroup(config_.unixsocket, config_.unixsocketgroup);
}

absl::Status Listeners::Listen(const stream_protocol::endpoint& endpoint, const std::string& name,
                               Entrance entrance) {
  Acceptor acceptor(io_.get_executor());
  boost::system::error_code error;
  const int family = endpoint.data()->sa_family;
  if (family == AF_UNIX) {
    acceptor.open(endpoint.protocol(), error);
  } else {
    error = OpenSocket(family, {config_.mptcp, config_.socket_mark_id}, acceptor);
  }
  if (error == boost::asio::error::address_family_not_supported) {
    return absl::NotFoundError(error.message());
  }
  if (!error) acceptor.set_option(boost::asio::socket_base::reuse_address(true), error);
  if (!error && family == AF_INET6) {
    acceptor.set_option(boost::asio::ip::v6_only(true), error);
  }
  // Whether an MPTCP socket inherits options depends on the kernel's version.
  const bool inherits = family != AF_UNIX && !config_.mptcp;
  if (!error && inherits) SetTcpOptions(acceptor.native_handle(), config_.tcp_keepalive);
  if (!error) acceptor.bind(endpoint, error);
  if (error.value() == EADDRNOTAVAIL)
    return absl::NotFoundError(StrCat(name, ": ", error.message()));
  if (!error) acceptor.listen(static_cast<int>(config_.tcp_backlog), error);
  if (!error) acceptor.non_blocking(true, error);
  if (error) return absl::UnavailableError(StrCat(name, ": ", error.message()));
  const stream_protocol::endpoint local = acceptor.local_endpoint(error);
  if (family != AF_UNIX) {
    tcp::endpoint ip;
    std::memcpy(ip.data(), local.data(), std::min<size_t>(local.size(), ip.capacity()));
    if (!entrance.single_port && (port_ == 0 || !entrance.tls)) port_ = ip.port();
  }
  auto listener =
      std::make_unique<Listener>(poller_, std::move(acceptor), entrance, family == AF_UNIX);
  if (inherits) listener->keepalive_seconds = config_.tcp_keepalive;
  if (!poller_.Add(listener->acceptor.native_handle(), *listener)) {
    return absl::UnavailableError(StrCat(name, ": cannot be watched"));
  }
  listeners_.push_back(std::move(listener));
  return absl::OkStatus();
}

}  // namespace slotmesh::node

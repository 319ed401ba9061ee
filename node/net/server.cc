#include "node/net/server.h"

#include <grp.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>

#include "boost/asio/basic_socket_acceptor.hpp"
#include "boost/asio/ip/address.hpp"
#include "boost/asio/ip/tcp.hpp"
#include "boost/asio/ip/v6_only.hpp"
#include "boost/asio/local/stream_protocol.hpp"
#include "boost/asio/post.hpp"
#include "node/command/access_control.h"
#include "node/command/client_limit.h"
#include "node/command/server_observer.h"
#include "node/net/open_socket.h"
#include "node/resp/errors.h"
#include "slots/strings.h"

namespace slotmesh::node {
namespace {

using boost::asio::generic::stream_protocol;
using boost::asio::ip::tcp;

constexpr int64_t kNanosPerMicro = 1000;
constexpr int64_t kAcceptReportMillis = 10'000;
constexpr int64_t kQueryIdleMillis = 2000;
constexpr int64_t kRefusedIdleMillis = 5000;  // Who is to be told so may take to ask.

std::string EndpointText(const stream_protocol::endpoint& endpoint) {
  const sockaddr* address = endpoint.data();
  if (address->sa_family == AF_INET || address->sa_family == AF_INET6) {
    tcp::endpoint ip;
    std::memcpy(ip.data(), address, std::min<size_t>(endpoint.size(), ip.capacity()));
    const std::string host = ip.address().to_string();
    return ip.address().is_v6() ? StrCat("[", host, "]:", ip.port()) : StrCat(host, ":", ip.port());
  }
  return "";
}

bool IsLoopback(const stream_protocol::endpoint& endpoint) {
  tcp::endpoint ip;
  std::memcpy(ip.data(), endpoint.data(), std::min<size_t>(endpoint.size(), ip.capacity()));
  const boost::asio::ip::address address = ip.address();
  if (address.is_v6() && address.to_v6().is_v4_mapped()) {
    return boost::asio::ip::make_address_v4(boost::asio::ip::v4_mapped, address.to_v6())
        .is_loopback();
  }
  return address.is_loopback();
}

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

using Acceptor = boost::asio::basic_socket_acceptor<boost::asio::generic::stream_protocol,
                                                    boost::asio::io_context::executor_type>;

// A socket that is listened on; among those that are watched, so that clients come in whenever
// other sockets are looked at.
class Server::Listener : private ReadySockets::Watcher {
 public:
  Listener(Server& server, Acceptor acceptor, bool tls)
      : server_(server), acceptor_(std::move(acceptor)), tls_(tls) {}
  ~Listener() { server_.ready_sockets_.Remove(acceptor_.native_handle(), *this); }
  Listener(const Listener&) = delete;
  Listener& operator=(const Listener&) = delete;

  bool Start() { return server_.ready_sockets_.Add(acceptor_.native_handle(), *this); }
  // Accepts again if a failure has paused this listener.
  void Resume() {
    if (!std::exchange(paused_, false)) return;
    server_.ready_sockets_.TellAgain(acceptor_.native_handle(), *this);
  }
  bool is_unix() const {
    boost::system::error_code ignored;
    return acceptor_.local_endpoint(ignored).data()->sa_family == AF_UNIX;
  }

 private:
  void OnReadable(bool ended) override {
    const Config& config = server_.engine_.config;
    // A handshake takes a processor much longer than what clients ask for.
    const int64_t most =
        tls_ ? config.max_new_tls_connections_per_cycle : config.max_new_connections_per_cycle;
    for (int64_t accepted = 0; accepted < most; ++accepted) {
      boost::system::error_code error;
      StreamSocket socket(server_.io_.get_executor());
      acceptor_.accept(socket, error);
      if (error == boost::asio::error::would_block) return;
      if (error) {
        // An immediate retry would spin for as long as the process has no free descriptor.
        paused_ = true;
        return server_.NoteAcceptFailure(error.message());
      }
      server_.Admit(std::move(socket), tls_);
    }
    server_.ready_sockets_.TellAgain(acceptor_.native_handle(), *this);
  }

  Server& server_;
  Acceptor acceptor_;
  bool tls_;
  bool paused_ = false;  // Until the next Housekeep() or the next new connection.
};

Server::Server(boost::asio::io_context& io, Engine& engine, Dispatcher& dispatcher,
               ClientTable& clients, const Tls& tls)
    : io_(io),
      engine_(engine),
      dispatcher_(dispatcher),
      clients_(clients),
      tls_(tls),
      ready_sockets_(io, *this),
      read_ahead_(engine) {}

Server::~Server() { Stop(); }

absl::Status Server::Listen() {
  absl::Status status = CheckSockets();
  if (status.ok()) status = ListenAllTcp();
  if (!status.ok() || engine_.config.unixsocket.empty()) return status;
  return ListenUnix();
}

// What the system refuses to every socket, also to those of links that come later, is told by the
// name of the setting.
absl::Status Server::CheckSockets() const {
  const Config& config = engine_.config;
  const std::pair<std::string_view, SocketKind> wanted[] = {
      {"mptcp", {.mptcp = config.mptcp}},
      {"repl-mptcp", {.mptcp = config.repl_mptcp}},
      {"socket-mark-id", {.mark_id = config.socket_mark_id}}};
  for (const auto& [setting, kind] : wanted) {
    stream_protocol::socket socket(io_);
    const boost::system::error_code error = OpenSocket(AF_INET, kind, socket);
    if (!error) continue;
    return absl::UnavailableError(
        StrCat("'", setting, "' cannot be had from this system: ", error.message()));
  }
  return absl::OkStatus();
}

absl::Status Server::ListenAllTcp() {
  const absl::Status status = ListenPort(engine_.config.port, /*tls=*/false);
  return status.ok() ? ListenPort(engine_.config.tls_port, /*tls=*/true) : status;
}

absl::Status Server::ListenPort(int64_t port, bool tls) {
  const std::vector<std::string>& addresses = engine_.config.bind;
  // Without addresses nobody is listened to, but on the Unix socket.
  if (port == 0 || addresses.empty()) return absl::OkStatus();
  const size_t before = listeners_.size();
  for (const std::string& entry : addresses) {
    const bool optional = entry.starts_with('-');
    const absl::Status status =
        ListenTcp(optional ? entry.substr(1) : entry, static_cast<uint16_t>(port), optional, tls);
    if (!status.ok()) return status;
  }
  if (listeners_.size() > before) return absl::OkStatus();
  return absl::UnavailableError(StrCat("Failed listening on port ", port, ": no address"));
}

absl::Status Server::Relisten() {
  std::erase_if(listeners_, [](const auto& listener) { return !listener->is_unix(); });
  port_ = 0;
  return ListenAllTcp();
}

absl::Status Server::ListenTcp(const std::string& address, uint16_t port, bool optional, bool tls) {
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
  const absl::Status status =
      Open(stream_protocol::endpoint(endpoint), StrCat(address, ":", port), tls);
  // An address family or address that this machine lacks; a port in use is an error all the same.
  if (optional && absl::IsNotFound(status)) return absl::OkStatus();
  if (!status.ok()) {
    return absl::UnavailableError(StrCat("Failed listening on port ", port,
                                         tls ? " (tls): " : " (tcp): ", ToStd(status.message())));
  }
  return status;
}

absl::Status Server::ListenUnix() {
  const Config& config = engine_.config;
  if (config.unixsocket.size() >= sizeof(sockaddr_un::sun_path)) {
    return absl::InvalidArgumentError(StrCat("unixsocket: the path is longer than ",
                                             sizeof(sockaddr_un::sun_path) - 1, " bytes"));
  }
  unlink(config.unixsocket.c_str());
  const absl::Status status = Open(
      stream_protocol::endpoint(boost::asio::local::stream_protocol::endpoint(config.unixsocket)),
      config.unixsocket, /*tls=*/false);
  if (!status.ok()) {
    return absl::UnavailableError(StrCat("Failed opening Unix socket: ", ToStd(status.message())));
  }
  if (config.unixsocketperm != 0) {
    chmod(config.unixsocket.c_str(), static_cast<mode_t>(config.unixsocketperm));
  }
  return GiveToGroup(config.unixsocket, config.unixsocketgroup);
}

absl::Status Server::Open(const stream_protocol::endpoint& endpoint, const std::string& name,
                          bool tls) {
  Acceptor acceptor(io_.get_executor());
  boost::system::error_code error;
  const int family = endpoint.data()->sa_family;
  if (family == AF_UNIX) {
    acceptor.open(endpoint.protocol(), error);
  } else {
    error = OpenSocket(family, {engine_.config.mptcp, engine_.config.socket_mark_id}, acceptor);
  }
  if (error == boost::asio::error::address_family_not_supported) {
    return absl::NotFoundError(error.message());
  }
  if (!error) acceptor.set_option(boost::asio::socket_base::reuse_address(true), error);
  if (!error && family == AF_INET6) {
    acceptor.set_option(boost::asio::ip::v6_only(true), error);
  }
  if (!error) acceptor.bind(endpoint, error);
  if (error.value() == EADDRNOTAVAIL)
    return absl::NotFoundError(StrCat(name, ": ", error.message()));
  if (!error) acceptor.listen(static_cast<int>(engine_.config.tcp_backlog), error);
  if (!error) acceptor.non_blocking(true, error);
  // Otherwise Asio handles ECONNABORTED and EPROTO by blocking until the next client connects.
  if (!error) acceptor.set_option(boost::asio::socket_base::enable_connection_aborted(true), error);
  if (error) return absl::UnavailableError(StrCat(name, ": ", error.message()));
  const stream_protocol::endpoint local = acceptor.local_endpoint(error);
  if (family != AF_UNIX) {
    tcp::endpoint ip;
    std::memcpy(ip.data(), local.data(), std::min<size_t>(local.size(), ip.capacity()));
    if (port_ == 0 || !tls) port_ = ip.port();
  }
  auto listener = std::make_unique<Listener>(*this, std::move(acceptor), tls);
  if (!listener->Start()) return absl::UnavailableError(StrCat(name, ": cannot be watched"));
  listeners_.push_back(std::move(listener));
  return absl::OkStatus();
}

void Server::NoteAcceptFailure(const std::string& why) {
  if (engine_.now_ms < next_accept_report_ms_ || !on_accept_failure_) return;
  next_accept_report_ms_ = engine_.now_ms + kAcceptReportMillis;
  on_accept_failure_(why);
}

void Server::Admit(StreamSocket socket, bool tls) {
  boost::system::error_code error;
  const stream_protocol::endpoint remote = socket.remote_endpoint(error);
  if (error) return;
  const bool unix_socket = remote.data()->sa_family == AF_UNIX;
  BeginTurn();
  const std::string_view refusal = ReasonToRefuse(unix_socket || IsLoopback(remote));
  if (!refusal.empty()) {
    ++engine_.stats.connections_rejected;
    if (!tls) return TellRefusal(socket, refusal);
    // There is no room for a handshake.
    if (refusal == errors::kMaxClients) return;
  }
  std::unique_ptr<TlsSession> session = tls ? tls_.Accept() : nullptr;
  if (tls && session == nullptr) return;  // Never in clear text instead.
  SetOptions(socket);
  ++engine_.stats.connections_received;
  const stream_protocol::endpoint local = socket.local_endpoint(error);
  auto connection =
      std::make_shared<Connection>(*this, std::move(socket), clients_.NextId(), std::move(session));
  connection->Refuse(refusal);
  Client& client = connection->client();
  client.unix_socket = unix_socket;
  client.address = unix_socket ? StrCat(engine_.config.unixsocket, ":0") : EndpointText(remote);
  client.local_address = unix_socket ? client.address : EndpointText(local);
  client.created_ms = client.last_interaction_ms = engine_.now_ms;
  engine_.access.Welcome(client);
  clients_.Add(client);
  connections_.emplace(client.id(), connection);
  Tell(engine_, &ServerObserver::OnClient, client, true);
  if (!connection->Start()) ++engine_.stats.connections_rejected;
}

// Empty if the client may come in.
std::string_view Server::ReasonToRefuse(bool loopback) const {
  const Config& config = engine_.config;
  if (clients_.size() >= static_cast<size_t>(config.maxclients)) return errors::kMaxClients;
  const bool open =
      config.protected_mode && engine_.access.users().default_user().needs_no_password();
  return open && !loopback ? errors::kProtectedMode : std::string_view();
}

void Server::TellRefusal(StreamSocket& socket, std::string_view reason) {
  const std::string line = StrCat("-", reason, "\r\n");
  boost::system::error_code ignored;
  socket.non_blocking(true, ignored);
  (void)send(socket.native_handle(), line.data(), line.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
}

void Server::SetOptions(StreamSocket& socket) {
  boost::system::error_code ignored;
  socket.non_blocking(true, ignored);
  const int fd = socket.native_handle();
  const int on = 1;
  setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
  const int seconds = static_cast<int>(engine_.config.tcp_keepalive);
  if (seconds <= 0) return;
  const int interval = std::max(1, seconds / 3);
  const int probes = 3;
  setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof(on));
  setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &seconds, sizeof(seconds));
  setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &interval, sizeof(interval));
  setsockopt(fd, IPPROTO_TCP, TCP_KEEPCNT, &probes, sizeof(probes));
}

void Server::StopListening() {
  if (!engine_.config.unixsocket.empty() && !listeners_.empty()) {
    unlink(engine_.config.unixsocket.c_str());
  }
  listeners_.clear();
}

void Server::Stop() {
  StopListening();
  const auto connections = std::move(connections_);
  connections_.clear();
  for (const auto& [id, connection] : connections) connection->Shut();
}

void Server::SendWhenSafe(std::shared_ptr<Connection> connection, uint64_t offset) {
  held_.emplace(offset, std::move(connection));
}

void Server::SendSafe() {
  while (!held_.empty() && engine_.role->IsSafe(held_.begin()->first)) {
    const std::shared_ptr<Connection> connection = held_.begin()->second.lock();
    held_.erase(held_.begin());
    if (connection == nullptr || connection->closed()) continue;
    connection->EndAwaitSafety();
    DeferWrite(connection);
  }
}

void Server::CloseHeld() {
  for (const auto& [offset, held] : std::exchange(held_, {})) {
    const std::shared_ptr<Connection> connection = held.lock();
    if (connection == nullptr || !connection->holds_replies()) continue;
    connection->Close(connection->client(), /*after_replies=*/false);
  }
}

void Server::WriteSoon(Connection& connection) {
  connection.HoldReplies();
  if (!ready_sockets_.in_turn()) {
    BeforeReplies();
    return connection.Write();
  }
  DeferWrite(connection.shared_from_this());
}

void Server::DeferWrite(std::shared_ptr<Connection> connection) {
  connection->HoldReplies();
  if (!connection->MarkDeferred()) return;
  to_write_.push_back(std::move(connection));
  if (ready_sockets_.in_turn() || to_write_.size() > 1) return;
  boost::asio::post(io_, [this] { WriteAll(); });
}

void Server::ServeOthers() {
  BeginTurn();
  ready_sockets_.TellNow();
  WriteAll();
}

void Server::OnTurnBegin() {
  BeginTurn();
  Tell(engine_, &ServerObserver::OnLoop, false);
  turn_begin_ns_ = engine_.turn_ns;
  commands_before_turn_ = engine_.stats.commands_processed;
}

void Server::OnTurnEnd() {
  Tell(engine_, &ServerObserver::OnLoop, true);
  WriteAll();
  ServerStats& stats = engine_.stats;
  const int64_t micros = (engine_.clock.MonotonicNanos() - turn_begin_ns_) / kNanosPerMicro;
  // CONFIG RESETSTAT may have come meanwhile.
  const uint64_t before = std::min(commands_before_turn_, stats.commands_processed);
  stats.loop.AddTurn(static_cast<uint64_t>(micros), stats.commands_processed - before);
}

// Replies of all clients of a turn leave together: who waits for them is woken once, not each time.
void Server::WriteAll() {
  BeforeReplies();
  size_t i = 0;
  do {
    for (; i < to_write_.size(); ++i) to_write_[i]->Write();
    // Who takes too much memory now is to be closed, too.
    if (engine_.client_limit != nullptr) engine_.client_limit->Enforce();
  } while (i < to_write_.size());
  to_write_.clear();
}

void Server::Forget(Connection& connection) {
  Tell(engine_, &ServerObserver::OnClient, connection.client(), false);
  engine_.watches.Forget(connection.client());
  engine_.parking.Forget(connection.client());
  engine_.blocked.Forget(connection.client());
  engine_.messages.Forget(connection.client());
  if (connection.client().feed != nullptr) connection.client().feed->OnGone();
  if (engine_.client_limit != nullptr) engine_.client_limit->Forget(connection.client());
  clients_.Remove(connection.client());
  connections_.erase(connection.client().id());
}

void Server::Housekeep() {
  BeginTurn();
  for (const auto& listener : listeners_) listener->Resume();
  const int64_t now = engine_.now_ms;
  const int64_t timeout_ms = engine_.config.timeout * 1000;
  std::vector<std::shared_ptr<Connection>> looked_at;
  looked_at.reserve(std::min<size_t>(kHousekeepingSlice, connections_.size()));
  clients_.ForEachFrom(housekeeping_at_ + 1, kHousekeepingSlice, [&](Client& client) {
    const auto found = connections_.find(client.id());
    if (found != connections_.end()) looked_at.push_back(found->second);
  });
  housekeeping_at_ = looked_at.size() < kHousekeepingSlice ? 0 : looked_at.back()->client().id();
  for (const auto& connection : looked_at) {
    Client& client = connection->client();
    const int64_t idle_ms = now - client.last_interaction_ms;
    const bool listens = client.subscriptions != nullptr || client.monitor || client.is_replica;
    if (connection->refused() && idle_ms > kRefusedIdleMillis) {
      connection->Shut();
      continue;
    }
    if (timeout_ms > 0 && idle_ms > timeout_ms && !client.waits() && !listens) {
      ++engine_.stats.timed_out_clients;
      connection->Shut();
      continue;
    }
    if (connection->EnforceOutputLimit(now)) continue;
    if (client.is_replica) connection->SetNoDelay(!engine_.config.repl_disable_tcp_nodelay);
    connection->Tidy(idle_ms > kQueryIdleMillis, reply_idle_ms_ >= 0 && idle_ms > reply_idle_ms_);
    if (engine_.client_limit != nullptr) engine_.client_limit->Update(client);
  }
}

}  // namespace slotmesh::node

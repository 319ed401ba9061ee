#include "admin/http/http_server.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/v6_only.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <cerrno>
#include <chrono>
#include <map>
#include <optional>
#include <stdexcept>
#include <thread>
#include <utility>

#include "admin/http/http_framing.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
using asio::ip::tcp;
using boost::system::error_code;

constexpr auto kAcceptRetry = std::chrono::milliseconds(200);  // When files run out.
constexpr size_t kSpareDescriptors = 4;

// What the server shows. The server and its sessions share it.
struct Pages {
  HttpResponse Show(const HttpRequest& request) const {
    if (guard != nullptr) {
      std::optional<HttpResponse> refusal = guard(request.path, request.authorization);
      if (refusal.has_value()) return *std::move(refusal);
    }
    const auto route = routes.find(request.path);
    if (route == routes.end()) return {.status = 404, .body = "no such page\n"};
    return route->second(request);
  }

  asio::io_context& io;  // The server's.
  HttpRoutes routes;
  HttpGuard guard;
  HttpOwner owner = {};  // Without `post`, the server's thread calls `routes` and `guard`.
};

class Session;

// The open connections of a server, and descriptors in reserve for further ones. A new connection
// displaces an old one, so that idle connections cannot keep a probe out.
class Sessions {
 public:
  Sessions() { Reserve(); }
  ~Sessions();
  Sessions(const Sessions&) = delete;
  Sessions& operator=(const Sessions&) = delete;

  size_t size() const { return open_.size(); }
  // Adds the session, or records that it now waits for a request (`idle`) or has received one.
  void Touch(Session* session, bool idle) { open_[session] = {!idle, ++touches_}; }
  // REQUIRES: its socket is closed.
  void Remove(Session* session) {
    open_.erase(session);
    Reserve();
  }
  // Closes the session that has been idle for longest, else the one with the oldest request. False
  // if there is none.
  bool CloseOldest();
  // For a process at its limit of files. False if the server has no descriptor to give up.
  bool FreeDescriptor() {
    if (spare_.empty()) return CloseOldest();
    close(spare_.back());
    spare_.pop_back();
    return true;
  }

 private:
  void Reserve() {
    while (spare_.size() < kSpareDescriptors) {
      const int descriptor = open("/", O_PATH | O_CLOEXEC);
      if (descriptor < 0) return;
      spare_.push_back(descriptor);
    }
  }

  std::map<Session*, std::pair<bool, uint64_t>> open_;  // The lowest value is closed first.
  uint64_t touches_ = 0;
  std::vector<int> spare_;
};

// One connection; kept alive by its running operation, known to the server while it lives.
class Session : public std::enable_shared_from_this<Session> {
 public:
  Session(tcp::socket socket, std::shared_ptr<const Pages> pages, Sessions* sessions)
      : stream_(std::move(socket)),
        framing_(pages->owner.tls),
        wait_(pages->io),
        pages_(std::move(pages)),
        sessions_(sessions) {}
  ~Session() {
    stream_.close();
    if (sessions_ != nullptr) sessions_->Remove(this);
  }

  void Read() {
    sessions_->Touch(this, /*idle=*/true);
    stream_.expires_after(absl::ToChronoMilliseconds(kHttpTimeout));
    Advance();
  }
  // The server has dropped this session, which must call no route any more.
  void Abandon() {
    sessions_ = nullptr;
    stream_.close();
    wait_.cancel();
  }

 private:
  // Reads until a request is complete. Meanwhile it sends a handshake's messages and refusals.
  void Advance() {
    if (const std::optional<HttpRequest> request = framing_.Next()) return Answer(*request);
    Flush(&Session::Receive);
  }

  void Receive() {
    stream_.async_read_some(asio::buffer(received_),
                            [self = shared_from_this()](error_code error, size_t size) {
                              if (error || self->sessions_ == nullptr) return self->Finish();
                              self->framing_.Receive({self->received_.data(), size});
                              self->Advance();
                            });
  }

  void Flush(void (Session::*then)()) {
    sending_ = framing_.TakeOutput();
    const auto sent = [self = shared_from_this(), then](error_code error, size_t) {
      std::string().swap(self->sending_);
      if (error || self->framing_.has_ended() || self->sessions_ == nullptr) return self->Finish();
      (*self.*then)();
    };
    sending_.empty() ? sent({}, 0) : asio::async_write(stream_, asio::buffer(sending_), sent);
  }

  void Answer(const HttpRequest& request) {
    sessions_->Touch(this, /*idle=*/false);
    const HttpOwner& owner = pages_->owner;
    if (owner.post == nullptr) return Reply(pages_->Show(request));
    const auto direct = owner.direct.find(request.path);
    if (direct != owner.direct.end()) return Reply(direct->second(request));
    if (owner.tls != nullptr && !framing_.is_encrypted() && !owner.late.contains(request.path))
      return Reply({.status = 400, .body = "This port speaks TLS. Use https://.\n"},
                   /*keep=*/false);
    AskOwner(request);
  }

  // Only `wait_` keeps the session alive meanwhile, because the owner's task may outlive the
  // server.
  void AskOwner(const HttpRequest& request) {
    const HttpOwner& owner = pages_->owner;
    const auto found = owner.late.find(request.path);
    const auto* const late = found == owner.late.end() ? nullptr : &found->second;
    wait_.expires_after(
        absl::ToChronoMilliseconds(late != nullptr ? owner.patience : kHttpTimeout));
    // The connection ends, so that the owner's answer cannot be taken for that to a later request.
    wait_.async_wait([self = shared_from_this(), late, request](error_code error) {
      if (error) return;
      if (late == nullptr || self->sessions_ == nullptr) return self->Finish();
      self->Reply((*late)(request), /*keep=*/false);
    });
    pages_->owner.post([weak_pages = std::weak_ptr(pages_), session = weak_from_this(), request] {
      const std::shared_ptr<const Pages> pages = weak_pages.lock();
      if (pages == nullptr) return;
      asio::post(pages->io, [session, answer = pages->Show(request)]() mutable {
        const std::shared_ptr<Session> self = session.lock();
        if (self != nullptr && self->wait_.cancel() > 0) self->Reply(std::move(answer));
      });
    });
  }

  void Reply(HttpResponse answer, bool keep = true) {
    framing_.Respond(std::move(answer), keep);
    stream_.expires_after(absl::ToChronoMilliseconds(kHttpTimeout));
    Flush(&Session::Read);
  }

  void Finish() {
    error_code ignored;
    stream_.socket().shutdown(tcp::socket::shutdown_send, ignored);
    stream_.close();
  }

  beast::tcp_stream stream_;
  HttpFraming framing_;
  std::array<char, 2 * kHttpHeaderBytesMax> received_{};
  std::string sending_;
  asio::steady_timer wait_;  // For the owner's answer.
  const std::shared_ptr<const Pages> pages_;
  Sessions* sessions_;  // Null after Abandon().
};

Sessions::~Sessions() {
  for (const auto& [session, rank] : open_) session->Abandon();
  for (const int descriptor : spare_) close(descriptor);
}

bool Sessions::CloseOldest() {
  const auto oldest =
      std::ranges::min_element(open_, {}, [](const auto& one) { return one.second; });
  if (oldest == open_.end()) return false;
  oldest->first->Abandon();
  open_.erase(oldest);
  return true;
}

// What pending accepts share with the server; `stopped` outlives it.
struct Listener {
  Listener(asio::io_context& io) : acceptor(io), retry(io) {}
  tcp::acceptor acceptor;
  asio::steady_timer retry;
  bool stopped = false;
};

class Server final : public HttpServer {
 public:
  explicit Server(Pages pages) : io_(pages.io), pages_(std::make_shared<Pages>(std::move(pages))) {}
  ~Server() override {
    for (const auto& listener : listeners_) {
      listener->stopped = true;
      error_code ignored;
      listener->acceptor.close(ignored);
      listener->retry.cancel();
    }
  }

  absl::Status Listen(const std::string& entry, uint16_t port) {
    const bool optional = entry.starts_with('-');
    const std::string address = entry.substr(optional ? 1 : 0);
    error_code error;
    const asio::ip::address ip = asio::ip::make_address(address == "*"     ? "0.0.0.0"
                                                        : address == "::*" ? "::"
                                                                           : address,
                                                        error);
    // Releases ignored optional entries, so a host name in one must not prevent a start.
    if (error && optional) return absl::OkStatus();
    if (error) return absl::InvalidArgumentError(StrCat(address, " is no IP address"));
    auto listener = std::make_shared<Listener>(io_);
    const tcp::endpoint endpoint(ip, port);
    listener->acceptor.open(endpoint.protocol(), error);
    if (!error) listener->acceptor.set_option(tcp::acceptor::reuse_address(true), error);
    if (!error && ip.is_v6()) listener->acceptor.set_option(asio::ip::v6_only(true), error);
    // Otherwise Asio handles ECONNABORTED and EPROTO by waiting until the next client connects.
    if (!error)
      listener->acceptor.set_option(tcp::acceptor::enable_connection_aborted(true), error);
    if (!error) listener->acceptor.bind(endpoint, error);
    if (!error) listener->acceptor.listen(asio::socket_base::max_listen_connections, error);
    const bool missing = error.value() == EAFNOSUPPORT || error.value() == EADDRNOTAVAIL;
    if (optional && missing) return absl::OkStatus();
    if (error) {
      return absl::UnavailableError(StrCat("cannot bind the HTTP port to ", address, ":", port,
                                           ": ", error.message(),
                                           " (another port: --http-port N)"));
    }
    listeners_.push_back(listener);
    Accept(listener);
    return absl::OkStatus();
  }

  bool listens() const { return !listeners_.empty(); }
  uint16_t port() const override { return listeners_[0]->acceptor.local_endpoint().port(); }
  size_t connections() const override { return sessions_.size(); }

 private:
  void Accept(const std::shared_ptr<Listener>& listener) {
    listener->acceptor.async_accept(io_, [this, listener](error_code error, tcp::socket socket) {
      if (listener->stopped || error == asio::error::operation_aborted) return;
      if (error.value() == EMFILE || error.value() == ENFILE) return AcceptAtLimit(listener);
      if (error) return RetryAccept(listener);
      if (sessions_.size() >= kHttpConnectionsMax) sessions_.CloseOldest();
      std::make_shared<Session>(std::move(socket), pages_, &sessions_)->Read();
      Accept(listener);
    });
  }

  // Linux reports the limit of files even if nobody connects, so this first waits for a client.
  void AcceptAtLimit(const std::shared_ptr<Listener>& listener) {
    listener->acceptor.async_wait(tcp::acceptor::wait_read, [this, listener](error_code error) {
      if (listener->stopped) return;
      if (error || !sessions_.FreeDescriptor()) return RetryAccept(listener);
      Accept(listener);
    });
  }

  void RetryAccept(const std::shared_ptr<Listener>& listener) {
    listener->retry.expires_after(kAcceptRetry);
    listener->retry.async_wait([this, listener](error_code) {
      if (!listener->stopped) Accept(listener);
    });
  }

  asio::io_context& io_;
  const std::shared_ptr<const Pages> pages_;
  std::vector<std::shared_ptr<Listener>> listeners_;
  Sessions sessions_;
};

absl::StatusOr<std::unique_ptr<HttpServer>> Start(const std::vector<std::string>& addresses,
                                                  uint16_t port, Pages pages) {
  auto server = std::make_unique<Server>(std::move(pages));
  for (const std::string& address : addresses) {
    if (auto status = server->Listen(address, port); !status.ok()) return status;
    if (server->listens()) port = server->port();  // All addresses get the first one's free port.
  }
  if (!server->listens()) {
    return absl::InvalidArgumentError("the HTTP server has no address to listen on");
  }
  return std::unique_ptr<HttpServer>(std::move(server));
}

class ServerThread final : public HttpServer {
 public:
  ServerThread(std::unique_ptr<asio::io_context> io, std::unique_ptr<HttpServer> server)
      : io_(std::move(io)), server_(std::move(server)), thread_([this] { io_->run(); }) {}
  ~ServerThread() override {
    io_->stop();
    thread_.join();
  }

  uint16_t port() const override { return server_->port(); }
  size_t connections() const override { return server_->connections(); }

 private:
  const std::unique_ptr<asio::io_context> io_;
  const std::unique_ptr<HttpServer> server_;
  std::thread thread_;
};

}  // namespace

absl::StatusOr<std::unique_ptr<HttpServer>> StartHttpServer(
    asio::io_context* io, const std::vector<std::string>& addresses, uint16_t port,
    HttpRoutes routes, HttpGuard guard) {
  return Start(addresses, port, {*io, std::move(routes), std::move(guard)});
}

absl::StatusOr<std::unique_ptr<HttpServer>> StartHttpThread(
    const std::vector<std::string>& addresses, uint16_t port, HttpRoutes routes, HttpGuard guard,
    HttpOwner owner) {
  try {
    auto io = std::make_unique<asio::io_context>(/*concurrency_hint=*/1);
    auto server =
        Start(addresses, port, {*io, std::move(routes), std::move(guard), std::move(owner)});
    if (!server.ok()) return server;
    return std::make_unique<ServerThread>(std::move(io), *std::move(server));
  } catch (const std::runtime_error& error) {  // The process has no descriptor or thread left.
    return absl::UnavailableError(StrCat("cannot start the HTTP server: ", error.what()));
  }
}

}  // namespace slotmesh::admin

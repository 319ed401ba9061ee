#include "admin/http/http_server.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/v6_only.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/beast/core.hpp>
#include <boost/beast/http.hpp>
#include <cerrno>
#include <chrono>
#include <map>
#include <optional>
#include <stdexcept>
#include <thread>
#include <utility>

#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = boost::beast::http;
using asio::ip::tcp;
using boost::system::error_code;

constexpr auto kAcceptRetry = std::chrono::milliseconds(200);  // When files run out.
constexpr size_t kSpareDescriptors = 4;
// A page loads only this server's files, and its scripts cannot turn a text into markup.
constexpr char kContentPolicy[] =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
    "require-trusted-types-for 'script'; trusted-types 'none'";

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
        wait_(pages->io),
        pages_(std::move(pages)),
        sessions_(sessions) {}
  ~Session() {
    stream_.close();
    if (sessions_ != nullptr) sessions_->Remove(this);
  }

  void Read() {
    sessions_->Touch(this, /*idle=*/true);
    parser_.emplace();
    parser_->header_limit(kHttpHeaderBytesMax);
    parser_->body_limit(0);
    stream_.expires_after(absl::ToChronoMilliseconds(kHttpTimeout));
    http::async_read(
        stream_, buffer_, *parser_,
        [self = shared_from_this()](error_code error, size_t) { self->OnRead(error); });
  }
  // The server has dropped this session, which must call no route any more.
  void Abandon() {
    sessions_ = nullptr;
    stream_.close();
    wait_.cancel();
  }

 private:
  void OnRead(error_code error) {
    if (sessions_ == nullptr || error == http::error::end_of_stream ||
        error == beast::error::timeout) {
      return Finish();
    }
    if (error == http::error::body_limit)
      return Reply({.status = 413, .body = "no request body, please\n"}, false);
    if (error == http::error::header_limit)
      return Reply({.status = 431, .body = "request header too long\n"}, false);
    if (error.category() == http::make_error_code(http::error::end_of_stream).category()) {
      return Reply({.status = 400, .body = "malformed request\n"}, false);
    }
    if (error) return Finish();
    sessions_->Touch(this, /*idle=*/false);
    const bool keep = parser_->get().keep_alive() && ++requests_ < kHttpRequestsMax;
    Answer(keep);
  }

  void Answer(bool keep) {
    const http::verb method = parser_->get().method();
    if (method != http::verb::get && method != http::verb::head) {
      return Reply({.status = 405, .body = "GET and HEAD only\n"}, keep);
    }
    const std::string target(parser_->get().target());
    const size_t mark = target.find('?');
    const HttpRequest request{target.substr(0, mark),
                              mark == std::string::npos ? "" : target.substr(mark + 1),
                              std::string(parser_->get()[http::field::authorization])};
    if (pages_->owner.post == nullptr) return Reply(pages_->Show(request), keep);
    const auto direct = pages_->owner.direct.find(request.path);
    if (direct != pages_->owner.direct.end()) return Reply(direct->second(request), keep);
    AskOwner(request, keep);
  }

  // Only `wait_` keeps the session alive meanwhile, because the owner's task may outlive the
  // server.
  void AskOwner(const HttpRequest& request, bool keep) {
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
    pages_->owner.post(
        [weak_pages = std::weak_ptr(pages_), session = weak_from_this(), request, keep] {
          const std::shared_ptr<const Pages> pages = weak_pages.lock();
          if (pages == nullptr) return;
          asio::post(pages->io, [session, keep, answer = pages->Show(request)]() mutable {
            const std::shared_ptr<Session> self = session.lock();
            if (self != nullptr && self->wait_.cancel() > 0) self->Reply(std::move(answer), keep);
          });
        });
  }

  void Reply(HttpResponse answer, bool keep) {
    if (answer.make_body != nullptr) answer.body = answer.make_body();
    response_ = {};
    response_.result(static_cast<unsigned>(answer.status));
    response_.set(http::field::content_type, answer.content_type);
    response_.set(http::field::server, "slotmesh");
    response_.set(http::field::cache_control, "no-store");
    response_.set("X-Content-Type-Options", "nosniff");
    response_.set("Content-Security-Policy", kContentPolicy);
    response_.set("Referrer-Policy", "no-referrer");
    if (answer.status == 405) response_.set(http::field::allow, "GET, HEAD");
    if (answer.status == 401) {
      response_.set(http::field::www_authenticate, "Basic realm=\"slotmesh\", charset=\"UTF-8\"");
    }
    response_.keep_alive(keep);
    const bool head = parser_->get().method() == http::verb::head;
    const size_t size = answer.body.size();
    if (!head) response_.body() = std::move(answer.body);
    response_.content_length(size);
    serializer_.emplace(response_);
    serializer_->split(head);
    stream_.expires_after(absl::ToChronoMilliseconds(kHttpTimeout));
    const auto written = [self = shared_from_this(), keep](error_code error, size_t) {
      if (error || !keep || self->sessions_ == nullptr) return self->Finish();
      self->Read();
    };
    if (head) {
      http::async_write_header(stream_, *serializer_, written);
    } else {
      http::async_write(stream_, *serializer_, written);
    }
  }

  void Finish() {
    error_code ignored;
    stream_.socket().shutdown(tcp::socket::shutdown_send, ignored);
    stream_.close();
  }

  beast::tcp_stream stream_;
  beast::flat_buffer buffer_{2 * kHttpHeaderBytesMax};
  std::optional<http::request_parser<http::empty_body>> parser_;
  http::response<http::string_body> response_;
  std::optional<http::response_serializer<http::string_body>> serializer_;
  asio::steady_timer wait_;  // For the owner's answer.
  const std::shared_ptr<const Pages> pages_;
  Sessions* sessions_;  // Null after Abandon().
  int requests_ = 0;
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

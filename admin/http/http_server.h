// A small HTTP server for a node's own pages: /metrics, the probes and the console.
//
// Runs on the caller's io_context, one thread's: handlers are called there and the server is to be
// destroyed there, or when the io_context runs no more. GET and HEAD only. Bounds:
// kHttpConnectionsMax connections, kHttpHeaderBytesMax of request header, no request body,
// kHttpTimeout for each request and for idling, kHttpRequestsMax requests a connection. Malformed
// requests get 400 and a close. At the limit of connections or of files, a new connection displaces
// the one that has been idle for longest.
#ifndef SLOTMESH_ADMIN_HTTP_HTTP_SERVER_H_
#define SLOTMESH_ADMIN_HTTP_HTTP_SERVER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "slots/base/posted_tasks.h"

namespace boost::asio {
class io_context;
}

namespace slotmesh::node {
class Tls;
class TlsSession;
}  // namespace slotmesh::node

namespace slotmesh::admin {

inline constexpr size_t kHttpConnectionsMax = 64;
inline constexpr size_t kHttpHeaderBytesMax = 8192;
inline constexpr int kHttpRequestsMax = 1000;
inline constexpr absl::Duration kHttpTimeout = absl::Seconds(30);

struct HttpRequest {
  std::string path;
  std::string query;          // Behind the question mark, and still encoded.
  std::string authorization;  // The header of that name. Empty without one.
};

struct HttpResponse {
  int status = 200;
  std::string content_type = "text/plain; charset=utf-8";
  std::string body;
  // If set, the server's thread calls it for the body, which spares the owner's thread that work.
  std::function<std::string()> make_body = nullptr;
};
// By path, without the query.
using HttpRoutes = std::map<std::string, std::function<HttpResponse(const HttpRequest&)>>;
// Decides on each GET and HEAD request before its route is called: absent if the page may be shown,
// else the response that is sent instead. `authorization` is the request's header of that name,
// empty without one. Status 401 asks browsers for a name and a password.
using HttpGuard = std::function<std::optional<HttpResponse>(std::string_view path,
                                                            std::string_view authorization)>;

class HttpServer {
 public:
  virtual ~HttpServer() = default;
  virtual uint16_t port() const = 0;  // Of the first address.
  virtual size_t connections() const = 0;
};

// Listens on `addresses` and `port`, 0 being any free one. An address is an IP address, "*" or
// "::*". With a leading "-", it is skipped if the machine lacks it. UNAVAILABLE, naming the
// address, if one cannot be bound; INVALID_ARGUMENT if one is no IP address. Without a guard all
// pages are shown to everybody.
absl::StatusOr<std::unique_ptr<HttpServer>> StartHttpServer(
    boost::asio::io_context* io, const std::vector<std::string>& addresses, uint16_t port,
    HttpRoutes routes, HttpGuard guard = nullptr);

// The owner of the routes of a server that has its own thread.
struct HttpOwner {
  TaskPoster post;  // Runs a task on the owner's thread.
  // Routes that the server's thread answers without the guard, even while the owner is busy.
  HttpRoutes direct;
  // Routes that the server's thread answers without the guard if the owner has not within
  // `patience`.
  HttpRoutes late = {};
  absl::Duration patience = absl::Seconds(2);
  // If set, all routes except those of `direct` and `late` need TLS. It outlives the server.
  const node::Tls* tls = nullptr;
};

// As StartHttpServer, but the sockets are served by a new thread. `routes` and `guard` run on the
// owner's thread. Destroy the server there. connections() is not thread-safe.
absl::StatusOr<std::unique_ptr<HttpServer>> StartHttpThread(
    const std::vector<std::string>& addresses, uint16_t port, HttpRoutes routes, HttpGuard guard,
    HttpOwner owner);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_HTTP_HTTP_SERVER_H_

// A blocking HTTP/1.1 client of one server. It keeps its connection between requests.
//
// With TLS, the server's certificate must name the host. The client follows no redirect and uses no
// proxy. Thread-compatible.
#ifndef SLOTMESH_ADMIN_HTTP_HTTP_CLIENT_H_
#define SLOTMESH_ADMIN_HTTP_HTTP_CLIENT_H_

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "absl/time/time.h"

namespace slotmesh::admin {

// By their names in lower case.
using HttpHeaders = std::map<std::string, std::string>;

struct HttpReply {
  int status = 0;
  HttpHeaders headers;
  std::string body;
};

class HttpClient {
 public:
  struct Options {
    std::string host;  // A name, or an IP address without brackets.
    std::string port;
    bool tls = true;
    std::string ca_file;     // PEM. Empty: the system's authorities.
    absl::Duration timeout;  // A request fails if the server is silent for this long.
    std::function<bool()> cancelled = nullptr;  // Polled while a request waits. May be null.
  };
  struct Request {
    std::string method;
    std::string target;   // The path and query, already escaped.
    HttpHeaders headers;  // With "host", and without "content-length".
    std::string_view body = {};
    size_t reply_bytes_max = 8 << 20;
  };

  // Does not connect yet. FAILED_PRECONDITION if `ca_file` is unusable.
  static absl::StatusOr<std::unique_ptr<HttpClient>> Make(Options options);
  virtual ~HttpClient() = default;

  // UNAVAILABLE with the cause alone if no complete reply arrives. The server may then have run the
  // request, also twice. FAILED_PRECONDITION if its certificate is not trusted.
  virtual absl::StatusOr<HttpReply> Send(const Request& request) = 0;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_HTTP_HTTP_CLIENT_H_

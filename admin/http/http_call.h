// An outgoing HTTP request and its reply, as values. Tests replace the function that sends one.
#ifndef SLOTMESH_ADMIN_HTTP_HTTP_CALL_H_
#define SLOTMESH_ADMIN_HTTP_HTTP_CALL_H_

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/http/url.h"

namespace slotmesh::admin {

// By their names in lower case.
using HttpHeaders = std::map<std::string, std::string>;

// The way to a server.
struct HttpTransport {
  std::string ca_file = {};   // PEM. It may have an intermediate CA alone. Empty: the system's CAs.
  std::string proxy = {};     // A URL. Empty: none, whatever the environment says.
  std::string no_proxy = {};  // Hosts and domains that bypass the proxy, separated by commas.

  friend bool operator==(const HttpTransport&, const HttpTransport&) = default;
};

struct HttpCall {
  std::string method = "GET";  // GET, PUT, POST or DELETE.
  Url url;
  HttpHeaders headers = {};
  std::string_view body = {};  // Borrowed.
  HttpTransport transport = {};
  absl::Duration timeout = absl::Seconds(15);  // For silence, rounded up to seconds.
  size_t reply_bytes_max = 8 << 20;
};

struct HttpReply {
  int status = 0;
  HttpHeaders headers = {};
  std::string body = {};
};

// Blocks, and follows no redirect. An error's message is the cause alone.
// UNAVAILABLE if no complete reply arrives. The server may then have run the request, also twice.
// UNAUTHENTICATED if the server's certificate is not trusted, or does not name the host.
// FAILED_PRECONDITION if the transport or a header is unusable, or if the reply is too large.
using HttpSend = std::function<absl::StatusOr<HttpReply>(const HttpCall&)>;

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_HTTP_HTTP_CALL_H_

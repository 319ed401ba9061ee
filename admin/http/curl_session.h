// Sends HTTP/1.1 requests with libcurl, and keeps the connections between them.
//
// A session is thread-compatible, and its copies share the connections. It installs no signal
// handler and raises no SIGPIPE.
#ifndef SLOTMESH_ADMIN_HTTP_CURL_SESSION_H_
#define SLOTMESH_ADMIN_HTTP_CURL_SESSION_H_

#include <functional>

#include "absl/status/statusor.h"
#include "admin/http/http_call.h"

namespace slotmesh::admin {

// A request fails about a second after `cancelled` turns true, unless it waits for DNS.
// FAILED_PRECONDITION if libcurl is missing.
absl::StatusOr<HttpSend> OpenCurlSession(std::function<bool()> cancelled);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_HTTP_CURL_SESSION_H_

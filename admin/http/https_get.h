// One GET request over HTTPS, for the few questions that the command line asks Kubernetes.
//
// The server's certificate must name the host, and must be signed by a certificate in the given
// file. The call blocks, follows no redirect and uses no proxy. Thread-safe.
#ifndef SLOTMESH_ADMIN_HTTP_HTTPS_GET_H_
#define SLOTMESH_ADMIN_HTTP_HTTPS_GET_H_

#include <cstddef>
#include <string>

#include "absl/status/statusor.h"
#include "absl/time/time.h"

namespace slotmesh::admin {

inline constexpr size_t kHttpsBodyBytesMax = 8 << 20;

struct HttpsRequest {
  std::string host;  // A name, or an IP address without brackets.
  std::string port;
  std::string path;
  std::string bearer_token;
  std::string ca_file;  // PEM.
  absl::Duration timeout;
};

struct HttpsReply {
  int status = 0;
  std::string body;
};

// FAILED_PRECONDITION if `ca_file` or libcurl is unusable.
// UNAVAILABLE if no complete reply arrives in time.
absl::StatusOr<HttpsReply> HttpsGet(const HttpsRequest& request);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_HTTP_HTTPS_GET_H_

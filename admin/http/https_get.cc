#include "admin/http/https_get.h"

#include <utility>

#include "admin/http/curl_session.h"
#include "slots/base/host_port.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {

absl::StatusOr<HttpsReply> HttpsGet(const HttpsRequest& request) {
  const absl::StatusOr<HttpSend> send = OpenCurlSession([] { return false; });
  if (!send.ok()) return send.status();
  const Url url{.authority = JoinHostPort(request.host, request.port), .path = request.path};
  absl::StatusOr<HttpReply> reply =
      (*send)({.url = url,
               .headers = {{"authorization", "Bearer " + request.bearer_token},
                           {"accept", "application/json"}},
               .transport = {.ca_file = request.ca_file},
               .timeout = request.timeout,
               .reply_bytes_max = kHttpsBodyBytesMax});
  if (reply.ok()) return HttpsReply{reply->status, std::move(reply->body)};
  if (absl::IsFailedPrecondition(reply.status())) return reply.status();
  return absl::UnavailableError(StrCat("GET ", url.Text(), " failed: ", reply.status().message()));
}

}  // namespace slotmesh::admin

#include "admin/http/https_get.h"

#include <memory>
#include <utility>

#include "admin/http/http_client.h"
#include "slots/host_port.h"
#include "slots/strings.h"

namespace slotmesh::admin {

absl::StatusOr<HttpsReply> HttpsGet(const HttpsRequest& request) {
  const auto client = HttpClient::Make({.host = request.host,
                                        .port = request.port,
                                        .ca_file = request.ca_file,
                                        .timeout = request.timeout});
  if (!client.ok()) return client.status();
  const std::string authority = JoinHostPort(request.host, request.port);
  absl::StatusOr<HttpReply> reply =
      (*client)->Send({.method = "GET",
                       .target = request.path,
                       .headers = {{"host", authority},
                                   {"authorization", "Bearer " + request.bearer_token},
                                   {"accept", "application/json"}},
                       .reply_bytes_max = kHttpsBodyBytesMax});
  if (reply.ok()) return HttpsReply{reply->status, std::move(reply->body)};
  return absl::UnavailableError(
      StrCat("GET https://", authority, request.path, " failed: ", reply.status().message()));
}

}  // namespace slotmesh::admin

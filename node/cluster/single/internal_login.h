// Logs in on another member's ordinary port with the cluster's internal secret.
#ifndef SLOTMESH_NODE_CLUSTER_SINGLE_INTERNAL_LOGIN_H_
#define SLOTMESH_NODE_CLUSTER_SINGLE_INTERNAL_LOGIN_H_

#include <string>
#include <string_view>

#include "node/resp/request_text.h"

namespace slotmesh::node {

inline constexpr std::string_view kNoInternalSecret =
    "the members have no secret yet. If this lasts, set cluster-secret";

inline std::string InternalLogin(std::string_view secret) {
  std::string request;
  AppendRequest(request, {"AUTH", "internal connection", secret});
  return request;
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_SINGLE_INTERNAL_LOGIN_H_

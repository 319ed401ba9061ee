#include "admin/cli/change/kubernetes.h"

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>
#include <optional>

#include "absl/strings/ascii.h"
#include "admin/http/https_get.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

using ApiJson = nlohmann::json;

// True for the characters of object names and label values. They need no quoting.
bool IsPlain(const std::string& text) {
  return std::all_of(text.begin(), text.end(), [](char c) {
    return absl::ascii_isalnum(c) || c == '-' || c == '.' || c == '_';
  });
}

absl::Status CheckName(const std::string& name) {
  if (!name.empty() && IsPlain(name)) return absl::OkStatus();
  return absl::InvalidArgumentError(StrCat("'", name, "' is not the name of a Kubernetes object"));
}

absl::StatusOr<std::string> ReadAccountFile(const KubernetesAccess& access, const char* name) {
  const std::string path = StrCat(access.folder, "/", name);
  std::string line;
  std::getline(std::ifstream(path), line);
  absl::StripAsciiWhitespace(&line);
  if (!line.empty()) return line;
  return absl::FailedPreconditionError(
      StrCat("cannot read ", path, ": mount the pod's service account, or give --service-account"));
}

absl::StatusOr<ApiJson> Get(const KubernetesAccess& access, const std::string& path) {
  const std::optional<std::string> host = access.environment.getenv("KUBERNETES_SERVICE_HOST");
  const std::optional<std::string> port = access.environment.getenv("KUBERNETES_SERVICE_PORT");
  if (!host.has_value() || !port.has_value()) {
    return absl::FailedPreconditionError(
        "KUBERNETES_SERVICE_HOST or KUBERNETES_SERVICE_PORT is not set: run this command in a pod");
  }
  ASSIGN_OR_RETURN(const std::string token, ReadAccountFile(access, "token"));
  ASSIGN_OR_RETURN(const HttpsReply reply, HttpsGet({.host = *host,
                                                     .port = *port,
                                                     .path = path,
                                                     .bearer_token = token,
                                                     .ca_file = access.folder + "/ca.crt",
                                                     .timeout = access.timeout}));
  const std::string answer = StrCat("the API server answers GET ", path, " with ", reply.status);
  if (reply.status == 404) return absl::NotFoundError(answer);
  if (reply.status == 401 || reply.status == 403) {
    return absl::PermissionDeniedError(
        StrCat(answer, ": allow the pod's service account to get that object"));
  }
  if (reply.status != 200) return absl::UnavailableError(answer);
  ApiJson object = ApiJson::parse(reply.body, nullptr, /*allow_exceptions=*/false);
  if (!object.is_object()) return absl::UnavailableError(StrCat(answer, ", but not with JSON"));
  return object;
}

// Null if a step of the path is missing.
ApiJson At(const ApiJson& object, std::initializer_list<const char*> path) {
  const ApiJson* at = &object;
  for (const char* key : path) {
    const auto found = at->find(key);
    if (found == at->end()) return nullptr;
    at = &*found;
  }
  return *at;
}

bool IsInt32(const ApiJson& value) { return value.is_number_unsigned() && value <= INT32_MAX; }

}  // namespace

absl::StatusOr<uint32_t> ReadOrdinalLimit(const KubernetesAccess& access,
                                          const std::string& stateful_set) {
  RETURN_IF_ERROR(CheckName(stateful_set));
  ASSIGN_OR_RETURN(const std::string space, ReadAccountFile(access, "namespace"));
  ASSIGN_OR_RETURN(const ApiJson set, Get(access, StrCat("/apis/apps/v1/namespaces/", space,
                                                         "/statefulsets/", stateful_set)));
  const ApiJson replicas = At(set, {"spec", "replicas"});
  const ApiJson start = At(set, {"spec", "ordinals", "start"});
  if (!IsInt32(replicas) || !(start.is_null() || IsInt32(start))) {
    return absl::UnavailableError(StrCat("the StatefulSet ", stateful_set, " has no valid size"));
  }
  if (replicas == 0 || !At(set, {"metadata", "deletionTimestamp"}).is_null()) return 0;
  return replicas.get<uint32_t>() + (start.is_null() ? 0 : start.get<uint32_t>());
}

absl::StatusOr<std::string> ReadZone(const KubernetesAccess& access, const std::string& node) {
  RETURN_IF_ERROR(CheckName(node));
  ASSIGN_OR_RETURN(const ApiJson object, Get(access, StrCat("/api/v1/nodes/", node)));
  const ApiJson zone = At(object, {"metadata", "labels", "topology.kubernetes.io/zone"});
  if (zone.is_null()) return "";
  if (zone.is_string() && IsPlain(zone.get<std::string>())) return zone.get<std::string>();
  return absl::UnavailableError(StrCat("the zone label of the node ", node, " is malformed"));
}

}  // namespace slotmesh::admin

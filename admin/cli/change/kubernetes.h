// Reads objects from the Kubernetes API server, with the service account of the calling pod.
//
// Each call reads the token again, because the kubelet replaces it. Calls block. Errors: NOT_FOUND
// if the object does not exist, PERMISSION_DENIED if the account may not read it, UNAVAILABLE if a
// retry may help, and FAILED_PRECONDITION if the program does not run in a pod.
#ifndef SLOTMESH_ADMIN_CLI_CHANGE_KUBERNETES_H_
#define SLOTMESH_ADMIN_CLI_CHANGE_KUBERNETES_H_

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/session/environment.h"

namespace slotmesh::admin {

inline constexpr char kServiceAccountFolder[] = "/var/run/secrets/kubernetes.io/serviceaccount";

struct KubernetesAccess {
  const CliEnvironment& environment;  // Its variables name the API server.
  std::string folder;                 // Holds the files token, ca.crt and namespace.
  absl::Duration timeout;
};

// The lowest ordinal above those of the StatefulSet's pods. 0 if the StatefulSet wants no pods, or
// is being deleted. The StatefulSet is in the pod's namespace.
absl::StatusOr<uint32_t> ReadOrdinalLimit(const KubernetesAccess& access,
                                          const std::string& stateful_set);

// The label topology.kubernetes.io/zone of a Kubernetes node. Empty if it has none.
absl::StatusOr<std::string> ReadZone(const KubernetesAccess& access, const std::string& node);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_CHANGE_KUBERNETES_H_

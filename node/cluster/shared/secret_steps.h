// The steps of a rotation of the cluster's secret (node/cluster/link/rotated_secret.h). Each step
// may be repeated, so that an interrupted rotation can be run again. Pure functions.
#ifndef SLOTMESH_NODE_CLUSTER_SHARED_SECRET_STEPS_H_
#define SLOTMESH_NODE_CLUSTER_SHARED_SECRET_STEPS_H_

#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "node/cluster/link/rotated_secret.h"
#include "node/config/shared_edit.h"

namespace slotmesh::node {

inline constexpr size_t kRotatedSecretBytesMin = 32;  // As for an agreed secret.
inline constexpr size_t kRotatedSecretBytesMax = 512;

// The records after the step `edit`. `in_force` is the secret that this node proves, or empty.
// After kAcceptSecret, the new secret is `next`, or `current` if `next` is empty.
absl::StatusOr<RotatedSecret> AfterSecretStep(RotatedSecret secret, const SharedEdit& edit,
                                              const std::string& in_force,
                                              absl::FunctionRef<std::string()> draw_secret);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_SHARED_SECRET_STEPS_H_

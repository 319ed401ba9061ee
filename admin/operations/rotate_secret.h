// Runs the steps that rotate the cluster's secret (node/cluster/link/rotated_secret.h). Blocks.
#ifndef SLOTMESH_ADMIN_OPERATIONS_ROTATE_SECRET_H_
#define SLOTMESH_ADMIN_OPERATIONS_ROTATE_SECRET_H_

#include <string>

#include "absl/status/status.h"
#include "admin/view/config_control.h"

namespace slotmesh::admin {

// Rotates to `secret`. If that is empty, finishes the running rotation or draws a new secret. With
// `keep_old`, the members go on accepting the old secret until another call. FAILED_PRECONDITION
// names the members that have not confirmed a step. All members then still accept each other.
absl::Status RotateSecret(ConfigControl& control, std::string secret, bool keep_old);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_OPERATIONS_ROTATE_SECRET_H_

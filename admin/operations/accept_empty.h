// Lets a primary that has lost its data serve empty, and waits until its shard serves (SAFETY 14).
#ifndef SLOTMESH_ADMIN_OPERATIONS_ACCEPT_EMPTY_H_
#define SLOTMESH_ADMIN_OPERATIONS_ACCEPT_EMPTY_H_

#include "absl/status/statusor.h"
#include "admin/operations/operation.h"
#include "admin/view/cluster_control.h"

namespace slotmesh::admin {

struct AcceptedEmpty {
  slots::NodeId successor;      // A replica that has taken over instead. Zero if there is none.
  bool lacked_nothing = false;  // The node had its data, so nothing has changed.
};

// Blocks. A replica discards its keys for the empty copy only with consent to Loss::kLastCopy.
absl::StatusOr<AcceptedEmpty> AcceptEmpty(ClusterControl& control,
                                          const OperationEnvironment& environment);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_OPERATIONS_ACCEPT_EMPTY_H_

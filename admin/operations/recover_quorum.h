// Recovers a lost quorum, and waits until the survivors can use it. Blocks.
//
// One member starts the ledger's next generation. The others learn of it by gossip, and refuse all
// changes until then, including the forced failover that an operator needs next.
#ifndef SLOTMESH_ADMIN_OPERATIONS_RECOVER_QUORUM_H_
#define SLOTMESH_ADMIN_OPERATIONS_RECOVER_QUORUM_H_

#include "absl/status/status.h"
#include "admin/operations/operation.h"
#include "admin/view/cluster_control.h"

namespace slotmesh::admin {

// Fails as ClusterControl::RecoverQuorum does. A survivor that does not follow within
// kSurvivorsTimeout is no error, because the recovery has taken effect.
absl::Status RecoverQuorumForAll(ClusterControl& control, const OperationEnvironment& environment);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_OPERATIONS_RECOVER_QUORUM_H_

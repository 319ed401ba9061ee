// The request of slotmesh recover-quorum, which a forced change of site sends too. Blocks.
#ifndef SLOTMESH_ADMIN_CLI_CHANGE_RECOVERY_COMMANDS_H_
#define SLOTMESH_ADMIN_CLI_CHANGE_RECOVERY_COMMANDS_H_

#include "absl/status/status.h"
#include "admin/cli/invocation.h"
#include "admin/session/cluster_client.h"

namespace slotmesh::admin {

// Asks the entry, which replies once the survivors follow the recovery.
absl::Status RequestRecovery(const Invocation& cli, const ClusterClient& cluster);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_CHANGE_RECOVERY_COMMANDS_H_

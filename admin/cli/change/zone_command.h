// slotmesh failover --to-zone: connects ZoneFailover with the cluster and the terminal. Blocks.
#ifndef SLOTMESH_ADMIN_CLI_CHANGE_ZONE_COMMAND_H_
#define SLOTMESH_ADMIN_CLI_CHANGE_ZONE_COMMAND_H_

#include <string>
#include <vector>

#include "admin/cli/invocation.h"
#include "admin/rpc/admin.pb.h"

namespace slotmesh::admin {

// Sends `request` to one replica of each shard. Asks before a forced one, unless `confirmed`.
// Returns the exit code.
int FailOverToZones(const Invocation& cli, const std::vector<std::string>& zones,
                    const wire::FailoverRequest& request, bool confirmed);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_CHANGE_ZONE_COMMAND_H_

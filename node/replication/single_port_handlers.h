// The commands of replication for clients of the single port.
//
// That port is a primary without replicas, whatever the node is in its shard. It gives an RDB file
// to backup tools, but no stream of writes.
#ifndef SLOTMESH_NODE_REPLICATION_SINGLE_PORT_HANDLERS_H_
#define SLOTMESH_NODE_REPLICATION_SINGLE_PORT_HANDLERS_H_

#include "node/engine/command_context.h"

namespace slotmesh::node {

void RoleOnSinglePort(CommandContext& ctx, Args args);
void ReplConfOnSinglePort(CommandContext& ctx, Args args);
void SyncOnSinglePort(CommandContext& ctx, Args args);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_REPLICATION_SINGLE_PORT_HANDLERS_H_

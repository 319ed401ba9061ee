// SERVERBACKUP JOIN is RESTORE for a payload that is too large for one request.
//
// The pieces wait in an ordinary list, so they replicate, move with their slot, count towards
// maxmemory and expire as any key does. Engine thread only.
#ifndef SLOTMESH_NODE_BACKUP_JOIN_COMMAND_H_
#define SLOTMESH_NODE_BACKUP_JOIN_COMMAND_H_

#include "node/engine/command_context.h"
#include "node/resp/args.h"

namespace slotmesh::node {

// SERVERBACKUP JOIN pieces destination. The destination must be absent, and gets the list's
// deadline. The list is deleted even if its payload is bad.
void BackupJoin(CommandContext& ctx, Args args);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_BACKUP_JOIN_COMMAND_H_

// The check for a command whose arguments, and not their length, decide how much it allocates.
//
// maxmemory is otherwise enforced between commands, so one such command could exceed it by any
// amount. Engine thread only.
#ifndef SLOTMESH_NODE_COMMANDS_COMMON_ALLOCATION_H_
#define SLOTMESH_NODE_COMMANDS_COMMON_ALLOCATION_H_

#include <cstdint>

#include "node/engine/command_context.h"

namespace slotmesh::node {

// Returns false, with OOM replied, if no eviction can make room for `bytes` more under maxmemory,
// under the limit of the selected whole database, or in the machine's memory. Small sizes always
// pass, and so do the writes of another copy.
bool AdmitAllocation(CommandContext& ctx, uint64_t bytes);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_COMMON_ALLOCATION_H_

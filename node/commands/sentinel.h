// SENTINEL, which exists only on the single port.
//
// Every node's single port serves every database. So a node tells a client that is configured for
// Sentinel that it is itself the primary, the replica and the other Sentinel of any service.
#ifndef SLOTMESH_NODE_COMMANDS_SENTINEL_H_
#define SLOTMESH_NODE_COMMANDS_SENTINEL_H_

#include "absl/types/span.h"
#include "node/command/command_spec.h"

namespace slotmesh::node {

// Handlers expect a ServerFamily as their family's state.
absl::Span<const CommandSpec> SentinelCommands();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_SENTINEL_H_

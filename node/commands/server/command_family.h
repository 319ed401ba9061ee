// COMMAND and its subcommands: what clients ask about commands, answered from the rows.
//
// The rows read the engine's registry. Their family state is a CommandListings.
#ifndef SLOTMESH_NODE_COMMANDS_SERVER_COMMAND_FAMILY_H_
#define SLOTMESH_NODE_COMMANDS_SERVER_COMMAND_FAMILY_H_

#include "absl/types/span.h"
#include "node/commands/server/command_listings.h"
#include "node/registry/command_spec.h"

namespace slotmesh::node {

absl::Span<const CommandSpec> CommandCommands();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_SERVER_COMMAND_FAMILY_H_

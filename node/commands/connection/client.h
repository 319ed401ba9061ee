// CLIENT: what connections say of themselves and of each other, and what can be done to them.
#ifndef SLOTMESH_NODE_COMMANDS_CONNECTION_CLIENT_H_
#define SLOTMESH_NODE_COMMANDS_CONNECTION_CLIENT_H_

#include "absl/types/span.h"
#include "node/clients/client_table.h"
#include "node/registry/command_spec.h"

namespace slotmesh::node {

struct Engine;

struct ClientFamily {
  ClientTable& clients;
};

// Handlers expect a ClientFamily as their family's state.
absl::Span<const CommandSpec> ClientCommands();

// Answers the CLIENT questions of other nodes. REQUIRES: cluster mode.
void ServeClientsToNodes(Engine& engine, ClientTable& clients);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_CONNECTION_CLIENT_H_

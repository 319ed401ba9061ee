// CLIENT TRACKING REDIRECT to a single-port connection of another node.
//
// The tracking client's node forwards each invalidation to the target's node, which confirms it. A
// lost invalidation would leave a stale value in the application's cache. So the node closes the
// tracking connection if a confirmation is missing, and the application then discards its cache.
// Engine thread only.
#ifndef SLOTMESH_NODE_COMMANDS_CONNECTION_CLIENT_REDIRECT_H_
#define SLOTMESH_NODE_COMMANDS_CONNECTION_CLIENT_REDIRECT_H_

#include <optional>

#include "node/clients/client_table.h"
#include "node/engine/all_nodes.h"
#include "node/engine/engine.h"
#include "slots/ids.h"

namespace slotmesh::node {

// Sets up both sides. REQUIRES: cluster mode.
void ServeRedirects(Engine& engine, ClientTable& clients);

// Reads the answers to Topic::kClientExists, whose request is a client's id.
std::optional<slots::NodeId> NodeOfClient(const AllNodes::Answers& answers);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_CONNECTION_CLIENT_REDIRECT_H_

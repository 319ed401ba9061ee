// SENTINEL, which exists only on the single port.
//
// Every node's single port serves every database. So a node tells a client that is configured for
// Sentinel that it is itself the primary and the replica of any service. It lists the other live
// nodes as Sentinels, which the client asks once this node is gone.
#ifndef SLOTMESH_NODE_COMMANDS_SENTINEL_SENTINEL_H_
#define SLOTMESH_NODE_COMMANDS_SENTINEL_SENTINEL_H_

#include <string>

#include "absl/types/span.h"
#include "node/commands/server/server.h"
#include "node/registry/command_spec.h"

namespace slotmesh::node {

// Handlers expect a ServerFamily as their family's state.
absl::Span<const CommandSpec> SentinelCommands();

struct SentinelAddress {
  std::string ip;
  std::string port;

  friend auto operator<=>(const SentinelAddress&, const SentinelAddress&) = default;
};

// The address at which the client has reached this node, unless a directive announces another.
SentinelAddress AnnouncedAddress(const Config& config, const Client& client);

// Answers the requests of other nodes for SENTINEL SENTINELS. REQUIRES: cluster mode.
void ServeSentinelToNodes(Engine& engine);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_SENTINEL_SENTINEL_H_

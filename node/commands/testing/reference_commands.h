// The metadata that command rows must have. It is what the installed Valkey reports, with a listed
// amendment wherever a row differs from that.
//
// For tests. Safe from any thread. Each call reads the peers' data again.
#ifndef SLOTMESH_NODE_COMMANDS_TESTING_REFERENCE_COMMANDS_H_
#define SLOTMESH_NODE_COMMANDS_TESTING_REFERENCE_COMMANDS_H_

#include <nlohmann/json.hpp>

#include "absl/status/statusor.h"

namespace slotmesh::node {

// The commands by full name ("CONFIG GET"), in the form of e2e/peer_data/commands.py. If a peer is
// missing, the error says how to install it, and the test skips with that message.
absl::StatusOr<nlohmann::json> LoadReference();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_TESTING_REFERENCE_COMMANDS_H_

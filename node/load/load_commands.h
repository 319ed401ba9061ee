// SERVERLOAD: the commands by which `slotmesh top`, `load`, `keys` and `events` ask a node. Replies
// are the encoded reports of admin/load/.
#ifndef SLOTMESH_NODE_LOAD_LOAD_COMMANDS_H_
#define SLOTMESH_NODE_LOAD_LOAD_COMMANDS_H_

#include "absl/types/span.h"
#include "node/registry/command_spec.h"

namespace slotmesh::node {

// The handlers expect a LoadReports as their family's state.
absl::Span<const CommandSpec> LoadCommands();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_LOAD_LOAD_COMMANDS_H_

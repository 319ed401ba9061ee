// The commands JSON.*, with the replies of RedisJSON 8.8. The rows need no family state.
#ifndef SLOTMESH_NODE_COMMANDS_JSON_JSON_H_
#define SLOTMESH_NODE_COMMANDS_JSON_JSON_H_

#include "absl/types/span.h"
#include "node/registry/command_spec.h"

namespace slotmesh::node {

absl::Span<const CommandSpec> JsonCommands();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_JSON_JSON_H_

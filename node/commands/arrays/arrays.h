// Commands of the group array: ARSET, ARGET, ARINSERT, ARRING, ARSCAN, ARGREP and their like.
//
// The rows need no family state.
#ifndef SLOTMESH_NODE_COMMANDS_ARRAYS_ARRAYS_H_
#define SLOTMESH_NODE_COMMANDS_ARRAYS_ARRAYS_H_

#include "absl/types/span.h"
#include "node/registry/command_spec.h"

namespace slotmesh::node {

absl::Span<const CommandSpec> ArrayCommands();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_ARRAYS_ARRAYS_H_

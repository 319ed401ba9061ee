// Commands of the group vector_set: VADD, VSIM and the others.
//
// The rows need no family state.
#ifndef SLOTMESH_NODE_COMMANDS_VECTOR_SETS_VECTOR_SETS_H_
#define SLOTMESH_NODE_COMMANDS_VECTOR_SETS_VECTOR_SETS_H_

#include "absl/types/span.h"
#include "node/registry/command_spec.h"

namespace slotmesh::node {

absl::Span<const CommandSpec> VectorSetCommands();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_VECTOR_SETS_VECTOR_SETS_H_

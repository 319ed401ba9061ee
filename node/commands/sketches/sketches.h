// The commands of the sketches in node/sketches: BF.*, CF.*, CMS.*, TOPK.* and TDIGEST.*.
//
// Replies and error texts are those of Redis 8.8, including the texts without an error code. As
// there, the commands have no keyspace events of their own. They need no family state.
#ifndef SLOTMESH_NODE_COMMANDS_SKETCHES_SKETCHES_H_
#define SLOTMESH_NODE_COMMANDS_SKETCHES_SKETCHES_H_

#include <vector>

#include "absl/types/span.h"
#include "node/registry/command_spec.h"

namespace slotmesh::node {

std::vector<absl::Span<const CommandSpec>> SketchCommands();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_SKETCHES_SKETCHES_H_

// The command families of the data types. A node serves all of them.
//
// Thread-safe. The rows are static and need no family state.
#ifndef SLOTMESH_NODE_COMMANDS_DATA_FAMILIES_H_
#define SLOTMESH_NODE_COMMANDS_DATA_FAMILIES_H_

#include <vector>

#include "absl/types/span.h"
#include "node/registry/command_spec.h"

namespace slotmesh::node {

// The rows of each family, for Registry::AddFamily. COMMAND, ACL CAT and INFO commandstats list
// commands in the order of registration.
std::vector<absl::Span<const CommandSpec>> DataCommandFamilies();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_DATA_FAMILIES_H_

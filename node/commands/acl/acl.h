// ACL and its subcommands: users, their rules, and what was refused to them. What they work on is
// the engine's AccessControl.
#ifndef SLOTMESH_NODE_COMMANDS_ACL_ACL_H_
#define SLOTMESH_NODE_COMMANDS_ACL_ACL_H_

#include "absl/types/span.h"
#include "node/registry/command_spec.h"
#include "slots/base/log.h"

namespace slotmesh::node {

class SharedChanges;
struct Engine;

struct AclFamily {
  Log& log;
  SharedChanges* shared = nullptr;  // Null outside cluster mode.
};

// Handlers expect an AclFamily as their family's state.
absl::Span<const CommandSpec> AclCommandRows();

// Answers the questions of other nodes for ACL LOG. REQUIRES: cluster mode.
void ServeAclToNodes(Engine& engine);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_ACL_ACL_H_

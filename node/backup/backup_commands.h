// SERVERBACKUP, through which `slotmesh backup` and `slotmesh restore` work with one node.
#ifndef SLOTMESH_NODE_BACKUP_BACKUP_COMMANDS_H_
#define SLOTMESH_NODE_BACKUP_BACKUP_COMMANDS_H_

#include "absl/types/span.h"
#include "node/registry/command_spec.h"

namespace slotmesh::node {

// The handlers expect a Backups as their family's state.
absl::Span<const CommandSpec> BackupCommands();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_BACKUP_BACKUP_COMMANDS_H_

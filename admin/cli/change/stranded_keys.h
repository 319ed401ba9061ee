// slotmesh recover-keys: sends a primary's keys of foreign slots to their owners, or discards them.
//
// The holder imports each slot while the tool works on it. That lets MIGRATE reach the keys, and
// makes the ledger refuse a move of the slot, whose keys a discard would delete. An interruption
// leaves at most one slot open, which the diagnosis and the next run report. Calls block.
#ifndef SLOTMESH_ADMIN_CLI_CHANGE_STRANDED_KEYS_H_
#define SLOTMESH_ADMIN_CLI_CHANGE_STRANDED_KEYS_H_

#include "admin/cli/syntax/subcommand.h"

namespace slotmesh::admin {

Subcommand RecoverKeysCommand();

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_CHANGE_STRANDED_KEYS_H_

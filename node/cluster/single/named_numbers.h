// Reads from a command's row which databases a request needs. Pure functions.
#ifndef SLOTMESH_NODE_CLUSTER_SINGLE_NAMED_NUMBERS_H_
#define SLOTMESH_NODE_CLUSTER_SINGLE_NAMED_NUMBERS_H_

#include <vector>

#include "node/dispatch/request_checks.h"

namespace slotmesh::node {

// True for FLUSHALL.
inline bool FlushesAllDatabases(const Command& command) {
  return command.spec().databases.all && command.changes_all_keys();
}

// True for SWAPDB, to which the selected database does not matter.
inline bool UsesOnlyNamedDatabases(const Command& command) {
  return command.spec().databases.first != 0 && command.changes_all_keys();
}

// False if the request may run while the selected database does not exist: it only reads, or uses
// no data. Anything else may write, or leaves state behind in the database.
bool NeedsDatabase(const Request& request);

// The valid numbers of the databases that the request names, or for EXEC that its commands name.
// The handlers refuse the invalid ones.
std::vector<int> NamedNumbers(const Request& request);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_SINGLE_NAMED_NUMBERS_H_

// Finds the databases that a command names by number, as MOVE, SWAPDB and SELECT do.
//
// A client of the single port names whole databases by numbers of its own. All other clients, and
// the journal, use the keyspace's indexes. Engine thread only.
#ifndef SLOTMESH_NODE_ENGINE_NAMED_DATABASE_H_
#define SLOTMESH_NODE_ENGINE_NAMED_DATABASE_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "node/engine/command_context.h"

namespace slotmesh::node {

// Returns the index of a database that the command may change, or replies an error.
std::optional<int> NamedDatabaseOrReply(CommandContext& ctx, int64_t number);

// Returns the indexes of the whole databases that FLUSHALL covers. Replies an error if one of them
// is on another shard. REQUIRES: the selected database is a whole one.
std::optional<std::vector<int>> VisibleDatabasesOrReply(CommandContext& ctx);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ENGINE_NAMED_DATABASE_H_

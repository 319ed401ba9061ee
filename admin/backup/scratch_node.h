// Loads an append-only file in a temporary slotmesh-node, and saves the result.
//
// The node has no TCP port, and lets no key expire. It ends with the call. Blocks.
#ifndef SLOTMESH_ADMIN_BACKUP_SCRATCH_NODE_H_
#define SLOTMESH_ADMIN_BACKUP_SCRATCH_NODE_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "admin/repository/records.h"
#include "admin/session/environment.h"

namespace slotmesh::admin {

// The names of the files that the node loads from its folder.
inline constexpr char kScratchBase[] = "base.rdb";
inline constexpr char kScratchLog[] = "log.aof";

struct ScratchOptions {
  std::string server_binary;         // See FindServer().
  std::vector<std::string> modules;  // Each is a path and its arguments, separated by blanks.
};

// Writes the RDB file `result`. `state` is that of the shard whose data it is. Returns CANCELLED if
// the user interrupts.
absl::Status RunScratchNode(const std::string& folder, const std::string& result,
                            const backup::ShardState& state, const ScratchOptions& options,
                            const CliEnvironment& environment);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_BACKUP_SCRATCH_NODE_H_

// Chooses the shard and the limit of a new whole database. Pure functions.
#ifndef SLOTMESH_NODE_CLUSTER_SINGLE_PLACEMENT_H_
#define SLOTMESH_NODE_CLUSTER_SINGLE_PLACEMENT_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "node/cluster/link/control_link.h"

namespace slotmesh::node {

// The memory that a member uses, or nothing if it has not reported any.
using BytesOfNode = std::function<std::optional<uint64_t>(const slots::NodeId& node)>;

// Returns the shard whose primary uses the least memory, or among similar ones the shard with the
// fewest databases. It skips shards without a live primary, and shards without slots, which are
// spare or are being removed. Null if no shard is left.
const slots::ShardInfo* LeastLoadedShard(const ClusterPicture& picture,
                                         const BytesOfNode& bytes_of);

// Returns the shard of the user's lowest database, so that MOVE and SWAPDB work as on one server.
// Null if the user has none, or if that shard has no live primary.
const slots::ShardInfo* ShardOfSpace(const ClusterPicture& picture, const std::string& user);

// Returns the limit of the user's lowest database, or else that of its record. A write to another
// number therefore escapes no limit. The shared databases inherit none.
slots::DatabaseLimit InheritedLimit(const ledger::View& view, const std::string& user);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_SINGLE_PLACEMENT_H_

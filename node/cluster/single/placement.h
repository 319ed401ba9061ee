// Chooses the shard of a new whole database. A pure function.
#ifndef SLOTMESH_NODE_CLUSTER_SINGLE_PLACEMENT_H_
#define SLOTMESH_NODE_CLUSTER_SINGLE_PLACEMENT_H_

#include <cstdint>
#include <functional>
#include <optional>

#include "node/cluster/control_link.h"

namespace slotmesh::node {

// The memory that a member uses, or nothing if it has not reported any.
using BytesOfNode = std::function<std::optional<uint64_t>(const slots::NodeId& node)>;

// Returns the shard whose primary uses the least memory, or among similar ones the shard with the
// fewest databases. It skips shards without a live primary, and shards without slots, which are
// spare or are being removed. Null if no shard is left.
const slots::ShardInfo* LeastLoadedShard(const ClusterPicture& picture,
                                         const BytesOfNode& bytes_of);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_SINGLE_PLACEMENT_H_

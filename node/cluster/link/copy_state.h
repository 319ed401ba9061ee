// What counts as a copy of a shard (SAFETY 61). The diagnosis, the guards, the planner, planned
// stops, the failover and the rules for restarted and lost primaries all ask here. Pure.
#ifndef SLOTMESH_NODE_CLUSTER_LINK_COPY_STATE_H_
#define SLOTMESH_NODE_CLUSTER_LINK_COPY_STATE_H_

#include <cstdint>

namespace slotmesh::node {

// A later value is the better copy. The numbers travel between nodes.
enum class CopyState : uint8_t {
  kNone = 0,
  kOutdated = 1,  // It may lack acknowledged writes, so only an operator promotes it.
  kCurrent = 2,   // A failover may promote it.
};

struct ReplicaData {
  uint64_t offset = 0;      // In its primary's stream. 0: it has none, or one that is too old.
  uint64_t shard_keys = 0;  // In its shard's slots. Keys of a former shard do not count.
  bool lacks_synced_writes = false;  // The shard is synced, and it is outside the in-sync set.
};

constexpr CopyState CopyStateOf(const ReplicaData& replica) {
  if (replica.offset == 0) return replica.shard_keys > 0 ? CopyState::kOutdated : CopyState::kNone;
  return replica.lacks_synced_writes ? CopyState::kOutdated : CopyState::kCurrent;
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_LINK_COPY_STATE_H_

// ServedRanges: the ranges of hash slots with their shards, as CLUSTER SLOTS lists them.
//
// Thread-compatible. Finding the ranges reads 2 KB for each shard, and clients ask far more often
// than the map changes. The object therefore keeps the last map, which is immutable, with its
// ranges.
#ifndef SLOTMESH_NODE_CLUSTER_COMMANDS_SERVED_RANGES_H_
#define SLOTMESH_NODE_CLUSTER_COMMANDS_SERVED_RANGES_H_

#include <memory>
#include <vector>

#include "slots/slot_map.h"
#include "slots/slot_set.h"

namespace slotmesh::node {

struct ServedRange {
  slots::SlotRange range;
  const slots::ShardInfo* shard = nullptr;
};

class ServedRanges {
 public:
  // Returns all owned ranges in the order of slots. They are valid until the next call.
  // REQUIRES: `map` is not null.
  const std::vector<ServedRange>& Of(const std::shared_ptr<const slots::SlotMap>& map);

 private:
  std::shared_ptr<const slots::SlotMap> map_;
  std::vector<ServedRange> ranges_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_COMMANDS_SERVED_RANGES_H_

#include "node/cluster/commands/served_ranges.h"

#include <algorithm>

namespace slotmesh::node {

const std::vector<ServedRange>& ServedRanges::Of(const std::shared_ptr<const slots::SlotMap>& map) {
  if (map == map_) return ranges_;
  map_ = map;
  ranges_.clear();
  for (const slots::ShardInfo& shard : map->data().shards) {
    for (const slots::SlotRange& range : shard.slots.HashSlots().Ranges()) {
      ranges_.push_back({range, &shard});
    }
  }
  std::ranges::sort(ranges_, {}, &ServedRange::range);
  return ranges_;
}

}  // namespace slotmesh::node

#include "node/cluster/single/placement.h"

#include <utility>

#include "node/cluster/peers.h"

namespace slotmesh::node {
namespace {

// Reports lag and vary by some megabytes, so smaller differences say nothing about the load.
constexpr uint64_t kSimilarBytes = uint64_t{64} << 20;

}  // namespace

const slots::ShardInfo* LeastLoadedShard(const ClusterPicture& picture,
                                         const BytesOfNode& bytes_of) {
  const slots::ShardInfo* best = nullptr;
  std::pair<uint64_t, int> least;
  for (const slots::ShardInfo& shard : picture.map->data().shards) {
    if (shard.slots.empty() || shard.primary.is_zero() || IsDead(picture, shard.primary)) continue;
    const std::pair<uint64_t, int> load = {bytes_of(shard.primary).value_or(0) / kSimilarBytes,
                                           shard.slots.WholeSlots().count()};
    if (best != nullptr && load >= least) continue;
    best = &shard;
    least = load;
  }
  return best;
}

}  // namespace slotmesh::node

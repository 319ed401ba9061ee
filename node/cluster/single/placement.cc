#include "node/cluster/single/placement.h"

#include <utility>

#include "node/cluster/link/peers.h"
#include "slots/ledger/required_modules.h"

namespace slotmesh::node {
namespace {

// Reports lag and vary by some megabytes, so smaller differences say nothing about the load.
constexpr uint64_t kSimilarBytes = uint64_t{64} << 20;

const slots::WholeDatabase* LowestDatabaseOf(const ledger::View& view, const std::string& user) {
  const slots::WholeDatabase* lowest = nullptr;
  for (const slots::WholeDatabase& database : view.databases) {
    if (database.name.user != user) continue;
    if (lowest == nullptr || database.name.number < lowest->name.number) lowest = &database;
  }
  return lowest;
}

}  // namespace

const slots::ShardInfo* ShardOfSpace(const ClusterPicture& picture, const std::string& user) {
  const slots::WholeDatabase* lowest = LowestDatabaseOf(*picture.decided, user);
  const slots::ShardInfo* shard = lowest == nullptr ? nullptr : picture.map->Owner(lowest->slot);
  const bool lives =
      shard != nullptr && !shard->primary.is_zero() && !IsDead(picture, shard->primary);
  return lives ? shard : nullptr;
}

slots::DatabaseLimit InheritedLimit(const ledger::View& view, const std::string& user) {
  if (user.empty()) return {};
  if (const slots::WholeDatabase* lowest = LowestDatabaseOf(view, user)) return lowest->limit;
  const slots::UserNamespace* record = view.FindNamespace(user);
  return record == nullptr ? slots::DatabaseLimit() : record->limit;
}

const slots::ShardInfo* LeastLoadedShard(const ClusterPicture& picture,
                                         const BytesOfNode& bytes_of) {
  const slots::ShardInfo* best = nullptr;
  std::pair<uint64_t, int> least;
  for (const slots::ShardInfo& shard : picture.map->data().shards) {
    if (shard.slots.empty() || shard.primary.is_zero() || IsDead(picture, shard.primary)) continue;
    if (!ledger::HasRequiredModules(*picture.decided, shard.primary)) continue;
    const std::pair<uint64_t, int> load = {bytes_of(shard.primary).value_or(0) / kSimilarBytes,
                                           shard.slots.WholeSlots().count()};
    if (best != nullptr && load >= least) continue;
    best = &shard;
    least = load;
  }
  return best;
}

}  // namespace slotmesh::node

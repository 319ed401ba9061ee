// Plans that weigh bytes, for clusters with whole databases.
//
// A database cannot be split, so the planner places databases first. Hash slots then fill the gaps,
// on the assumption that all hash slots are equally large. Pure functions, the same plan for the
// same input. A plan moves each database at most once. Cost: O(databases^2 * shards) at worst.
#ifndef SLOTMESH_ADMIN_PLANNING_DATABASE_PLAN_H_
#define SLOTMESH_ADMIN_PLANNING_DATABASE_PLAN_H_

#include <cstdint>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/status/statusor.h"
#include "admin/planning/plan.h"
#include "slots/ids.h"
#include "slots/slot_map.h"
#include "slots/whole_slots.h"

namespace slotmesh::admin {

// A smaller database weighs this much, so that empty databases spread by their number.
inline constexpr uint64_t kDatabaseBytesMin = uint64_t{1} << 20;
// Hash slots stay even unless uneven ones change a shard's load by more than this.
inline constexpr uint64_t kUnevenSlotsBytesMin = uint64_t{8} << 20;

struct SizedDatabase {
  slots::Slot slot = 0;
  slots::DatabaseName name;
  uint64_t bytes = 0;
};

struct ShardLoad {
  slots::ShardId shard;
  uint64_t hash_slot_bytes = 0;
  std::vector<SizedDatabase> databases;
};
// The shards whose primary serves. Plans leave all other shards alone.
using ClusterLoad = std::vector<ShardLoad>;

Move MoveOf(const SizedDatabase& database, const slots::ShardId& from, const slots::ShardId& to);

// Like PlanRebalance, but brings every shard to its share of the bytes. A database moves only if
// its new shard ends up more than `threshold_percent` below the load of its old shard.
// REQUIRES: `load` has exactly the shards of `map` that have a primary and are not in scope.down.
absl::StatusOr<Plan> PlanRebalanceByBytes(
    const slots::SlotMap& map, const ClusterLoad& load,
    const absl::flat_hash_map<slots::ShardId, double>& weights, double threshold_percent,
    const RebalanceScope& scope = {});

// Moves all databases of `shard`, the largest first, each to the receiver with the fewest bytes.
// FAILED_PRECONDITION if the shard has databases and no other shard of `load` is a receiver.
absl::StatusOr<Plan> PlanDatabaseDrain(const ClusterLoad& load, const slots::ShardId& shard,
                                       const std::vector<slots::ShardId>& receivers);

// Gives `receivers` their share of the databases. No database moves to any other shard.
Plan PlanDatabaseSpread(const ClusterLoad& load, const std::vector<slots::ShardId>& receivers,
                        double threshold_percent);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_PLANNING_DATABASE_PLAN_H_

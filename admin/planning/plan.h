// Which hash slots should go where: plans for forming, resharding, rebalancing and emptying shards.
//
// Pure functions, the same plan for the same input. A plan says what to move, not how. It starts
// with the assignments of slots that have no owner. The moves after them touch different slots, so
// they can run in any order. Cost: O(slots + shards log shards). database_plan.h places whole
// databases.
#ifndef SLOTMESH_ADMIN_PLANNING_PLAN_H_
#define SLOTMESH_ADMIN_PLANNING_PLAN_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/container/flat_hash_set.h"
#include "absl/status/statusor.h"
#include "slots/ids.h"
#include "slots/slot_map.h"
#include "slots/slot_set.h"
#include "slots/whole_slots.h"

namespace slotmesh::admin {

// Moves either hash slots, or the slot of one whole database.
struct Move {
  slots::ShardId from;  // Zero: the slots have no owner, and `to` gets them without any keys.
  slots::ShardId to;
  slots::SlotSet slots;
  std::optional<slots::DatabaseName> database = {};
  uint64_t bytes = 0;  // The size of what moves, if it was measured.
};
using Plan = std::vector<Move>;

int CountSlots(const Plan& plan);  // Hash slots only.
int CountDatabases(const Plan& plan);

// Shards whose primary does not serve. A plan neither takes slots from them nor gives them any.
using DownShards = absl::flat_hash_set<slots::ShardId>;

// All slots in `primaries` consecutive ranges whose sizes differ by at most one.
// INVALID_ARGUMENT unless 1 <= primaries <= kSlotCount.
absl::StatusOr<std::vector<slots::SlotSet>> PlanCreate(int primaries);

// The longest run of slots without keys that always stays with the owner of a neighbouring slot.
inline constexpr int kShortGapMax = 512;

// The other hash slots that each primary gets, where primary i owns `owned[i]` already. Nodes that
// start from a backup own only the slots with keys. The slots between those go to the same nodes,
// so that the map has few ranges. Equals PlanCreate() if no slot is owned, and has its errors.
absl::StatusOr<std::vector<slots::SlotSet>> PlanCreateAround(
    const std::vector<slots::SlotSet>& owned);

// Moves `count` slots to `to`, taken from each shard of `from` (all others, if empty) in proportion
// to what it owns; from each its highest slots. "All others" excludes `down`. INVALID_ARGUMENT if
// `to` or a source is no shard, a source is `to`, or the sources own fewer slots.
absl::StatusOr<Plan> PlanReshard(const slots::SlotMap& map, const slots::ShardId& to, int count,
                                 const std::vector<slots::ShardId>& from,
                                 const DownShards& down = {});

// Moves those of the hash slots `named` that `to` does not own yet. FAILED_PRECONDITION if one has
// no owner.
absl::StatusOr<Plan> PlanNamedSlots(const slots::SlotMap& map, const slots::ShardId& to,
                                    const slots::SlotSet& named);

struct RebalanceScope {
  DownShards down;
  bool assigns_unowned = false;  // The plan also gives an owner to each slot that has none.
  // Slots without an owner of which a shard still holds keys. That shard gets them.
  absl::flat_hash_map<slots::ShardId, slots::SlotSet> held;
};
// INVALID_ARGUMENT for a negative weight, an unknown shard, or no weight above 0 outside `down`.
absl::Status CheckWeights(const slots::SlotMap& map,
                          const absl::flat_hash_map<slots::ShardId, double>& weights,
                          const DownShards& down);
// Brings every shard with a primary to its share of the assigned slots by weight (1 where none is
// given; 0 empties a shard). Empty if no shard is off by more than `threshold_percent` of its
// share. Errors are those of CheckWeights.
absl::StatusOr<Plan> PlanRebalance(const slots::SlotMap& map,
                                   const absl::flat_hash_map<slots::ShardId, double>& weights,
                                   double threshold_percent, const RebalanceScope& scope = {});

// The FAILED_PRECONDITION of a plan that finds no shard for `things`, such as "slots".
absl::Status NoShardToTake(std::string_view things);

// Moves all hash slots off `shard` to those that own least. FAILED_PRECONDITION if no other shard
// has a primary that is up.
absl::StatusOr<Plan> PlanDrain(const slots::SlotMap& map, const slots::ShardId& shard,
                               const DownShards& down = {});

// Gives the slots that have no owner to the shards that own least. Errors are those of PlanDrain.
absl::StatusOr<Plan> PlanAssign(const slots::SlotMap& map, const DownShards& down);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_PLANNING_PLAN_H_

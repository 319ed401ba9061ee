// Plans that even out the memory or the CPU time of shards, and move few bytes for it.
//
// The planner first places the slots that are large for a shard. Each shard above its target then
// sheds its excess (slot_choice.h) to those below theirs. A slot moves at most once, and the moves
// can run in any order. Pure: the same plan for the same input. Cost: O(slots * shards) at worst.
#ifndef SLOTMESH_ADMIN_PLANNING_LOAD_PLAN_H_
#define SLOTMESH_ADMIN_PLANNING_LOAD_PLAN_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "admin/load/reports.h"
#include "admin/planning/plan.h"
#include "slots/slot_set.h"

namespace slotmesh::admin {

enum class LoadMetric : uint8_t { kMemory, kCpu };

struct ShardCosts {
  slots::ShardId shard;
  double weight = 1;  // 0 empties the shard.
  slots::SlotSet owned;
  std::vector<SlotLoad> slots;         // Ascending. An owned slot that is missing costs nothing.
  std::optional<uint64_t> room_bytes;  // What it may receive. Absent without a limit.
};

struct LoadGoal {
  LoadMetric by = LoadMetric::kMemory;
  // The plan is empty unless a shard differs from its share by more than this.
  double threshold_percent = 0;
  double tolerance_percent = 0;  // A plan stops once all shards are this close to their shares.
  slots::SlotSet pinned;         // These slots stay where they are.
};

// Loads are bytes, or nanoseconds of CPU time per second.
struct ShardBalance {
  slots::ShardId shard;
  double share = 0;  // The load that its weight stands for.
  double before = 0;
  double after = 0;
  int slots_before = 0;  // Whole databases count as one each.
  int slots_after = 0;
  // It stays above its share because of this slot, which no move can split.
  std::optional<SlotLoad> obstacle;
  bool full = false;  // It stays below its share because it has no more room.
};

struct LoadPlan {
  // Each move has `bytes`. A whole database has a move of its own, still without its name.
  Plan moves;
  std::vector<ShardBalance> shards;  // In the order of the input.
};

// REQUIRES: a shard has a weight above 0, and no slot has two owners.
LoadPlan PlanByLoad(const std::vector<ShardCosts>& shards, const LoadGoal& goal);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_PLANNING_LOAD_PLAN_H_

// Shards with made-up loads, for the tests and the benchmark of load_plan.h.
#ifndef SLOTMESH_ADMIN_PLANNING_TESTING_SKEWED_SHARDS_H_
#define SLOTMESH_ADMIN_PLANNING_TESTING_SKEWED_SHARDS_H_

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <random>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "admin/planning/load_plan.h"

namespace slotmesh::admin {

// Equal ranges of slots. `load` gets the shard's index and the slot.
inline std::vector<ShardCosts> EqualRanges(int count,
                                           absl::FunctionRef<SlotLoad(int, slots::Slot)> load) {
  std::vector<ShardCosts> shards(count);
  for (int i = 0; i < count; ++i) {
    shards[i].shard = slots::ShardId::FromBytes(std::to_string(1e12 + i));
    for (int slot = slots::kSlotCount * i / count; slot < slots::kSlotCount * (i + 1) / count;
         ++slot) {
      shards[i].owned.Add(slot);
      shards[i].slots.emplace_back(load(i, slot)).slot = slot;
    }
  }
  return shards;
}

// Bytes and CPU time follow independent Pareto distributions, and every fourth shard has three
// times as much. A lower `shape` makes the largest slots larger.
inline std::vector<ShardCosts> SkewedShards(int count, uint64_t seed, double shape) {
  std::mt19937_64 random(seed);
  const auto draw = [&](int shard) {
    const double share = std::uniform_real_distribution<double>(1e-6, 1)(random);
    return static_cast<uint64_t>((shard % 4 == 0 ? 3e4 : 1e4) * std::pow(share, -1 / shape));
  };
  return EqualRanges(count, [&](int shard, slots::Slot) {
    return SlotLoad{.bytes = draw(shard), .cpu_nanos = draw(shard)};
  });
}

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_PLANNING_TESTING_SKEWED_SHARDS_H_

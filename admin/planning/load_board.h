// Where the slots are while load_plan.cc tries moves, and what each shard then carries.
//
// Thread-compatible. A move costs O(log slots).
#ifndef SLOTMESH_ADMIN_PLANNING_LOAD_BOARD_H_
#define SLOTMESH_ADMIN_PLANNING_LOAD_BOARD_H_

#include <cstddef>
#include <cstdint>
#include <set>
#include <vector>

#include "admin/planning/load_plan.h"
#include "admin/planning/slot_choice.h"

namespace slotmesh::admin {

class LoadBoard {
 public:
  struct Item : SlotCost {
    double own_cost = 0;  // Without the small amounts that make empty slots count.
    uint64_t own_bytes = 0;
    size_t origin = 0;  // Both are indexes of bins().
    size_t bin = 0;
    bool pinned = false;
    bool large = false;  // Too large for the planner to treat the load as divisible.
  };
  struct Bin {
    double weight = 1;
    double load = 0;
    double large_load = 0;  // The part of `load` that is large or pinned.
    double target = 0;      // The load that it should have.
    double room_bytes = 0;  // What it can still receive. Slots that leave make no room in time.
    size_t own_items = 0;   // Those that it has had from the start.
    std::set<size_t> items;
  };

  // The bins have the order of `shards`, and the items that of their slots.
  LoadBoard(const std::vector<ShardCosts>& shards, const LoadGoal& goal);

  const std::vector<Item>& items() const { return items_; }
  const std::vector<Bin>& bins() const { return bins_; }
  // The load for each unit of weight.
  double mean_level() const { return mean_level_; }
  // The same without the slots that exceed a shard's share, and without their shards.
  double level() const { return level_; }
  // The bytes for each shard.
  double mean_bytes() const { return total_bytes_ / static_cast<double>(bins_.size()); }

  // False for a pinned slot and for a shard's last one, without which it would become a replica.
  bool MayLeave(size_t item) const;
  bool HasRoom(size_t bin, size_t item) const;
  void Put(size_t item, size_t bin);
  // Sets the targets in proportion to the weights, but none below its entry in `floors`.
  void SetTargets(const std::vector<double>& floors);

 private:
  void FindLevel();

  const LoadMetric by_;
  std::vector<Item> items_;
  std::vector<Bin> bins_;
  double total_ = 0;
  double total_bytes_ = 0;
  double mean_level_ = 0;
  double level_ = 0;
};

// The value from `low` to `high` at which `reached` turns true. REQUIRES: it then stays true.
template <typename Reached>
double Bisect(double low, double high, Reached reached) {
  constexpr int kSteps = 50;
  for (int step = 0; step < kSteps; ++step) {
    const double middle = (low + high) / 2;
    (reached(middle) ? high : low) = middle;
  }
  return high;
}

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_PLANNING_LOAD_BOARD_H_

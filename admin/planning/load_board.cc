#include "admin/planning/load_board.h"

#include <algorithm>
#include <functional>
#include <limits>

namespace slotmesh::admin {
namespace {

constexpr double kLargeShare = 0.1;  // Of a shard's load.

// Each slot counts this much more, so that the slots of an empty cluster spread by their number.
struct SlotBase {
  double bytes = 16;
  double cpu_nanos = 50;
};

// In a cluster with little load, the bases together stay at a hundredth of it.
SlotBase BaseFor(const std::vector<ShardCosts>& shards) {
  SlotBase most{0, 0};
  for (const ShardCosts& shard : shards) {
    for (const SlotLoad& load : shard.slots) {
      most.bytes += static_cast<double>(load.bytes) / 100 / slots::kSlotCount;
      most.cpu_nanos += static_cast<double>(load.cpu_nanos) / 100 / slots::kSlotCount;
    }
  }
  SlotBase base;
  if (most.bytes > 0) base.bytes = std::min(base.bytes, most.bytes);
  if (most.cpu_nanos > 0) base.cpu_nanos = std::min(base.cpu_nanos, most.cpu_nanos);
  return base;
}

LoadBoard::Item ItemOf(const SlotLoad& load, const LoadGoal& goal, const SlotBase& base,
                       size_t bin) {
  LoadBoard::Item item;
  const bool by_cpu = goal.by == LoadMetric::kCpu;
  item.slot = load.slot;
  item.own_bytes = load.bytes;
  item.own_cost = static_cast<double>(by_cpu ? load.cpu_nanos : load.bytes);
  item.bytes = static_cast<double>(load.bytes) + base.bytes;
  item.cost = item.own_cost + (by_cpu ? base.cpu_nanos : base.bytes);
  item.error = by_cpu ? static_cast<double>(load.cpu_error_nanos) : 0;
  item.origin = item.bin = bin;
  item.pinned = goal.pinned.Contains(load.slot);
  return item;
}

}  // namespace

LoadBoard::LoadBoard(const std::vector<ShardCosts>& shards, const LoadGoal& goal) : by_(goal.by) {
  const SlotBase base = BaseFor(shards);
  for (const ShardCosts& shard : shards) {
    auto listed = shard.slots.begin();
    shard.owned.ForEach([&](slots::Slot slot) {
      while (listed != shard.slots.end() && listed->slot < slot) ++listed;
      const bool is_listed = listed != shard.slots.end() && listed->slot == slot;
      items_.push_back(
          ItemOf(is_listed ? *listed : SlotLoad{.slot = slot}, goal, base, bins_.size()));
      total_ += items_.back().cost;
      total_bytes_ += items_.back().bytes;
    });
    bins_.push_back({.weight = shard.weight,
                     .room_bytes = shard.room_bytes.has_value()
                                       ? static_cast<double>(*shard.room_bytes)
                                       : std::numeric_limits<double>::infinity()});
  }
  std::ranges::sort(items_, {}, &Item::slot);
  FindLevel();
  for (size_t i = 0; i < items_.size(); ++i) {
    Bin& bin = bins_[items_[i].bin];
    bin.items.insert(bin.items.end(), i);
    ++bin.own_items;
    bin.load += items_[i].cost;
    if (items_[i].large || items_[i].pinned) bin.large_load += items_[i].cost;
  }
}

// Each slot that exceeds a shard's share is set aside, together with the heaviest shard left.
void LoadBoard::FindLevel() {
  std::vector<double> costs;
  std::vector<double> weights;
  double rest_weight = 0;
  costs.reserve(items_.size());
  for (const Item& item : items_) costs.push_back(item.cost);
  for (const Bin& bin : bins_) {
    if (bin.weight > 0) weights.push_back(bin.weight);
    rest_weight += bin.weight;
  }
  std::ranges::sort(costs, std::greater());
  std::ranges::sort(weights, std::greater());
  double rest = total_;
  mean_level_ = rest / rest_weight;
  size_t aside = 0;
  for (; aside + 1 < std::min(costs.size(), weights.size()); ++aside) {
    if (costs[aside] <= rest / rest_weight * weights[aside]) break;
    rest -= costs[aside];
    rest_weight -= weights[aside];
  }
  level_ = rest / rest_weight;
  const double large = kLargeShare * rest / static_cast<double>(weights.size() - aside);
  for (Item& item : items_) item.large = item.cost > large;
}

bool LoadBoard::MayLeave(size_t item) const {
  const Item& one = items_[item];
  const Bin& bin = bins_[one.bin];
  return !one.pinned && (one.bin != one.origin || bin.own_items > 1 || bin.weight == 0);
}

bool LoadBoard::HasRoom(size_t bin, size_t item) const {
  return bins_[bin].weight > 0 &&
         (items_[item].origin == bin || items_[item].bytes <= bins_[bin].room_bytes);
}

void LoadBoard::Put(size_t item, size_t bin) {
  Item& one = items_[item];
  const auto add = [&](size_t where, int sign) {
    Bin& changed = bins_[where];
    changed.load += sign * one.cost;
    if (one.large) changed.large_load += sign * one.cost;
    if (where == one.origin) {
      changed.own_items += sign;
    } else {
      changed.room_bytes -= sign * one.bytes;
    }
  };
  add(one.bin, -1);
  bins_[one.bin].items.erase(item);
  one.bin = bin;
  add(bin, 1);
  bins_[bin].items.insert(item);
}

// This is known as water-filling.
void LoadBoard::SetTargets(const std::vector<double>& floors) {
  const auto target_at = [&](size_t i, double level) {
    const Bin& bin = bins_[i];
    if (bin.weight == 0) return 0.0;
    const double ceiling = by_ == LoadMetric::kMemory ? bin.load + bin.room_bytes : total_;
    return std::max(floors[i], std::min(level * bin.weight, ceiling));
  };
  double lightest = std::numeric_limits<double>::infinity();
  for (const Bin& bin : bins_)
    lightest = bin.weight > 0 ? std::min(lightest, bin.weight) : lightest;
  const double level = Bisect(0, total_ / lightest, [&](double tried) {
    double sum = 0;
    for (size_t i = 0; i < bins_.size(); ++i) sum += target_at(i, tried);
    return sum >= total_;
  });
  for (size_t i = 0; i < bins_.size(); ++i) bins_[i].target = target_at(i, level);
}

}  // namespace slotmesh::admin

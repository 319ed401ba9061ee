#include "admin/planning/load_plan.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <tuple>

#include "admin/planning/excess_load.h"
#include "admin/planning/large_slots.h"
#include "admin/planning/load_board.h"

namespace slotmesh::admin {
namespace {

// The planner needs some tolerance, because slots cannot be split.
constexpr double kSlackMin = 0.002;

// Null for a shard without slots.
const LoadBoard::Item* LargestOf(const LoadBoard& board, const LoadBoard::Bin& bin) {
  if (bin.items.empty()) return nullptr;
  return &board.items()[std::ranges::max(bin.items, {},
                                         [&](size_t item) { return board.items()[item].cost; })];
}

double FairLoad(const LoadBoard& board, const LoadBoard::Bin& bin) {
  return board.mean_level() * bin.weight;
}

// Next to a huge slot, the other shards' targets are small, and differences among them mean little.
double Yardstick(const LoadBoard& board, const LoadBoard::Bin& bin) {
  return std::max(bin.target, FairLoad(board, bin));
}

// A shard never goes below its fair load, because that would relieve no busy shard.
template <typename Indivisible>
void AimAtFairLoads(Indivisible indivisible, LoadBoard* board) {
  std::vector<double> floors;
  for (const LoadBoard::Bin& bin : board->bins())
    floors.push_back(std::max(indivisible(bin), std::min(bin.load, FairLoad(*board, bin))));
  board->SetTargets(floors);
}

// A shard whose largest slot exceeds its share counts as even when it has nothing else.
bool IsUneven(double threshold, LoadBoard* board) {
  const auto largest_cost = [board](const LoadBoard::Bin& bin) {
    return bin.items.empty() ? 0 : LargestOf(*board, bin)->cost;
  };
  AimAtFairLoads(largest_cost, board);
  return std::ranges::any_of(board->bins(), [&](const LoadBoard::Bin& bin) {
    return std::abs(bin.load - bin.target) > threshold * Yardstick(*board, bin);
  });
}

void EvenOutLoad(double slack, LoadBoard* board) {
  PlaceLargeSlots(slack, board);
  AimAtFairLoads([](const LoadBoard::Bin& bin) { return bin.large_load; }, board);
  ShedExcess(slack, board);
}

// True if some shard ends clearly closer to its target than it began.
bool Pays(const LoadBoard& before, const LoadBoard& after, double slack) {
  for (size_t i = 0; i < after.bins().size(); ++i) {
    const LoadBoard::Bin& bin = after.bins()[i];
    const double gain =
        std::abs(before.bins()[i].load - bin.target) - std::abs(bin.load - bin.target);
    if (gain > slack * Yardstick(after, bin) / 2) return true;
  }
  return false;
}

Plan MovesOf(const LoadBoard& board, const std::vector<ShardCosts>& shards) {
  std::map<std::tuple<size_t, size_t, slots::Slot>, Move> moves;
  for (const LoadBoard::Item& item : board.items()) {
    if (item.bin == item.origin) continue;
    Move& move = moves[{item.origin, item.bin, slots::IsWholeSlot(item.slot) ? item.slot : 0}];
    move.from = shards[item.origin].shard;
    move.to = shards[item.bin].shard;
    move.slots.Add(item.slot);
    move.bytes += item.own_bytes;
  }
  Plan plan;
  for (const auto& [key, move] : moves) plan.push_back(move);
  return plan;
}

std::vector<ShardBalance> BalancesOf(const LoadBoard& board, const std::vector<ShardCosts>& shards,
                                     double threshold) {
  std::vector<ShardBalance> balances(shards.size());
  double total = 0;
  double weights = 0;
  for (const LoadBoard::Item& item : board.items()) {
    balances[item.origin].before += item.own_cost;
    ++balances[item.origin].slots_before;
    balances[item.bin].after += item.own_cost;
    ++balances[item.bin].slots_after;
    total += item.own_cost;
  }
  for (const ShardCosts& shard : shards) weights += shard.weight;
  for (size_t i = 0; i < shards.size(); ++i) {
    const LoadBoard::Bin& bin = board.bins()[i];
    ShardBalance& balance = balances[i];
    balance.shard = shards[i].shard;
    balance.share = total * bin.weight / weights;
    const LoadBoard::Item* const largest = LargestOf(board, bin);
    const bool is_lumpy = bin.weight > 0 && bin.large_load > FairLoad(board, bin) * (1 + threshold);
    if (is_lumpy && largest->large) {
      const std::vector<SlotLoad>& known = shards[largest->origin].slots;
      const auto load = std::ranges::lower_bound(known, largest->slot, {}, &SlotLoad::slot);
      if (load != known.end() && load->slot == largest->slot) balance.obstacle = *load;
    }
    balance.full = bin.load < board.level() * bin.weight * (1 - threshold) &&
                   bin.room_bytes < board.mean_bytes() * threshold;
  }
  return balances;
}

}  // namespace

LoadPlan PlanByLoad(const std::vector<ShardCosts>& shards, const LoadGoal& goal) {
  const double slack = std::max(kSlackMin, goal.tolerance_percent / 100);
  const double threshold = std::max(slack, goal.threshold_percent / 100);
  LoadBoard before(shards, goal);
  if (before.items().empty() || !IsUneven(threshold, &before))
    return {.shards = BalancesOf(before, shards, threshold)};
  LoadBoard after = before;
  EvenOutLoad(slack, &after);
  const LoadBoard& result = Pays(before, after, slack) ? after : before;
  return {MovesOf(result, shards), BalancesOf(result, shards, threshold)};
}

}  // namespace slotmesh::admin

#include "admin/planning/large_slots.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

namespace slotmesh::admin {
namespace {

constexpr double kEndless = std::numeric_limits<double>::infinity();
// A step must lower a load by this share, so that rounding errors cause no moves.
constexpr double kGainMin = 1e-3;

class LargePlacer {
 public:
  LargePlacer(double slack, LoadBoard& board)
      : board_(board),
        bins_(board.bins()),
        items_(board.items()),
        limit_(board.mean_level() * (1 + slack)) {}

  void Run() {
    std::vector<bool> stuck(bins_.size());
    size_t swaps_left = 2 * bins_.size();
    for (size_t step = 0; step < 2 * items_.size() + bins_.size(); ++step) {
      std::optional<size_t> worst;
      for (size_t bin = 0; bin < bins_.size(); ++bin) {
        if (!stuck[bin] && LevelOf(bin) > (worst.has_value() ? LevelOf(*worst) : limit_))
          worst = bin;
      }
      if (!worst.has_value()) return;
      if (MoveOne(*worst)) continue;
      stuck[*worst] = swaps_left == 0 || !SwapOne(*worst);
      if (!stuck[*worst]) --swaps_left;
    }
  }

 private:
  // The large load for each unit of weight, after a change by `more`.
  double LevelOf(size_t bin, double more = 0) const {
    const double load = bins_[bin].large_load + more;
    if (bins_[bin].weight > 0) return load / bins_[bin].weight;
    return load > 1 ? kEndless : 0;
  }

  std::vector<size_t> LargeItemsOf(size_t bin) const {
    std::vector<size_t> large;
    for (const size_t item : bins_[bin].items) {
      if (items_[item].large && board_.MayLeave(item)) large.push_back(item);
    }
    return large;
  }

  // It prefers a shard that stays within the limit, and of those the one with the least to shed.
  std::optional<size_t> BestReceiver(size_t item) const {
    const double cost = items_[item].cost;
    const double now = LevelOf(items_[item].bin) * (1 - kGainMin);
    std::optional<size_t> best;
    std::pair<double, double> best_rank;
    for (size_t bin = 0; bin < bins_.size(); ++bin) {
      if (!board_.HasRoom(bin, item) || LevelOf(bin, cost) >= now) continue;
      const std::pair rank(std::max(limit_, LevelOf(bin, cost)),
                           (bins_[bin].load + cost) / bins_[bin].weight);
      if (!best.has_value() || rank < best_rank) std::tie(best, best_rank) = std::pair(bin, rank);
    }
    return best;
  }

  // It tries the slots by their bytes for each unit of relief. One that would overload any shard
  // comes last.
  bool MoveOne(size_t bin) {
    const double allowed = limit_ * bins_[bin].weight;
    const double excess = bins_[bin].large_load - allowed;
    std::vector<size_t> large = LargeItemsOf(bin);
    while (!large.empty()) {
      const auto next = std::ranges::min_element(large, {}, [&](size_t i) {
        return std::pair(items_[i].cost > allowed,
                         items_[i].bytes / std::min(items_[i].cost, excess));
      });
      if (const std::optional<size_t> receiver = BestReceiver(*next)) {
        board_.Put(*next, *receiver);
        return true;
      }
      large.erase(next);
    }
    return false;
  }

  bool SwapOne(size_t bin) {
    if (bins_[bin].weight == 0) return false;
    double best_level = LevelOf(bin) * (1 - kGainMin);
    std::optional<std::pair<size_t, size_t>> best;
    const std::vector<size_t> own = LargeItemsOf(bin);
    for (size_t other = 0; other < items_.size(); ++other) {
      const size_t other_bin = items_[other].bin;
      if (!items_[other].large || other_bin == bin || !board_.MayLeave(other)) continue;
      for (const size_t item : own) {
        const double gain = items_[item].cost - items_[other].cost;
        const double level = std::max(LevelOf(bin, -gain), LevelOf(other_bin, gain));
        if (level >= best_level || !board_.HasRoom(other_bin, item) || !board_.HasRoom(bin, other))
          continue;
        best_level = level;
        best = {item, other};
      }
    }
    if (!best.has_value()) return false;
    board_.Put(best->first, items_[best->second].bin);
    board_.Put(best->second, bin);
    return true;
  }

  LoadBoard& board_;
  const std::vector<LoadBoard::Bin>& bins_;
  const std::vector<LoadBoard::Item>& items_;
  const double limit_;  // For LevelOf().
};

}  // namespace

void PlaceLargeSlots(double slack, LoadBoard* board) { LargePlacer(slack, *board).Run(); }

}  // namespace slotmesh::admin

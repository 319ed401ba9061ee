#include "admin/planning/excess_load.h"

#include <algorithm>
#include <functional>
#include <limits>
#include <numeric>
#include <optional>
#include <utility>
#include <vector>

namespace slotmesh::admin {
namespace {

// A shard chooses again if the receivers have refused some of its slots.
constexpr int kShedRoundsMax = 4;

class Shedder {
 public:
  Shedder(double slack, LoadBoard& board)
      : board_(board), bins_(board.bins()), items_(board.items()), slack_(slack) {}

  // The givers come down to one level, and the receivers rise to another.
  void Run() {
    const double lacking = Below(1 - slack_);
    const double top = Bisect(1, 1 + slack_, [&](double tried) { return Above(tried) < lacking; });
    const double shed = Above(top);
    fill_ = Bisect(0, 1, [&](double tried) { return Below(tried) >= shed; });
    std::vector<size_t> givers(bins_.size());
    std::iota(givers.begin(), givers.end(), 0);
    std::ranges::stable_sort(givers, std::greater(), [this](size_t bin) { return RatioOf(bin); });
    for (const size_t giver : givers) {
      for (int round = 0; round < kShedRoundsMax && ShedOnce(giver, top); ++round) {
      }
    }
    for (const size_t giver : givers) {
      while (RatioOf(giver) > 1 + 2 * slack_ && RelieveByOne(giver)) {
      }
    }
  }

 private:
  // The load of all shards above, or below, that multiple of their targets.
  double Above(double level) const {
    double sum = 0;
    for (const auto& bin : bins_) sum += std::max(0.0, bin.load - level * bin.target);
    return sum;
  }
  double Below(double level) const {
    double sum = 0;
    for (const auto& bin : bins_) sum += std::max(0.0, level * bin.target - bin.load);
    return sum;
  }
  double RatioOf(size_t bin, double more = 0) const {
    if (bins_[bin].target > 0) return (bins_[bin].load + more) / bins_[bin].target;
    return bins_[bin].items.empty() && more == 0 ? 0 : std::numeric_limits<double>::infinity();
  }
  bool Fits(size_t bin, size_t item) const {
    return board_.HasRoom(bin, item) && RatioOf(bin, items_[item].cost) <= 1 + slack_;
  }
  bool Wants(size_t bin, size_t item) const { return RatioOf(bin) < fill_ && Fits(bin, item); }

  // The other shard with room that has the lowest load once it has the slot.
  std::optional<size_t> Emptiest(size_t item) const {
    std::optional<size_t> best;
    const double cost = items_[item].cost;
    for (size_t bin = 0; bin < bins_.size(); ++bin) {
      if (bin == items_[item].bin || !board_.HasRoom(bin, item)) continue;
      if (!best.has_value() || RatioOf(bin, cost) < RatioOf(*best, cost)) best = bin;
    }
    return best;
  }

  // A small slot follows its neighbour, or the slot before it, so that ranges stay few.
  std::optional<size_t> ReceiverOf(size_t item, std::optional<size_t> last) const {
    if (!items_[item].large) {
      for (const size_t neighbour : {item - 1, item + 1}) {
        if (neighbour < items_.size() && Wants(items_[neighbour].bin, item))
          return items_[neighbour].bin;
      }
      if (last.has_value() && Wants(*last, item)) return last;
    }
    const std::optional<size_t> emptiest = Emptiest(item);
    return emptiest.has_value() && Fits(*emptiest, item) ? emptiest : std::nullopt;
  }

  // The giver's slots that the roomiest receiver could take.
  std::vector<size_t> Candidates(size_t giver) const {
    double cost_max = 0;
    double bytes_max = 0;
    for (const auto& bin : bins_) {
      const double free = bin.target * (1 + slack_) - bin.load;
      if (free <= 0 || bin.room_bytes <= 0) continue;
      cost_max = std::max(cost_max, free);
      bytes_max = std::max(bytes_max, bin.room_bytes);
    }
    std::vector<size_t> candidates;
    for (const size_t item : bins_[giver].items) {
      if (items_[item].cost <= cost_max && items_[item].bytes <= bytes_max && board_.MayLeave(item))
        candidates.push_back(item);
    }
    return candidates;
  }

  // Returns true if a slot has moved.
  bool ShedOnce(size_t giver, double top) {
    if (RatioOf(giver) <= top) return false;
    const LoadBoard::Bin& bin = bins_[giver];
    std::vector<size_t> chosen = Candidates(giver);
    if (bin.target > 0) {
      std::vector<SlotCost> costs;
      costs.reserve(chosen.size());
      for (const size_t item : chosen) costs.push_back(items_[item]);
      std::vector<size_t> picked =
          ChooseSlots(costs, bin.load - top * bin.target, bin.load - (1 - slack_) * bin.target);
      for (size_t& index : picked) index = chosen[index];
      chosen = std::move(picked);
    }
    std::ranges::stable_sort(chosen, std::greater(), [this](size_t item) {
      return items_[item].large ? items_[item].cost : 0;
    });
    std::optional<size_t> last;
    for (const size_t item : chosen) {
      const std::optional<size_t> receiver = ReceiverOf(item, last);
      if (!receiver.has_value() || !board_.MayLeave(item)) continue;
      board_.Put(item, *receiver);
      last = receiver;
    }
    return last.has_value();
  }

  // For slots that fit nowhere: it moves one if both shards then stay below the giver's load.
  bool RelieveByOne(size_t giver) {
    const auto smallest = std::ranges::min_element(bins_[giver].items, {}, [this](size_t item) {
      return std::pair(!board_.MayLeave(item), items_[item].bytes);
    });
    const std::optional<size_t> receiver = Emptiest(*smallest);
    if (!receiver.has_value()) return false;
    const auto outcome = [&](size_t item) {
      const double cost = items_[item].cost;
      if (!board_.MayLeave(item) || !board_.HasRoom(*receiver, item)) return RatioOf(giver);
      return std::max(bins_[giver].target > 0 ? RatioOf(giver, -cost) : 0,
                      RatioOf(*receiver, cost));
    };
    const size_t best = std::ranges::min(bins_[giver].items, {}, outcome);
    if (!(outcome(best) < RatioOf(giver) - slack_ / 4 - 1e-3)) return false;
    board_.Put(best, *receiver);
    return true;
  }

  LoadBoard& board_;
  const std::vector<LoadBoard::Bin>& bins_;
  const std::vector<LoadBoard::Item>& items_;
  const double slack_;
  double fill_ = 1;  // Receivers want slots up to this multiple of their targets.
};

}  // namespace

void ShedExcess(double slack, LoadBoard* board) { Shedder(slack, *board).Run(); }

}  // namespace slotmesh::admin

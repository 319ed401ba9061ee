#include "admin/planning/slot_choice.h"

#include <algorithm>
#include <functional>
#include <tuple>
#include <utility>

namespace slotmesh::admin {
namespace {

constexpr double kSignificantErrors = 3;
constexpr int kRunsMax = 16;
// A run counts as this much larger for each range that it cuts.
constexpr double kCutPenalty = 0.02;

using Indexes = std::vector<size_t>;

struct Choice {
  void Take(absl::Span<const SlotCost> slots, size_t index) {
    taken[index] = true;
    cost += slots[index].cost;
    bytes += slots[index].bytes;
  }

  std::vector<bool> taken;
  double cost = 0;
  double bytes = 0;
};

// The slots whose `gain` is above 0, the best first.
template <typename Gain>
Indexes Outstanding(absl::Span<const SlotCost> slots, Gain gain) {
  Indexes best;
  for (size_t i = 0; i < slots.size(); ++i) {
    if (gain(slots[i]) > slots[i].bytes * 1e-6) best.push_back(i);
  }
  std::ranges::stable_sort(best, std::greater(), [&](size_t i) { return gain(slots[i]); });
  best.resize(std::min(best.size(), kExceptionsMax));
  return best;
}

// The run [first, second) of `free` with the fewest bytes whose cost is between `need` and `most`.
// If there is none, the run that comes closest to `need`.
std::pair<size_t, size_t> BestRun(absl::Span<const SlotCost> slots, const Indexes& free,
                                  double need, double most) {
  const auto cuts_before = [&](size_t at) {
    return at > 0 && at < free.size() && slots[free[at - 1]].slot + 1 == slots[free[at]].slot;
  };
  std::pair<size_t, size_t> best;
  std::pair<double, double> best_rank = {need, 0};  // The shortfall, and the bytes.
  double cost = 0;
  double bytes = 0;
  for (size_t begin = 0, end = 0; begin < free.size(); ++begin) {
    end = std::max(end, begin);
    for (; end < free.size() && cost < need && cost + slots[free[end]].cost <= most; ++end) {
      cost += slots[free[end]].cost;
      bytes += slots[free[end]].bytes;
    }
    if (end == begin) continue;
    const double cuts = (cuts_before(begin) ? 1 : 0) + (cuts_before(end) ? 1 : 0);
    const std::pair rank(std::max(0.0, need - cost), bytes * (1 + kCutPenalty * cuts));
    if (rank <= best_rank) std::tie(best_rank, best) = std::pair(rank, std::pair(begin, end));
    cost -= slots[free[begin]].cost;
    bytes -= slots[free[begin]].bytes;
  }
  return best;
}

Choice ChooseWithExceptions(absl::Span<const SlotCost> slots, Indexes singles,
                            absl::Span<const size_t> skipped, double need, double most) {
  Choice choice{std::vector<bool>(slots.size())};
  std::ranges::stable_sort(singles, std::greater(),
                           [&](size_t i) { return slots[i].cost / slots[i].bytes; });
  for (const size_t i : singles) {
    if (choice.cost < need && choice.cost + slots[i].cost <= most) choice.Take(slots, i);
  }
  std::vector<bool> barred(slots.size());
  for (const size_t i : skipped) barred[i] = true;
  for (int runs = 0; runs < kRunsMax && choice.cost < need; ++runs) {
    Indexes free;
    for (size_t i = 0; i < slots.size(); ++i) {
      if (!choice.taken[i] && !barred[i]) free.push_back(i);
    }
    const auto [begin, end] = BestRun(slots, free, need - choice.cost, most - choice.cost);
    if (begin == end) break;
    for (size_t at = begin; at < end; ++at) choice.Take(slots, free[at]);
  }
  return choice;
}

// One choice for each number of exceptions: none, 1, 2, 4 and so on.
std::vector<Choice> AllChoices(absl::Span<const SlotCost> slots, double need, double most) {
  SlotCost sum;
  for (const SlotCost& one : slots)
    sum = {0, sum.cost + one.cost, sum.error + one.error, sum.bytes + one.bytes};
  const double bytes_per_cost = sum.bytes / sum.cost;
  // A slot without a sample has no error of its own.
  const double usual_error = sum.error / static_cast<double>(slots.size());
  const Indexes dense = Outstanding(slots, [&](const SlotCost& one) {
    return (one.cost - kSignificantErrors * one.error) * bytes_per_cost - one.bytes;
  });
  const Indexes wasteful = Outstanding(slots, [&](const SlotCost& one) {
    const double error = std::max(one.error, usual_error);
    return one.bytes - (one.cost + kSignificantErrors * error) * bytes_per_cost;
  });
  std::vector<Choice> choices;
  for (size_t count = 0;; count = std::max<size_t>(1, 2 * count)) {
    const auto singles = absl::MakeConstSpan(dense).subspan(0, count);
    for (const size_t skips : {size_t{0}, count}) {
      choices.push_back(ChooseWithExceptions(slots, {singles.begin(), singles.end()},
                                             absl::MakeConstSpan(wasteful).subspan(0, skips), need,
                                             most));
    }
    if (count >= std::max(dense.size(), wasteful.size())) return choices;
  }
}

}  // namespace

std::vector<size_t> ChooseSlots(absl::Span<const SlotCost> slots, double need, double most) {
  if (slots.empty() || need <= 0) return {};
  std::vector<Choice> choices = AllChoices(slots, need, most);
  const double reached = std::min(need, std::ranges::max(choices, {}, &Choice::cost).cost);
  std::erase_if(choices, [&](const Choice& one) { return one.cost < reached * (1 - 1e-9); });
  const double least_bytes = std::ranges::min(choices, {}, &Choice::bytes).bytes;
  const Choice& chosen = *std::ranges::find_if(
      choices, [&](const Choice& one) { return one.bytes <= least_bytes * kRangeAllowance; });
  Indexes indexes;
  for (size_t i = 0; i < slots.size(); ++i) {
    if (chosen.taken[i]) indexes.push_back(i);
  }
  return indexes;
}

}  // namespace slotmesh::admin

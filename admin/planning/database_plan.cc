#include "admin/planning/database_plan.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <optional>
#include <tuple>
#include <utility>

#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

using slots::ShardId;
using Weights = absl::flat_hash_map<ShardId, double>;

// Bounds the search. Each step lowers the higher load of two shards, so it normally ends earlier.
constexpr size_t kStepsPerDatabaseMax = 4;

double WeightOf(const SizedDatabase& database) {
  return static_cast<double>(std::max(database.bytes, kDatabaseBytesMin));
}

// Where the databases are while a plan is being made.
class Packing {
 public:
  struct Bin {
    ShardId shard;
    double weight = 1;
    bool receives = true;
    double bytes = 0;  // Its databases by WeightOf(), plus whatever the caller adds.

    double LoadWith(double more) const { return (bytes + more) / weight; }
  };

  // The bins have the order of `load`, which must outlive this.
  explicit Packing(const ClusterLoad& load) {
    for (const ShardLoad& shard : load) {
      Bin bin{.shard = shard.shard};
      for (const SizedDatabase& database : shard.databases) {
        items_.push_back({.database = &database, .origin = bins_.size(), .bin = bins_.size()});
        bin.bytes += WeightOf(database);
      }
      bins_.push_back(bin);
    }
    std::ranges::stable_sort(items_, std::greater(),
                             [](const Item& item) { return item.database->bytes; });
  }

  std::vector<Bin>& bins() { return bins_; }

  void ReceiveOnlyIn(const std::vector<ShardId>& receivers) {
    for (Bin& bin : bins_) bin.receives = std::ranges::contains(receivers, bin.shard);
  }

  // Empties the bins of weight 0. Returns false if a database finds no bin.
  bool Evacuate() {
    for (Item& item : items_) {
      if (bins_[item.bin].weight > 0) continue;
      const std::optional<size_t> target = BestTarget(item);
      if (!target.has_value()) return false;
      Put(&item, *target);
    }
    return true;
  }

  // REQUIRES: the bins of weight 0 have no databases.
  void Level(double threshold_percent) {
    for (size_t step = 0; step < kStepsPerDatabaseMax * items_.size(); ++step) {
      if (!Improve(1 - threshold_percent / 100)) return;
    }
  }

  // The real bytes of the databases in each bin.
  std::vector<double> DatabaseBytes() const {
    std::vector<double> bytes(bins_.size());
    for (const Item& item : items_) bytes[item.bin] += static_cast<double>(item.database->bytes);
    return bytes;
  }

  Plan ToPlan() const {
    Plan plan;
    for (const Item& item : items_) {
      if (item.bin == item.origin) continue;
      plan.push_back(MoveOf(*item.database, bins_[item.origin].shard, bins_[item.bin].shard));
    }
    return plan;
  }

 private:
  struct Item {
    const SizedDatabase* database = nullptr;
    size_t origin = 0;  // Indexes of `bins_`.
    size_t bin = 0;
  };

  // The other bin that has the lowest load once it has `item`.
  std::optional<size_t> BestTarget(const Item& item) const {
    const double size = WeightOf(*item.database);
    std::optional<size_t> best;
    for (size_t i = 0; i < bins_.size(); ++i) {
      if (i == item.bin || !bins_[i].receives || bins_[i].weight <= 0) continue;
      if (!best.has_value() || bins_[i].LoadWith(size) < bins_[*best].LoadWith(size)) best = i;
    }
    return best;
  }

  // Relieves the fullest bin from which a move pays. It prefers a move that does not make the
  // target the fuller bin, so that small databases leave before a large one does. Next it prefers
  // the move that leaves the two most even, then the smallest. Returns false if no move pays.
  bool Improve(double margin) {
    std::tuple<double, bool, double, double> best_rank;
    Item* best = nullptr;
    size_t best_target = 0;
    for (Item& item : items_) {
      const std::optional<size_t> target = BestTarget(item);
      if (!target.has_value()) continue;
      const double size = WeightOf(*item.database);
      const Bin& source = bins_[item.bin];
      const double arrival = bins_[*target].LoadWith(size);
      if (arrival >= margin * source.LoadWith(0)) continue;
      const double rest = source.LoadWith(-size);
      const std::tuple rank(-source.LoadWith(0), arrival > rest, std::max(arrival, rest), size);
      if (best != nullptr && rank >= best_rank) continue;
      best_rank = rank;
      best = &item;
      best_target = *target;
    }
    if (best != nullptr) Put(best, best_target);
    return best != nullptr;
  }

  void Put(Item* item, size_t bin) {
    bins_[item->bin].bytes -= WeightOf(*item->database);
    bins_[bin].bytes += WeightOf(*item->database);
    item->bin = bin;
  }

  std::vector<Bin> bins_;
  std::vector<Item> items_;  // The largest first.
};

double Sum(const std::vector<double>& values) {
  return std::accumulate(values.begin(), values.end(), 0.0);
}

// `total` divided in proportion to `parts`. All zero if `parts` are.
std::vector<double> Scaled(std::vector<double> parts, double total) {
  const double sum = Sum(parts);
  for (double& part : parts) part = sum > 0 ? part * total / sum : 0;
  return parts;
}

// Divides `amount` so that all bins that get something end at the same load by weight. A bin whose
// `filled` is above that level gets nothing. This is known as water-filling.
std::vector<double> Fill(const std::vector<double>& filled, std::vector<double> weights,
                         double amount) {
  std::vector<double> added(filled.size());
  for (bool dropped = true; dropped;) {
    double total = amount;
    for (size_t i = 0; i < filled.size(); ++i) total += weights[i] > 0 ? filled[i] : 0;
    const std::vector<double> shares = Scaled(weights, total);
    dropped = false;
    for (size_t i = 0; i < filled.size(); ++i) {
      added[i] = std::max(0.0, shares[i] - filled[i]);
      if (weights[i] > 0 && shares[i] < filled[i]) {
        weights[i] = 0;
        dropped = true;
      }
    }
  }
  return added;
}

// The proportions in which the shards of `load` should own hash slots. Even slots are preferred,
// then the current ones, as long as they are nearly as good as the ideal ones.
std::vector<double> ShareHashSlots(const slots::SlotMap& map, const ClusterLoad& load,
                                   const std::vector<double>& weights,
                                   const std::vector<double>& database_bytes,
                                   double threshold_percent) {
  double hash_bytes = 0;
  std::vector<double> current;
  for (size_t i = 0; i < load.size(); ++i) {
    hash_bytes += static_cast<double>(load[i].hash_slot_bytes);
    current.push_back(weights[i] > 0 ? map.FindShard(load[i].shard)->slots.HashSlots().count() : 0);
  }
  const double mean = (hash_bytes + Sum(database_bytes)) / static_cast<double>(load.size());
  const double tolerance = std::max<double>(kUnevenSlotsBytesMin, mean * threshold_percent / 100);
  std::vector<double> ideal = Fill(database_bytes, weights, hash_bytes);
  const auto is_nearly_ideal = [&](const std::vector<double>& shares) {
    return Sum(shares) > 0 &&
           std::ranges::equal(Scaled(shares, hash_bytes), ideal,
                              [&](double a, double b) { return std::abs(a - b) <= tolerance; });
  };
  if (is_nearly_ideal(weights)) return weights;
  return is_nearly_ideal(current) ? current : ideal;
}

}  // namespace

Move MoveOf(const SizedDatabase& database, const ShardId& from, const ShardId& to) {
  return {.from = from,
          .to = to,
          .slots = slots::SlotSet::Of(database.slot, database.slot),
          .database = database.name,
          .bytes = database.bytes};
}

absl::StatusOr<Plan> PlanRebalanceByBytes(const slots::SlotMap& map, const ClusterLoad& load,
                                          const Weights& weights, double threshold_percent,
                                          const RebalanceScope& scope) {
  RETURN_IF_ERROR(CheckWeights(map, weights, scope.down));
  Packing packing(load);
  std::vector<double> bin_weights;
  for (Packing::Bin& bin : packing.bins()) {
    if (const auto given = weights.find(bin.shard); given != weights.end()) {
      bin.weight = given->second;
    }
    bin_weights.push_back(bin.weight);
  }
  packing.Evacuate();  // CheckWeights has found a shard with a weight above 0.
  packing.Level(threshold_percent);
  const std::vector<double> shares =
      ShareHashSlots(map, load, bin_weights, packing.DatabaseBytes(), threshold_percent);
  Weights slot_weights;
  for (size_t i = 0; i < load.size(); ++i) slot_weights[load[i].shard] = shares[i];
  absl::StatusOr<Plan> plan = PlanRebalance(map, slot_weights, threshold_percent, scope);
  if (!plan.ok()) return plan;
  for (const Move& move : packing.ToPlan()) plan->push_back(move);
  return plan;
}

absl::StatusOr<Plan> PlanDatabaseDrain(const ClusterLoad& load, const ShardId& shard,
                                       const std::vector<ShardId>& receivers) {
  Packing packing(load);
  packing.ReceiveOnlyIn(receivers);
  for (size_t i = 0; i < load.size(); ++i) {
    Packing::Bin& bin = packing.bins()[i];
    bin.bytes += static_cast<double>(load[i].hash_slot_bytes);
    if (bin.shard == shard) bin.weight = 0;
  }
  if (packing.Evacuate()) return packing.ToPlan();
  return NoShardToTake("databases");
}

Plan PlanDatabaseSpread(const ClusterLoad& load, const std::vector<ShardId>& receivers,
                        double threshold_percent) {
  Packing packing(load);
  packing.ReceiveOnlyIn(receivers);
  packing.Level(threshold_percent);
  return packing.ToPlan();
}

}  // namespace slotmesh::admin

#include "node/search/execution/accumulator.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <map>
#include <string>
#include <utility>

#include "node/data/murmur_hash.h"
#include "node/search/execution/exact_sum.h"

namespace slotmesh::node::search {
namespace {

template <typename Visit>
void ForEachNumberIn(const Cell& cell, const Visit& visit) {
  ForEachElement(cell, [&](const Cell& element) {
    const std::optional<double> number = ToNumber(element);
    if (number && !std::isnan(*number)) visit(Cell::Number(*number));
  });
}

std::string Encoded(const Cell& cell) {
  std::string bytes;
  AppendCell(&bytes, cell);
  return bytes;
}

Cell DecodedOrNull(std::string_view bytes) {
  Cell cell;
  return TakeCell(&bytes, &cell) ? cell : Cell();
}

class CountAccumulator final : public Accumulator {
 public:
  void AddRow(ConstRow) override { ++rows_; }
  void Add(const Share& share) override { rows_ += share.rows; }
  std::optional<Share> Take() override {
    if (rows_ == 0) return std::nullopt;
    return Share{{}, std::exchange(rows_, 0)};
  }
  std::optional<Cell> Finish() override { return Cell::Number(rows_); }

 private:
  double rows_ = 0;
};

// SUM and AVG.
class SumAccumulator final : public Accumulator {
 public:
  SumAccumulator(const Reducer& reducer, RowArena& arena) : reducer_(reducer), sum_(&arena) {}

  void AddRow(ConstRow row) override {
    ForEachNumberIn(row[reducer_.input], [&](const Cell& number) { Add({number}); });
  }
  void Add(const Share& share) override {
    sum_.Add(share.value.number);
    rows_ += share.rows;
  }
  std::optional<Share> Take() override {
    const std::optional<double> part = sum_.TakePart();
    if (!part) return std::nullopt;
    return Share{Cell::Number(*part), std::exchange(rows_, 0)};
  }
  std::optional<Cell> Finish() override {
    if (rows_ == 0) return Cell::Number(NAN);
    return Cell::Number(sum_.Rounded() / (reducer_.type == Reducer::Type::kSum ? 1 : rows_));
  }

 private:
  const Reducer& reducer_;
  ExactSum sum_;
  double rows_ = 0;
};

// MIN and MAX.
class ExtremeAccumulator final : public Accumulator {
 public:
  explicit ExtremeAccumulator(const Reducer& reducer) : reducer_(reducer), best_(neutral()) {}

  void AddRow(ConstRow row) override {
    ForEachNumberIn(row[reducer_.input], [&](const Cell& number) { Add({number}); });
  }
  void Add(const Share& share) override {
    best_ = is_min() ? std::min(best_, share.value.number) : std::max(best_, share.value.number);
  }
  std::optional<Share> Take() override {
    if (best_ == neutral()) return std::nullopt;
    return Share{Cell::Number(std::exchange(best_, neutral()))};
  }
  std::optional<Cell> Finish() override { return Cell::Number(best_); }

 private:
  bool is_min() const { return reducer_.type == Reducer::Type::kMin; }
  double neutral() const { return is_min() ? HUGE_VAL : -HUGE_VAL; }

  const Reducer& reducer_;
  double best_;
};

// A share is a list of the first row's rank and its value.
class FirstAccumulator final : public Accumulator {
 public:
  FirstAccumulator(const Reducer& reducer, RowArena& arena) : reducer_(reducer), best_(&arena) {}

  void AddRow(ConstRow row) override {
    std::string rank;
    AppendRank(&rank, row, reducer_.order);
    if (IsBetter(rank)) best_ = Encoded(Cell::Text(rank)) + Encoded(row[reducer_.input]);
  }
  void Add(const Share& share) override {
    if (IsBetter(DecodedOrNull(share.value.text).text)) best_ = share.value.text;
  }
  std::optional<Share> Take() override {
    if (std::exchange(taken_, true)) return std::nullopt;
    return Share{Cell::List(best_)};
  }
  std::optional<Cell> Finish() override {
    Cell last;
    ForEachElement(Cell::List(best_), [&](const Cell& cell) { last = cell; });
    return last;
  }

 private:
  bool IsBetter(std::string_view rank) const {
    return best_.empty() || rank < DecodedOrNull(best_).text;
  }

  const Reducer& reducer_;
  std::pmr::string best_;
  bool taken_ = false;
};

// Counts the rows of each encoded value, and takes them in ascending order. By itself, it is
// COUNT_DISTINCT.
class DistinctAccumulator : public Accumulator {
 public:
  DistinctAccumulator(const Reducer& reducer, Workspace& workspace)
      : reducer_(reducer), workspace_(workspace), counts_(&workspace.of_job) {}

  void AddRow(ConstRow row) override { AddValue(row[reducer_.input]); }
  void Add(const Share& share) override {
    const std::string_view value = share.value.text;
    auto at = counts_.lower_bound(value);
    if (at == counts_.end() || at->first != value) {
      at = counts_.emplace_hint(at, workspace_.of_job.Copy(value), 0);
    }
    at->second += share.rows;
    rows_ += share.rows;
  }
  std::optional<Share> Take() final {
    if (counts_.empty()) return std::nullopt;
    const auto [value, rows] = *counts_.begin();
    counts_.erase(counts_.begin());
    return Share{Cell::Text(value), rows};
  }
  std::optional<Cell> Finish() override { return Cell::Count(counts_.size()); }

 protected:
  void AddValue(const Cell& value) {
    if (!value.is_null()) Add({Cell::Text(Encoded(value))});
  }

  const Reducer& reducer_;
  Workspace& workspace_;
  std::pmr::map<std::string_view, double> counts_;
  double rows_ = 0;
};

// The exact quantile by nearest rank.
class QuantileAccumulator final : public DistinctAccumulator {
 public:
  using DistinctAccumulator::DistinctAccumulator;

  void AddRow(ConstRow row) override {
    ForEachNumberIn(row[reducer_.input], [&](const Cell& number) { AddValue(number); });
  }
  std::optional<Cell> Finish() override {
    const std::optional<Share> share = Take();
    if (!share) return Cell::Number(NAN);
    seen_ += share->rows;
    if (seen_ < reducer_.argument * rows_) return std::nullopt;
    return DecodedOrNull(share->value.text);
  }

 private:
  double seen_ = 0;
};

// The sample's standard deviation by Welford's method. The sorted values fix its rounding.
class DeviationAccumulator final : public DistinctAccumulator {
 public:
  using DistinctAccumulator::DistinctAccumulator;

  void AddRow(ConstRow row) override {
    ForEachNumberIn(row[reducer_.input], [&](const Cell& number) { AddValue(number); });
  }
  std::optional<Cell> Finish() override {
    const std::optional<Share> share = Take();
    if (!share) return Cell::Number(seen_ > 1 ? std::sqrt(squares_ / (seen_ - 1)) : 0);
    const double number = DecodedOrNull(share->value.text).number;
    const double distance = number - mean_;
    seen_ += share->rows;
    mean_ += distance * (share->rows / seen_);
    squares_ += share->rows * distance * (number - mean_);
    return std::nullopt;
  }

 private:
  double seen_ = 0;
  double mean_ = 0;
  double squares_ = 0;
};

class ListAccumulator final : public DistinctAccumulator {
 public:
  using DistinctAccumulator::DistinctAccumulator;

  void AddRow(ConstRow row) override {
    ForEachElement(row[reducer_.input], [&](const Cell& element) { AddValue(element); });
  }
  std::optional<Cell> Finish() override {
    workspace_.error.CheckLimit(counts_.size(), kListElementsMax, "elements in a list");
    const std::optional<Share> share = Take();
    if (!share) return Cell::List(list_);
    list_ += share->value.text;
    return std::nullopt;
  }

 private:
  std::pmr::string list_{&workspace_.of_job};
};

// Keeps the values with the lowest lots. A lot is a hash of the row's key, and precedes the value.
class SampleAccumulator final : public DistinctAccumulator {
 public:
  using DistinctAccumulator::DistinctAccumulator;

  void AddRow(ConstRow row) override {
    uint64_t seed = 0;
    ForEachElement(row[reducer_.input], [&](const Cell& element) {
      if (element.is_null()) return;
      const auto lot = static_cast<double>(MurmurHash64A(row[kKeyColumn].text, seed++));
      Add({Cell::Text(Encoded(Cell::Number(lot)) + Encoded(element))});
    });
  }
  void Add(const Share& share) override {
    const auto size = static_cast<size_t>(reducer_.argument);
    if (counts_.size() == size && counts_.rbegin()->first < share.value.text) return;
    DistinctAccumulator::Add(share);
    if (counts_.size() > size) counts_.erase(std::prev(counts_.end()));
  }
  std::optional<Cell> Finish() override {
    std::optional<Share> share = Take();
    if (!share) return Cell::List(list_);
    if (Cell lot; TakeCell(&share->value.text, &lot)) list_ += share->value.text;
    return std::nullopt;
  }

 private:
  std::pmr::string list_{&workspace_.of_job};
};

}  // namespace

Accumulator* Accumulator::New(const Reducer& reducer, Workspace& workspace) {
  RowArena& arena = workspace.of_job;
  switch (reducer.type) {
    case Reducer::Type::kCount:
      break;
    case Reducer::Type::kSum:
    case Reducer::Type::kAverage:
      return arena.New<SumAccumulator>(reducer, arena);
    case Reducer::Type::kMin:
    case Reducer::Type::kMax:
      return arena.New<ExtremeAccumulator>(reducer);
    case Reducer::Type::kFirstValue:
      return arena.New<FirstAccumulator>(reducer, arena);
    case Reducer::Type::kCountDistinct:
      return arena.New<DistinctAccumulator>(reducer, workspace);
    case Reducer::Type::kQuantile:
      return arena.New<QuantileAccumulator>(reducer, workspace);
    case Reducer::Type::kDeviation:
      return arena.New<DeviationAccumulator>(reducer, workspace);
    case Reducer::Type::kToList:
      return arena.New<ListAccumulator>(reducer, workspace);
    case Reducer::Type::kSample:
      return arena.New<SampleAccumulator>(reducer, workspace);
  }
  return arena.New<CountAccumulator>();
}

}  // namespace slotmesh::node::search

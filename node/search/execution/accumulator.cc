#include "node/search/execution/accumulator.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <map>
#include <memory_resource>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node/data/murmur_hash.h"

namespace slotmesh::node::search {
namespace {

// A sum of doubles that is rounded only once, so the order of its terms does not matter unless it
// overflows. The method is from Shewchuk, "Adaptive Precision Floating-Point Arithmetic" (1997).
class ExactSum {
 public:
  explicit ExactSum(std::pmr::memory_resource* memory) : parts_(memory) {}

  void Add(double term);
  double Rounded() const;
  // Removes one of the few numbers whose exact sum this is.
  std::optional<double> TakePart();

 private:
  std::pmr::vector<double> parts_;  // Their magnitudes ascend, and their bits do not overlap.
};

void ExactSum::Add(double term) {
  // Adds the term to each part in turn. The rounding error of each addition is itself a double, and
  // stays as a part.
  size_t kept = 0;
  for (double part : parts_) {
    if (std::abs(term) < std::abs(part)) std::swap(term, part);
    const double sum = term + part;
    const double lost = part - (sum - term);
    if (lost != 0) parts_[kept++] = lost;
    term = sum;
  }
  // After an overflow or a NaN, the errors mean nothing.
  parts_.resize(std::isfinite(term) ? kept + 1 : 1);
  parts_.back() = term;
}

double ExactSum::Rounded() const {
  double sum = 0;
  double lost = 0;
  size_t left = parts_.size();
  // Adds from the largest part down, until an addition is inexact.
  while (left > 0 && lost == 0) {
    const double before = sum;
    sum += parts_[--left];
    lost = parts_[left] - (sum - before);
  }
  // If the last addition fell halfway between two doubles, the next part decides.
  if (left > 0 && (lost < 0) == (parts_[left - 1] < 0)) {
    const double neighbour = sum + 2 * lost;
    if (neighbour - sum == 2 * lost) return neighbour;
  }
  return sum;
}

std::optional<double> ExactSum::TakePart() {
  if (parts_.empty()) return std::nullopt;
  const double part = parts_.back();
  parts_.pop_back();
  return part;
}

// Reducers of numbers skip all other values.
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
  void Add(const Partial& partial) override { rows_ += partial.rows; }
  std::optional<Partial> Take() override {
    if (rows_ == 0) return std::nullopt;
    return Partial{{}, std::exchange(rows_, 0)};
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
  void Add(const Partial& partial) override {
    sum_.Add(partial.value.number);
    rows_ += partial.rows;
  }
  std::optional<Partial> Take() override {
    const std::optional<double> part = sum_.TakePart();
    if (!part) return std::nullopt;
    // Only the first part carries the rows, so that they are counted once.
    return Partial{Cell::Number(*part), std::exchange(rows_, 0)};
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
  void Add(const Partial& partial) override {
    best_ =
        is_min() ? std::min(best_, partial.value.number) : std::max(best_, partial.value.number);
  }
  std::optional<Partial> Take() override {
    if (best_ == neutral()) return std::nullopt;
    return Partial{Cell::Number(std::exchange(best_, neutral()))};
  }
  std::optional<Cell> Finish() override { return Cell::Number(best_); }

 private:
  bool is_min() const { return reducer_.type == Reducer::Type::kMin; }
  double neutral() const { return is_min() ? HUGE_VAL : -HUGE_VAL; }

  const Reducer& reducer_;
  double best_;
};

// FIRST_VALUE. Its partial is a list of the first row's rank (AppendRank) and its value.
class FirstAccumulator final : public Accumulator {
 public:
  FirstAccumulator(const Reducer& reducer, RowArena& arena) : reducer_(reducer), best_(&arena) {}

  void AddRow(ConstRow row) override {
    std::string rank;
    AppendRank(&rank, row, reducer_.order);
    if (IsBetter(rank)) best_ = Encoded(Cell::Text(rank)) + Encoded(row[reducer_.input]);
  }
  void Add(const Partial& partial) override {
    if (IsBetter(DecodedOrNull(partial.value.text).text)) best_ = partial.value.text;
  }
  std::optional<Partial> Take() override {
    if (std::exchange(taken_, true)) return std::nullopt;
    return Partial{Cell::List(best_)};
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

// COUNT_DISTINCT, and the base of the reducers that need all values. It counts the rows of each
// encoded value. Take() returns the values in ascending order.
class DistinctAccumulator : public Accumulator {
 public:
  DistinctAccumulator(const Reducer& reducer, Workspace& workspace)
      : reducer_(reducer), workspace_(workspace), counts_(&workspace.job_arena) {}

  void AddRow(ConstRow row) override { AddValue(row[reducer_.input]); }
  void Add(const Partial& partial) override {
    const std::string_view value = partial.value.text;
    auto at = counts_.lower_bound(value);
    if (at == counts_.end() || at->first != value) {
      at = counts_.emplace_hint(at, workspace_.job_arena.Copy(value), 0);
    }
    at->second += partial.rows;
    rows_ += partial.rows;
  }
  std::optional<Partial> Take() final {
    if (counts_.empty()) return std::nullopt;
    const auto [value, rows] = *counts_.begin();
    counts_.erase(counts_.begin());
    return Partial{Cell::Text(value), rows};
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
    const std::optional<Partial> partial = Take();
    if (!partial) return Cell::Number(NAN);
    seen_ += partial->rows;
    if (seen_ < reducer_.argument * rows_) return std::nullopt;
    return DecodedOrNull(partial->value.text);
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
    const std::optional<Partial> partial = Take();
    if (!partial) return Cell::Number(seen_ > 1 ? std::sqrt(squares_ / (seen_ - 1)) : 0);
    const double number = DecodedOrNull(partial->value.text).number;
    const double distance = number - mean_;
    seen_ += partial->rows;
    mean_ += distance * (partial->rows / seen_);
    squares_ += partial->rows * distance * (number - mean_);
    return std::nullopt;
  }

 private:
  double seen_ = 0;
  double mean_ = 0;
  double squares_ = 0;
};

// TOLIST, which has each distinct value once.
class ListAccumulator final : public DistinctAccumulator {
 public:
  using DistinctAccumulator::DistinctAccumulator;

  void AddRow(ConstRow row) override {
    ForEachElement(row[reducer_.input], [&](const Cell& element) { AddValue(element); });
  }
  std::optional<Cell> Finish() override {
    workspace_.error.CheckLimit(counts_.size(), kListElementsMax, "elements in a list");
    const std::optional<Partial> partial = Take();
    if (!partial) return Cell::List(list_);
    list_ += partial->value.text;
    return std::nullopt;
  }

 private:
  std::pmr::string list_{&workspace_.job_arena};
};

// RANDOM_SAMPLE by bottom-k sampling: it keeps the values with the lowest priorities, so the
// samples of the shards merge into the sample of all rows. A priority is a hash of the row's key.
// It is encoded before the value, which sorts `counts_` by it.
class SampleAccumulator final : public DistinctAccumulator {
 public:
  using DistinctAccumulator::DistinctAccumulator;

  void AddRow(ConstRow row) override {
    uint64_t seed = 0;
    ForEachElement(row[reducer_.input], [&](const Cell& element) {
      if (element.is_null()) return;
      const auto priority = static_cast<double>(MurmurHash64A(row[kKeyColumn].text, seed++));
      Add({Cell::Text(Encoded(Cell::Number(priority)) + Encoded(element))});
    });
  }
  void Add(const Partial& partial) override {
    const auto size = static_cast<size_t>(reducer_.argument);
    // Most values are rejected here, before the arena gets a copy that it could not free.
    if (counts_.size() == size && counts_.rbegin()->first < partial.value.text) return;
    DistinctAccumulator::Add(partial);
    if (counts_.size() > size) counts_.erase(std::prev(counts_.end()));
  }
  std::optional<Cell> Finish() override {
    std::optional<Partial> partial = Take();
    if (!partial) return Cell::List(list_);
    if (Cell priority; TakeCell(&partial->value.text, &priority)) list_ += partial->value.text;
    return std::nullopt;
  }

 private:
  std::pmr::string list_{&workspace_.job_arena};
};

}  // namespace

Accumulator* Accumulator::New(const Reducer& reducer, Workspace& workspace) {
  RowArena& arena = workspace.job_arena;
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

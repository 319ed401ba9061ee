#include "node/timeseries/aggregation.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <limits>

#include "slots/base/strings.h"

namespace slotmesh::node::timeseries {
namespace {

constexpr double kNoNumber = std::numeric_limits<double>::quiet_NaN();
// From Aggregator::kMin on.
constexpr std::string_view kAggregatorNames[] = {"min",   "max",   "sum",   "avg",      "count",
                                                 "first", "last",  "range", "std.p",    "std.s",
                                                 "var.p", "var.s", "twa",   "countnan", "countall"};

double Distance(Timestamp a, Timestamp b) { return static_cast<double>(a < b ? b - a : a - b); }

// The point at `time` of the line between two samples.
Sample Interpolate(const Sample& a, const Sample& b, Timestamp time) {
  return {time, a.value + Distance(a.time, time) * (b.value - a.value) / Distance(a.time, b.time)};
}

double AreaBetween(const Sample& a, const Sample& b) {
  return (a.value + b.value) * Distance(a.time, b.time) / 2;
}

// Calls add(state, sample) for each sample that is not NaN, before it is counted. The local copy
// lets the state stay in registers.
template <typename AddOne>
void AddNumbers(Accumulator* accumulator, std::span<const Sample> samples, AddOne add) {
  Accumulator state = *accumulator;
  for (const Sample& sample : samples) {
    if (std::isnan(sample.value)) continue;
    add(state, sample);
    ++state.count;
  }
  *accumulator = state;
}

void AddToExtremes(Accumulator& state, const Sample& sample) {
  state.value = state.count == 0 ? sample.value : std::min(state.value, sample.value);
  state.second = state.count == 0 ? sample.value : std::max(state.second, sample.value);
}

void AddToMean(Accumulator& state, const Sample& sample) {
  const double sum = state.value + sample.value;
  if (!state.holds_mean && std::isfinite(sum)) [[likely]] {
    state.value = sum;
    return;
  }
  const auto count = static_cast<double>(state.count);
  const double share = state.holds_mean ? count / (count + 1) : 1 / (count + 1);
  state.value = state.value * share + sample.value / (count + 1);
  state.holds_mean = true;
}

void AddToSquares(Accumulator& state, const Sample& sample) {
  const double distance = sample.value - state.origin;
  state.value += distance;
  state.second += distance * distance;
}

void AddToArea(Accumulator& state, const Sample& sample) {
  if (!state.previous) {
    state.begin = sample.time;
  } else if (state.count == 0) {
    state.value = AreaBetween(Interpolate(*state.previous, sample, state.begin), sample);
  } else {
    state.value += AreaBetween(*state.previous, sample);
  }
  state.previous = sample;
}

double Variance(const Accumulator& state, bool of_sample) {
  const auto count = static_cast<double>(state.count);
  if (state.count == 1) return 0;
  const double spread = state.second - state.value * (state.value / count);
  // Rounding can leave less than zero.
  return std::max(spread, 0.0) / (of_sample ? count - 1 : count);
}

double TimeWeightedAverage(const Accumulator& state, Timestamp edge,
                           const std::optional<Sample>& next) {
  if (!state.previous || (state.count == 0 && !next)) return kNoNumber;
  const Sample& last = *state.previous;
  const Sample end = next ? Interpolate(last, *next, edge) : last;
  if (state.count == 0) return (Interpolate(last, *next, state.begin).value + end.value) / 2;
  if (end.time == state.begin) return last.value;
  return (state.value + AreaBetween(last, end)) / Distance(state.begin, end.time);
}

}  // namespace

std::string_view NameOf(Aggregator aggregator) {
  return kAggregatorNames[static_cast<size_t>(aggregator) - 1];
}

std::optional<Aggregator> AggregatorNamed(std::string_view name) {
  for (size_t i = 0; i < std::size(kAggregatorNames); ++i) {
    if (EqualsIgnoreCase(name, kAggregatorNames[i])) return static_cast<Aggregator>(i + 1);
  }
  return std::nullopt;
}

void Accumulator::Begin(Timestamp edge) {
  *this = {.aggregator = aggregator, .begin = edge, .previous = previous};
}

void Accumulator::Add(std::span<const Sample> samples) {
  using enum Aggregator;
  switch (aggregator) {
    case kMin:
    case kMax:
    case kRange:
      return AddNumbers(this, samples, [](auto& state, auto& one) { AddToExtremes(state, one); });
    case kSum:
    case kCount:
      return AddNumbers(this, samples, [](auto& state, auto& one) { state.value += one.value; });
    case kAvg:
      return AddNumbers(this, samples, [](auto& state, auto& one) { AddToMean(state, one); });
    case kFirst:
    case kLast:
      return AddNumbers(this, samples, [](auto& state, auto& one) {
        if (state.count == 0 || state.aggregator == kLast) state.value = one.value;
      });
    case kStdP:
    case kStdS:
    case kVarP:
    case kVarS:
      return AddNumbers(this, samples, [](auto& state, auto& one) { AddToSquares(state, one); });
    case kTwa:
      return AddNumbers(this, samples, [](auto& state, auto& one) { AddToArea(state, one); });
    case kCountNan:
      for (const Sample& sample : samples) count += std::isnan(sample.value) ? 1 : 0;
      return;
    case kCountAll:
      count += samples.size();
      return;
  }
}

double Accumulator::Result(Timestamp edge, const std::optional<Sample>& next) const {
  using enum Aggregator;
  const auto unless_empty = [this](double result) { return count == 0 ? kNoNumber : result; };
  switch (aggregator) {
    case kMin:
    case kFirst:
    case kLast:
      return unless_empty(value);
    case kMax:
      return unless_empty(second);
    case kRange:
      return unless_empty(second - value);
    case kSum:
      return value;
    case kAvg:
      return unless_empty(holds_mean ? value : value / static_cast<double>(count));
    case kStdP:
    case kStdS:
      return unless_empty(std::sqrt(Variance(*this, aggregator == kStdS)));
    case kVarP:
    case kVarS:
      return unless_empty(Variance(*this, aggregator == kVarS));
    case kTwa:
      return TimeWeightedAverage(*this, edge, next);
    case kCount:
    case kCountNan:
    case kCountAll:
      break;
  }
  return static_cast<double>(count);
}

}  // namespace slotmesh::node::timeseries

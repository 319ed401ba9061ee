#include "node/types/array_numbers.h"

#include <algorithm>

#include "node/resp/numbers.h"

namespace slotmesh::node {
namespace {

std::optional<long double> NumberIn(std::string_view text) {
  if (const std::optional<int64_t> integer = ParseInt64(text)) return *integer;
  return ParseLongDouble(text);
}

std::optional<int64_t> WholePartIn(std::string_view text) {
  if (const std::optional<int64_t> integer = ParseInt64(text)) return integer;
  constexpr long double kEnd = 0x1p63L;
  const std::optional<long double> number = ParseLongDouble(text);
  if (!number || *number < -kEnd || *number >= kEnd) return std::nullopt;
  return static_cast<int64_t>(*number);
}

long double Combine(NumberFold fold, long double a, long double b) {
  switch (fold) {
    case NumberFold::kSum:
      return a + b;
    case NumberFold::kLeast:
      return std::min(a, b);
    case NumberFold::kGreatest:
      return std::max(a, b);
  }
  return a;
}

int64_t Combine(BitFold fold, int64_t a, int64_t b) {
  switch (fold) {
    case BitFold::kAnd:
      return a & b;
    case BitFold::kOr:
      return a | b;
    case BitFold::kXor:
      return a ^ b;
  }
  return a;
}

template <typename Number, typename Fold>
std::optional<Number> FoldAll(const Array& array, uint64_t first, uint64_t last, Fold fold,
                              std::optional<Number> (*parse)(std::string_view)) {
  Number result = 0;
  bool any = false;
  const auto add = [&](Number number) {
    result = any ? Combine(fold, result, number) : number;
    any = true;
  };
  ArrayText scratch;
  array.WalkCells(first, last, [&](uint64_t, const ArrayCell& cell) {
    if (cell.is_integer()) {
      add(cell.integer());
    } else if (const std::optional<Number> number = parse(cell.Text(scratch))) {
      add(*number);
    }
    return true;
  });
  return any ? std::optional(result) : std::nullopt;
}

// Integer arithmetic is several times faster than that of long double, and gives the same result.
// Returns nothing if the range is empty, has another element, or its sum overflows.
std::optional<int64_t> FoldIntegers(const Array& array, uint64_t first, uint64_t last,
                                    NumberFold fold) {
  int64_t sum = 0;
  int64_t least = INT64_MAX;
  int64_t greatest = INT64_MIN;
  bool exact = true;
  array.WalkCells(first, last, [&](uint64_t, const ArrayCell& cell) {
    exact = cell.is_integer() && !__builtin_add_overflow(sum, cell.integer(), &sum);
    if (!exact) return false;
    least = std::min(least, cell.integer());
    greatest = std::max(greatest, cell.integer());
    return true;
  });
  if (!exact || least > greatest) return std::nullopt;
  if (fold == NumberFold::kSum) return sum;
  return fold == NumberFold::kLeast ? least : greatest;
}

}  // namespace

std::optional<long double> FoldNumbers(const Array& array, uint64_t first, uint64_t last,
                                       NumberFold fold) {
  if (const std::optional<int64_t> result = FoldIntegers(array, first, last, fold)) return *result;
  return FoldAll(array, first, last, fold, &NumberIn);
}

std::optional<int64_t> FoldBits(const Array& array, uint64_t first, uint64_t last, BitFold fold) {
  return FoldAll(array, first, last, fold, &WholePartIn);
}

}  // namespace slotmesh::node

#include "node/data/integer_scores.h"

#include <array>
#include <utility>

#include "node/resp/numbers.h"

namespace slotmesh::node {
namespace {

// An int64 has at most 19 digits, and a uint64 holds every number of 19 digits.
constexpr int kDigitsMax = 19;

constexpr auto kTenToThe = [] {
  std::array<uint64_t, kDigitsMax + 1> powers = {1};
  for (size_t i = 1; i < powers.size(); ++i) powers[i] = powers[i - 1] * 10;
  return powers;
}();

// The digits, filled up with zeros at their end, and their number. These pairs sort as texts do.
std::pair<uint64_t, int> PaddedDigits(int64_t value) {
  const auto bits = static_cast<uint64_t>(value);
  const uint64_t magnitude = value < 0 ? 0 - bits : bits;
  const int digits = DigitCount(magnitude);
  return {magnitude * kTenToThe[kDigitsMax - digits], digits};
}

}  // namespace

bool IsBeforeAsText(int64_t a, int64_t b) {
  if ((a < 0) != (b < 0)) return a < 0;  // The minus sign sorts before the digits.
  return PaddedDigits(a) < PaddedDigits(b);
}

uint32_t IntegerScores::LowerBound(const IntegerScore& wanted) const {
  // Timelines and copies add their members in ascending order, and files in descending order.
  if (size() == 0 || At(size() - 1) < wanted) return size();
  if (!(At(0) < wanted)) return 0;
  return CountBefore([&](const IntegerScore& other) { return other < wanted; });
}

}  // namespace slotmesh::node

#include "node/sketches/count_min.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "slots/base/status_macros.h"

namespace slotmesh::node {

GridShape CountMin::ShapeFor(double error, double probability) {
  // Create refuses the clamped width as it would the true one.
  const double width = std::min<double>(std::ceil(2 / error), kSketchBytesMax);
  return {static_cast<uint64_t>(width), static_cast<uint64_t>(-std::ilogb(probability))};
}

absl::StatusOr<std::unique_ptr<CountMin>> CountMin::Create(GridShape shape, AdmitBytes admit) {
  ASSIGN_OR_RETURN(Grid grid, Grid::Create(shape, admit));
  return std::make_unique<CountMin>(std::move(grid), 0);
}

uint32_t CountMin::Add(std::string_view item, uint64_t increment) {
  uint32_t estimate = kSaturated;
  grid_.VisitCells(item, [&](uint32_t& counter) {
    counter = SaturatedCount(counter, increment);
    estimate = std::min(estimate, counter);
  });
  total_ += increment;
  return estimate;
}

uint32_t CountMin::Count(std::string_view item) const {
  uint32_t estimate = kSaturated;
  grid_.VisitCells(item, [&](uint32_t counter) { estimate = std::min(estimate, counter); });
  return estimate;
}

absl::Status CountMin::AssignSum(std::span<const Term> terms, AdmitBytes admit) {
  const auto overflow = [] { return absl::InvalidArgumentError("the sum is out of range"); };
  __int128_t total = 0;
  for (const Term& term : terms) {
    if (__builtin_add_overflow(total, __int128_t{term.weight} * term.sketch->total_, &total))
      return overflow();
  }
  if (total < 0 || total > INT64_MAX) return overflow();
  ASSIGN_OR_RETURN(Grid sums, Grid::Create(grid_.shape(), admit));
  for (size_t i = 0; i < sums.cells().size(); ++i) {
    __int128_t sum = 0;
    for (const Term& term : terms) sum += __int128_t{term.weight} * term.sketch->grid_.cells()[i];
    if (sum < 0 || sum > kSaturated) return overflow();
    sums.cells()[i] = static_cast<uint32_t>(sum);
  }
  grid_ = std::move(sums);
  total_ = static_cast<uint64_t>(total);
  return absl::OkStatus();
}

}  // namespace slotmesh::node

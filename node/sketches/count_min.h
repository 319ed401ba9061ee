// A Count-Min sketch (Cormode and Muthukrishnan, "An Improved Data Stream Summary", 2005).
//
// An item's estimate is the smallest of its counters. It is never too low, unless it has reached
// kSaturated. Thread-compatible.
#ifndef SLOTMESH_NODE_SKETCHES_COUNT_MIN_H_
#define SLOTMESH_NODE_SKETCHES_COUNT_MIN_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/data/memory_mover.h"
#include "node/sketches/hash_grid.h"
#include "node/sketches/sketch.h"

namespace slotmesh::node {

class CountMin : public Sketch<SketchKind::kCountMin> {
 public:
  using Grid = HashGrid<uint32_t>;
  struct Term {
    const CountMin* sketch;
    int64_t weight;
  };

  static constexpr uint32_t kSaturated = UINT32_MAX;

  // The shape in which an estimate is too high by more than `error` times the total with at most
  // this probability. REQUIRES: both are above 0 and below 1.
  static GridShape ShapeFor(double error, double probability);
  // REQUIRES: the width and the depth are positive.
  static absl::StatusOr<std::unique_ptr<CountMin>> Create(GridShape shape, AdmitBytes admit);

  CountMin(Grid grid, uint64_t total) : grid_(std::move(grid)), total_(total) {}

  // Returns the new estimate. REQUIRES: increment <= INT64_MAX.
  uint32_t Add(std::string_view item, uint64_t increment);
  uint32_t Count(std::string_view item) const;
  // Becomes the weighted sum of the terms, which may include this sketch. An error changes nothing.
  // It is InvalidArgument if a counter would leave its range. REQUIRES: all shapes are equal.
  absl::Status AssignSum(std::span<const Term> terms, AdmitBytes admit);

  const Grid& grid() const { return grid_; }
  // The sum of all increments, modulo 2^64.
  uint64_t total() const { return total_; }

  size_t allocated_bytes() const { return grid_.block().allocated_bytes(); }
  bool Relocate(MemoryMover& mover, uint64_t*) {
    grid_.Relocate(mover);
    return true;
  }
  const void* first_needed() const { return grid_.block().data(); }

 private:
  Grid grid_;
  uint64_t total_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SKETCHES_COUNT_MIN_H_

// Rows of cells, in which each row has its own hash function that assigns an item to a cell. The
// bytes are those that RedisBloom stores for Count-Min and Top-K. Thread-compatible.
#ifndef SLOTMESH_NODE_SKETCHES_HASH_GRID_H_
#define SLOTMESH_NODE_SKETCHES_HASH_GRID_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <utility>

#include "absl/status/statusor.h"
#include "node/data/memory_mover.h"
#include "node/data/murmur_hash.h"
#include "node/records/block.h"
#include "node/sketches/modulus.h"
#include "node/sketches/sketch.h"
#include "slots/base/status_macros.h"

namespace slotmesh::node {

inline constexpr uint64_t kGridDepthMax = 65536;

struct GridShape {
  uint64_t width = 0;
  uint64_t depth = 0;

  bool operator==(const GridShape&) const = default;
};

template <typename Cell>
class HashGrid {
 public:
  // REQUIRES: the width and the depth are positive.
  static absl::StatusOr<HashGrid> Create(GridShape shape, AdmitBytes admit) {
    if (shape.depth > kGridDepthMax) return SketchLimitError(kGridDepthMax, "rows");
    RETURN_IF_ERROR(CheckSketchGrowth(0, BytesFor(shape), admit));
    ASSIGN_OR_RETURN(Block cells, Block::Zeroed(static_cast<size_t>(BytesFor(shape))));
    return HashGrid(shape, std::move(cells));
  }
  static bool Fits(GridShape shape, const Block& cells) {
    return shape.depth <= kGridDepthMax && cells.size() > 0 &&
           BytesFor(shape) == static_cast<double>(cells.size());
  }

  // REQUIRES: Fits(shape, cells).
  HashGrid(GridShape shape, Block cells)
      : width_(shape.width), depth_(shape.depth), cells_(std::move(cells)) {}

  GridShape shape() const { return {width_.divisor(), depth_}; }
  const Block& block() const { return cells_; }
  std::span<Cell> cells() { return cells_.As<Cell>(); }
  std::span<const Cell> cells() const { return cells_.As<Cell>(); }
  void Relocate(MemoryMover& mover) { cells_.Relocate(mover); }

  // Calls `visit` with the item's cell in each row.
  void VisitCells(std::string_view item, auto visit) {
    for (uint32_t row = 0; row < depth_; ++row) visit(cells()[IndexOf(item, row)]);
  }
  void VisitCells(std::string_view item, auto visit) const {
    for (uint32_t row = 0; row < depth_; ++row) visit(cells()[IndexOf(item, row)]);
  }

 private:
  static double BytesFor(GridShape shape) {
    return static_cast<double>(shape.width) * static_cast<double>(shape.depth) * sizeof(Cell);
  }
  size_t IndexOf(std::string_view item, uint32_t row) const {
    return row * width_.divisor() + width_.Reduce(MurmurHash32(item, row));
  }

  Modulus width_;
  uint64_t depth_;
  Block cells_;
};

// Adds to a cell's counter, which stops at its maximum. REQUIRES: increment <= INT64_MAX.
inline uint32_t SaturatedCount(uint32_t count, uint64_t increment) {
  return static_cast<uint32_t>(std::min<uint64_t>(count + increment, UINT32_MAX));
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SKETCHES_HASH_GRID_H_

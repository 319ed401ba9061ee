// ArraySlice: the elements of an array at 4096 indices in a row.
//
// While at least about half of the indices between its first and its last element are in use, it is
// dense: a cell for each of them, found by its place. Else it is sparse: cells of the elements
// alone with their offsets, in order. It goes from one form to the other as elements come and go,
// so it never takes more than a few dozen bytes an element.
//
// 16 bytes and one allocation besides long texts, which it owns. Thread-compatible. Cost: O(1) if
// dense; if sparse, a binary search and moving some, of 2048 elements at most.
#ifndef SLOTMESH_NODE_TYPES_ARRAY_SLICE_H_
#define SLOTMESH_NODE_TYPES_ARRAY_SLICE_H_

#include <cstddef>
#include <cstdint>
#include <utility>

#include "node/types/array_cell.h"

namespace slotmesh::node {

class ArraySlice {
 public:
  static constexpr uint32_t kIndices = 4096;  // Offsets are below it.

  ArraySlice() = default;
  ArraySlice(ArraySlice&& other) noexcept { Swap(other); }
  ArraySlice& operator=(ArraySlice&& other) noexcept {
    Swap(other);
    return *this;
  }
  ~ArraySlice();
  ArraySlice Copy() const;

  uint32_t size() const { return size_; }
  bool dense() const { return dense_; }
  // How many cells there are, used or not.
  uint32_t capacity() const { return capacity_; }
  // Null if there is no element. Valid until the next change.
  const ArrayCell* Find(uint32_t offset) const {
    const uint32_t at = PlaceOf(offset);
    if (at == places() || OffsetAt(at) != offset || cells_[at].empty()) return nullptr;
    return &cells_[at];
  }
  // Takes over a cell, which is not empty. False if it replaces another.
  bool Put(uint32_t offset, ArrayCell cell);
  // Hands over the cell, empty if there was none.
  ArrayCell Take(uint32_t offset);
  // REQUIRES: size() > 0.
  uint32_t FirstOffset() const;
  uint32_t LastOffset() const;

  // Calls visit(uint32_t offset, const ArrayCell&) for the elements from `first` to `last`, or from
  // last to first, until it returns false. False if it did.
  template <typename Visit>
  bool Walk(uint32_t first, uint32_t last, bool backwards, Visit&& visit) const {
    uint32_t begin = PlaceOf(first);
    uint32_t end = PlaceOf(last + 1);
    while (begin < end) {
      const uint32_t at = backwards ? --end : begin++;
      if (!cells_[at].empty() && !visit(OffsetAt(at), cells_[at])) return false;
    }
    return true;
  }

  // Defragmentation: moves the cells, and the texts of some from `offset` on. Returns the offset to
  // continue at, or kIndices after the last.
  uint32_t RelocateSome(uint32_t offset, MemoryMover& mover);

  // Bytes allocated, but for long texts.
  size_t MemoryUsage() const;
  void CheckInvariants() const;

 private:
  void Swap(ArraySlice& other);
  // Cells that may hold an element, in the order of offsets.
  uint32_t places() const { return dense_ ? capacity_ : size_; }
  uint32_t OffsetAt(uint32_t place) const { return dense_ ? first_ + place : offsets()[place]; }
  // The first place whose offset is not below this one.
  uint32_t PlaceOf(uint32_t offset) const;
  // Behind the cells, if it is sparse.
  uint16_t* offsets() const { return reinterpret_cast<uint16_t*>(cells_ + capacity_); }
  size_t BlockBytes() const { return capacity_ * (sizeof(ArrayCell) + (dense_ ? 0 : 2)); }

  bool HasRoomFor(uint32_t offset) const;
  void MakeRoomFor(uint32_t offset);
  // Less room, for the elements there are.
  void Shrink();
  // Moves the elements to a new block: cells for the offsets from `first` on, or, sparse, for any.
  void MoveTo(bool dense, uint32_t first, uint32_t capacity);

  ArrayCell* cells_ = nullptr;
  uint16_t size_ = 0;
  uint16_t capacity_ = 0;
  uint16_t first_ = 0;  // The offset of the first cell, if it is dense.
  bool dense_ = true;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_TYPES_ARRAY_SLICE_H_

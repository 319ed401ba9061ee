// The array: strings by index, from 0 to 2^64 - 2, most of which may be unused; and a cursor, where
// the next string goes that comes without an index.
//
// The elements lie in slices of 4096 indices (array_slice.h), in a tree by their number. There are
// only slices with elements, so that a few indices far apart cost a few dozen bytes each, and
// indices in a row 8 bytes and what a text of more than 7 bytes takes.
//
// Engine thread only, apart from Free of an unreachable one. Texts that are handed out are valid
// until the next change, or the next use of the same scratch. Cost: Get, Set, Delete and length()
// O(1) but for finding the slice, in a tree that has three levels for ten million elements in a
// row; ranges cost what there is in them, not how wide they are.
#ifndef SLOTMESH_NODE_TYPES_ARRAY_H_
#define SLOTMESH_NODE_TYPES_ARRAY_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "absl/container/btree_map.h"
#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "absl/types/span.h"
#include "node/codec/rdb_reader.h"
#include "node/types/array_cell.h"
#include "node/types/array_slice.h"
#include "node/types/value_loader.h"
#include "node/types/value_type.h"

namespace slotmesh::node {

const ValueType& ArrayType();

class Array : public Object {
 public:
  static constexpr ValueKind kKind = ValueKind::kArray;
  static constexpr uint64_t kIndexMax = UINT64_MAX - 1;
  static constexpr uint64_t kSliceIndices = ArraySlice::kIndices;

  Array() : Object(ArrayType()) {}

  uint64_t count() const { return count_; }
  bool empty() const { return count_ == 0; }
  // One more than the greatest index in use.
  uint64_t length() const;
  // Nothing if the index is unused.
  std::optional<std::string_view> Get(uint64_t index, ArrayText& scratch) const;
  // True if the index was unused. REQUIRES: index <= kIndexMax; so everywhere.
  bool Set(uint64_t index, std::string_view text) { return Put(index, ArrayCell(text)); }
  // False if it was unused.
  bool Delete(uint64_t index);
  // Both ends included, in either order. How many there were.
  uint64_t DeleteRange(uint64_t first, uint64_t last);

  // Calls visit(index, text) for the elements from `first` to `last`, which may be the smaller one,
  // until it returns false.
  void Walk(uint64_t first, uint64_t last,
            absl::FunctionRef<bool(uint64_t, std::string_view)> visit) const;
  // The same with visit(index, const ArrayCell&), which spares integers their text.
  template <typename Visit>
  void WalkCells(uint64_t first, uint64_t last, Visit&& visit) const;

  // --- The cursor ---

  // Where Insert() goes on; UINT64_MAX if no index is left.
  uint64_t next() const { return next_; }
  void Seek(uint64_t next) { next_ = next; }
  // False, and nothing is done, if there are not enough indices left.
  bool Insert(absl::Span<const std::string_view> texts);
  // The same within indices below `size`, round and round. An array that has been a ring of another
  // size (or none) becomes one of this size first: of its newest elements, in order from 0 on, as
  // many as fit and stand together. REQUIRES: size > 0.
  void InsertIntoRing(uint64_t size, absl::Span<const std::string_view> texts);
  // The index that was next `back` insertions before the last one, if the array is a ring of its
  // length. REQUIRES: back < count(), and length == length(), which a loop computes once.
  uint64_t IndexInserted(uint64_t back, uint64_t length) const;

  struct Shape {
    uint64_t dense_slices = 0;
    uint64_t dense_cells = 0;
    uint64_t dense_elements = 0;
    uint64_t sparse_slices = 0;
    uint64_t sparse_cells = 0;
  };
  // O(slices).
  Shape shape() const;
  uint64_t slice_count() const { return slices_.size(); }

  Array* Copy() const;
  // Defragmentation: moves some elements from the index `*next` on. Returns true after the last.
  bool RelocateSome(uint64_t* next, MemoryMover& mover);
  // Bytes allocated. O(1).
  size_t MemoryUsage() const;
  void CheckInvariants() const;

 private:
  using Slices = absl::btree_map<uint64_t, ArraySlice>;

  bool Put(uint64_t index, ArrayCell cell);
  ArrayCell Take(uint64_t index);
  // The caller erases the slice if it is empty afterwards.
  ArrayCell TakeFrom(ArraySlice& slice, uint32_t offset);
  void BecomeRing(uint64_t size);

  Slices slices_;
  uint64_t count_ = 0;
  uint64_t slice_bytes_ = 0;  // Of all slices and their cells.
  uint64_t next_ = 0;
};

template <typename Visit>
void Array::WalkCells(uint64_t first, uint64_t last, Visit&& visit) const {
  const bool backwards = first > last;
  if (backwards) std::swap(first, last);
  const auto walk = [&](const Slices::value_type& entry) {
    const auto& [number, slice] = entry;
    const uint32_t begin = number == first / kSliceIndices ? first % kSliceIndices : 0;
    const uint32_t end = number == last / kSliceIndices ? last % kSliceIndices : kSliceIndices - 1;
    const uint64_t base = number * kSliceIndices;
    return slice.Walk(begin, end, backwards, [&](uint32_t offset, const ArrayCell& cell) {
      return visit(base + offset, cell);
    });
  };
  const auto begin = slices_.lower_bound(first / kSliceIndices);
  const auto end = slices_.upper_bound(last / kSliceIndices);
  if (backwards) {
    for (auto slice = end; slice != begin;) {
      if (!walk(*--slice)) return;
    }
  } else {
    for (auto slice = begin; slice != end; ++slice) {
      if (!walk(*slice)) return;
    }
  }
}

// See NewValueLoader; of the form kArray.
std::unique_ptr<ValueLoader> NewArrayLoader();
// An array out of a body in the form kArray. See LoadValue.
absl::StatusOr<Object*> LoadArray(RdbReader& reader);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_TYPES_ARRAY_H_

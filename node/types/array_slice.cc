#include "node/types/array_slice.h"

#include <algorithm>
#include <cstdlib>

#include "node/data/size_class.h"
#include "slots/base/check.h"

namespace slotmesh::node {
namespace {

// Whether so many elements are dense enough for a cell for each offset of the range.
bool IsDense(uint32_t elements, uint32_t range) { return range <= 2 * elements; }

}  // namespace

ArraySlice::~ArraySlice() {
  for (uint32_t at = 0; at < places(); ++at) cells_[at].Free();
  std::free(cells_);
}

void ArraySlice::Swap(ArraySlice& other) {
  std::swap(cells_, other.cells_);
  std::swap(size_, other.size_);
  std::swap(capacity_, other.capacity_);
  std::swap(first_, other.first_);
  std::swap(dense_, other.dense_);
}

ArraySlice ArraySlice::Copy() const {
  ArraySlice copy;
  if (size_ == 0) return copy;
  copy.MoveTo(dense_, first_, capacity_);
  std::transform(cells_, cells_ + places(), copy.cells_,
                 [](ArrayCell cell) { return cell.Copy(); });
  if (!dense_) std::copy_n(offsets(), size_, copy.offsets());
  copy.size_ = size_;
  return copy;
}

uint32_t ArraySlice::PlaceOf(uint32_t offset) const {
  if (dense_) return std::clamp<uint32_t>(offset, first_, first_ + capacity_) - first_;
  return static_cast<uint32_t>(std::lower_bound(offsets(), offsets() + size_, offset) - offsets());
}

uint32_t ArraySlice::FirstOffset() const {
  uint32_t at = 0;
  while (cells_[at].empty()) ++at;
  return OffsetAt(at);
}

uint32_t ArraySlice::RelocateSome(uint32_t offset, MemoryMover& mover) {
  constexpr uint32_t kAtOnce = 64;
  if (offset == 0) cells_ = mover.Move(cells_);
  uint32_t at = PlaceOf(offset);
  for (const uint32_t end = std::min(places(), at + kAtOnce); at < end; ++at)
    cells_[at].Relocate(mover);
  return at == places() ? kIndices : OffsetAt(at);
}

uint32_t ArraySlice::LastOffset() const {
  uint32_t at = places() - 1;
  while (cells_[at].empty()) --at;
  return OffsetAt(at);
}

bool ArraySlice::HasRoomFor(uint32_t offset) const {
  return dense_ ? offset >= first_ && offset - first_ < capacity_ : size_ < capacity_;
}

void ArraySlice::MakeRoomFor(uint32_t offset) {
  uint32_t first = size_ == 0 ? offset : std::min(offset, FirstOffset());
  uint32_t end = size_ == 0 ? offset + 1 : std::max(offset, LastOffset()) + 1;
  // More than is needed, where it grows: each element is moved a few times only.
  const uint32_t more = size_ / 2;
  if (!IsDense(size_ + 1, end - first)) {
    return MoveTo(/*dense=*/false, 0, std::min(size_ + 1 + more, kIndices));
  }
  if (offset == first) {
    first -= std::min(first, more);
  } else {
    end = std::min(end + more, kIndices);
  }
  MoveTo(/*dense=*/true, first, end - first);
}

void ArraySlice::Shrink() {
  const uint32_t first = FirstOffset();
  const uint32_t range = LastOffset() + 1 - first;
  if (IsDense(size_, range)) return MoveTo(/*dense=*/true, first, range);
  MoveTo(/*dense=*/false, 0, size_ + size_ / 2);
}

void ArraySlice::MoveTo(bool dense, uint32_t first, uint32_t capacity) {
  ArraySlice to;
  to.dense_ = dense;
  to.first_ = static_cast<uint16_t>(first);
  to.capacity_ = static_cast<uint16_t>(capacity);
  to.cells_ = static_cast<ArrayCell*>(std::calloc(to.BlockBytes(), 1));
  CHECK(to.cells_ != nullptr);
  for (uint32_t at = 0; at < places(); ++at) {
    if (cells_[at].empty()) continue;
    const uint32_t offset = OffsetAt(at);
    if (!dense) to.offsets()[to.size_] = static_cast<uint16_t>(offset);
    to.cells_[dense ? offset - first : to.size_] = std::exchange(cells_[at], {});
    ++to.size_;
  }
  Swap(to);
}

bool ArraySlice::Put(uint32_t offset, ArrayCell cell) {
  if (const ArrayCell* there = Find(offset)) {
    ArrayCell& replaced = cells_[there - cells_];
    replaced.Free();
    replaced = cell;
    return false;
  }
  if (!HasRoomFor(offset)) MakeRoomFor(offset);
  const uint32_t at = PlaceOf(offset);
  if (!dense_) {
    std::copy_backward(cells_ + at, cells_ + size_, cells_ + size_ + 1);
    std::copy_backward(offsets() + at, offsets() + size_, offsets() + size_ + 1);
    offsets()[at] = static_cast<uint16_t>(offset);
  }
  cells_[at] = cell;
  ++size_;
  return true;
}

ArrayCell ArraySlice::Take(uint32_t offset) {
  if (Find(offset) == nullptr) return {};
  const uint32_t at = PlaceOf(offset);
  const ArrayCell taken = std::exchange(cells_[at], {});
  if (!dense_) {
    std::copy(cells_ + at + 1, cells_ + size_, cells_ + at);
    std::copy(offsets() + at + 1, offsets() + size_, offsets() + at);
  }
  --size_;
  if (size_ > 0 && size_ < capacity_ / 4) Shrink();
  return taken;
}

size_t ArraySlice::MemoryUsage() const { return RoundToSizeClass(BlockBytes()); }

void ArraySlice::CheckInvariants() const {
  uint32_t size = 0;
  int64_t before = -1;
  for (uint32_t at = 0; at < places(); ++at) {
    if (cells_[at].empty()) continue;
    CHECK(OffsetAt(at) > before && OffsetAt(at) < kIndices);
    before = OffsetAt(at);
    ++size;
  }
  CHECK(size == size_ && size <= capacity_);
}

}  // namespace slotmesh::node

#include "node/types/array.h"

#include <algorithm>
#include <vector>

#include "slots/base/check.h"

namespace slotmesh::node {
namespace {

uint64_t SliceOf(uint64_t index) { return index / Array::kSliceIndices; }
uint32_t OffsetOf(uint64_t index) { return static_cast<uint32_t>(index % Array::kSliceIndices); }

size_t BytesOf(const ArraySlice& slice) {
  size_t bytes = slice.MemoryUsage();
  slice.Walk(0, ArraySlice::kIndices - 1, /*backwards=*/false,
             [&](uint32_t, const ArrayCell& cell) {
               bytes += cell.MemoryUsage();
               return true;
             });
  return bytes;
}

}  // namespace

// --- One element ---

uint64_t Array::length() const {
  if (empty()) return 0;
  const auto& [number, slice] = *slices_.rbegin();
  return number * kSliceIndices + slice.LastOffset() + 1;
}

std::optional<std::string_view> Array::Get(uint64_t index, ArrayText& scratch) const {
  const auto slice = slices_.find(SliceOf(index));
  if (slice == slices_.end()) return std::nullopt;
  const ArrayCell* cell = slice->second.Find(OffsetOf(index));
  if (cell == nullptr) return std::nullopt;
  return cell->Text(scratch);
}

bool Array::Put(uint64_t index, ArrayCell cell) {
  const auto [at, created] = slices_.try_emplace(SliceOf(index));
  ArraySlice& slice = at->second;
  if (!created) slice_bytes_ -= slice.MemoryUsage();
  if (const ArrayCell* old = slice.Find(OffsetOf(index))) slice_bytes_ -= old->MemoryUsage();
  const bool is_new = slice.Put(OffsetOf(index), cell);
  slice_bytes_ += slice.MemoryUsage() + cell.MemoryUsage();
  count_ += is_new;
  return is_new;
}

ArrayCell Array::TakeFrom(ArraySlice& slice, uint32_t offset) {
  slice_bytes_ -= slice.MemoryUsage();
  const ArrayCell cell = slice.Take(offset);
  if (slice.size() > 0) slice_bytes_ += slice.MemoryUsage();
  if (cell.empty()) return cell;
  slice_bytes_ -= cell.MemoryUsage();
  --count_;
  return cell;
}

ArrayCell Array::Take(uint64_t index) {
  const auto slice = slices_.find(SliceOf(index));
  if (slice == slices_.end()) return {};
  const ArrayCell cell = TakeFrom(slice->second, OffsetOf(index));
  if (slice->second.size() == 0) slices_.erase(slice);
  return cell;
}

bool Array::Delete(uint64_t index) {
  ArrayCell cell = Take(index);
  const bool was_used = !cell.empty();
  cell.Free();
  return was_used;
}

// --- Ranges ---

uint64_t Array::DeleteRange(uint64_t first, uint64_t last) {
  if (first > last) std::swap(first, last);
  const uint64_t before = count_;
  auto slice = slices_.lower_bound(SliceOf(first));
  while (slice != slices_.end() && slice->first <= SliceOf(last)) {
    const uint32_t begin = slice->first == SliceOf(first) ? OffsetOf(first) : 0;
    const uint32_t end = slice->first == SliceOf(last) ? OffsetOf(last) + 1 : kSliceIndices;
    if (begin == 0 && end == kSliceIndices) {
      count_ -= slice->second.size();
      slice_bytes_ -= BytesOf(slice->second);
      slice = slices_.erase(slice);
      continue;
    }
    for (uint32_t offset = begin; offset < end && slice->second.size() > 0; ++offset) {
      TakeFrom(slice->second, offset).Free();
    }
    slice = slice->second.size() == 0 ? slices_.erase(slice) : std::next(slice);
  }
  return before - count_;
}

void Array::Walk(uint64_t first, uint64_t last,
                 absl::FunctionRef<bool(uint64_t, std::string_view)> visit) const {
  ArrayText scratch;
  WalkCells(first, last, [&](uint64_t index, const ArrayCell& cell) {
    return visit(index, cell.Text(scratch));
  });
}

// --- The cursor ---

bool Array::Insert(absl::Span<const std::string_view> texts) {
  if (texts.size() > UINT64_MAX - next_) return false;
  for (const std::string_view text : texts) Set(next_++, text);
  return true;
}

uint64_t Array::IndexInserted(uint64_t back, uint64_t length) const {
  const uint64_t newest = next_ == 0 ? length - 1 : next_ - 1;
  return back <= newest ? newest - back : length - (back - newest);
}

void Array::BecomeRing(uint64_t size) {
  const uint64_t length = this->length();
  const bool has_wrapped = next_ != 0 && next_ < length;
  if (length == size || (length < size && !has_wrapped)) return;
  std::vector<ArrayCell> newest;
  const uint64_t most = std::min(size, count_);
  uint64_t at = next_ == 0 ? length - 1 : (next_ - 1) % length;
  while (newest.size() < most) {
    const ArrayCell cell = Take(at);
    if (cell.empty()) break;
    newest.push_back(cell);
    at = at == 0 ? length - 1 : at - 1;
  }
  slices_.clear();
  count_ = slice_bytes_ = next_ = 0;
  for (; !newest.empty(); newest.pop_back()) Put(next_++, newest.back());
}

void Array::InsertIntoRing(uint64_t size, absl::Span<const std::string_view> texts) {
  if (!empty()) BecomeRing(size);
  for (const std::string_view text : texts) {
    const uint64_t index = next_ % size;
    Set(index, text);
    next_ = index + 1;
  }
}

// --- As a whole ---

Array::Shape Array::shape() const {
  Shape shape;
  for (const auto& [number, slice] : slices_) {
    if (slice.dense()) {
      ++shape.dense_slices;
      shape.dense_cells += slice.capacity();
      shape.dense_elements += slice.size();
    } else {
      ++shape.sparse_slices;
      shape.sparse_cells += slice.capacity();
    }
  }
  return shape;
}

bool Array::RelocateSome(uint64_t* next, MemoryMover& mover) {
  if (*next == 0) RebuildIfSmall(slices_);
  const auto slice = slices_.lower_bound(*next / kSliceIndices);
  if (slice == slices_.end()) return true;
  const uint64_t base = slice->first * kSliceIndices;
  const uint32_t offset = slice->second.RelocateSome(std::max(*next, base) - base, mover);
  *next = base + offset;
  return offset == kSliceIndices && std::next(slice) == slices_.end();
}

Array* Array::Copy() const {
  auto* copy = new Array;
  for (const auto& [number, slice] : slices_) {
    copy->slices_.emplace_hint(copy->slices_.end(), number, slice.Copy());
  }
  copy->slice_bytes_ = slice_bytes_;
  copy->count_ = count_;
  copy->next_ = next_;
  return copy;
}

size_t Array::MemoryUsage() const {
  constexpr size_t kTreeEntry = sizeof(Slices::value_type) * 4 / 3;  // Nodes are not always full.
  return sizeof(Array) + slices_.size() * kTreeEntry + slice_bytes_;
}

void Array::CheckInvariants() const {
  uint64_t count = 0;
  uint64_t bytes = 0;
  for (const auto& [number, slice] : slices_) {
    slice.CheckInvariants();
    CHECK(slice.size() > 0);
    count += slice.size();
    bytes += BytesOf(slice);
  }
  CHECK(count == count_);
  CHECK_EQ(bytes, slice_bytes_);
}

}  // namespace slotmesh::node

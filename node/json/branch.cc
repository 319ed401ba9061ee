#include "node/json/branch.h"

#include <algorithm>
#include <bit>
#include <cstdlib>
#include <cstring>
#include <utility>

#include "absl/hash/hash.h"
#include "node/data/size_class.h"
#include "node/json/value.h"
#include "slots/base/check.h"
#include "slots/base/strings.h"

namespace slotmesh::node::json {
namespace {

size_t HashName(std::string_view name) { return absl::Hash<absl::string_view>()(ToAbsl(name)); }

}  // namespace

Branch::Branch(const Branch& other) : is_object_(other.is_object_) {
  Resize(other.end_, other.stride_);
  end_ = other.end_;
  holes_ = other.holes_;
  for (size_t i = 0; i < CellsOf(end_); ++i) StoreCell(i, Value::CopyOf(View(other.Cell(i))));
  RebuildIndex();
}

Branch::~Branch() {
  for (size_t i = 0; child_bytes_ > 0; ++i) TakeCell(i);
  std::free(cells_);
  delete[] index_;
}

size_t Branch::CellBytes() const { return RoundToSizeClass(CellsOf(capacity_) * stride_); }

size_t Branch::bytes() const {
  return RoundToSizeClass(sizeof(Branch)) + CellBytes() + IndexSlots() * sizeof(*index_) +
         child_bytes_;
}

Value Branch::TakeCell(size_t index) {
  Value value = Value::Adopt(Cell(index));
  *Cell(index) = static_cast<char>(Tag::kNull);
  child_bytes_ -= value.bytes();
  return value;
}

void Branch::StoreCell(size_t index, Value value) {
  if (value.cell_size() > stride_) Resize(capacity_, value.cell_size());
  child_bytes_ += value.bytes();
  value.ReleaseTo(Cell(index));
}

Value Branch::Take(uint32_t position) { return TakeCell(CellsOf(position + 1) - 1); }

void Branch::Put(uint32_t position, Value value) {
  Take(position);
  StoreCell(CellsOf(position + 1) - 1, std::move(value));
}

// The stride never shrinks, so the cells spread out from the last one.
void Branch::Resize(uint32_t capacity, uint8_t stride) {
  const size_t old_slots = IndexSlots();
  const size_t old_stride = std::exchange(stride_, stride);
  capacity_ = std::max(capacity, 1u);
  cells_ = static_cast<char*>(std::realloc(cells_, CellBytes()));
  CHECK(cells_ != nullptr);
  for (size_t i = CellsOf(end_); stride != old_stride && i-- > 0;)
    std::memmove(Cell(i), cells_ + i * old_stride, old_stride);
  if (IndexSlots() != old_slots) RebuildIndex();
}

void Branch::MakeRoom(size_t children) {
  if (end_ + children > capacity_) Resize(end_ + children + end_ / 2 + 1, stride_);
}

void Branch::MoveChildren(uint32_t from, uint32_t to, uint32_t count) {
  if (from == to || count == 0) return;
  std::memmove(Cell(CellsOf(to)), Cell(CellsOf(from)), CellsOf(count) * stride_);
}

void Branch::Insert(uint32_t position, absl::Span<Value> values) {
  MakeRoom(values.size());
  MoveChildren(position, position + values.size(), end_ - position);
  end_ += values.size();
  for (Value& value : values) StoreCell(position++, std::move(value));
}

void Branch::SetMember(Value name, Value value) {
  if (const auto position = Find(name.view().string())) return Put(*position, std::move(value));
  MakeRoom(1);
  const uint32_t position = end_++;
  StoreCell(CellsOf(position), std::move(name));
  StoreCell(CellsOf(position) + 1, std::move(value));
  if (index_ != nullptr) AddToIndex(position);
}

void Branch::AdoptChildren(std::string_view encoded) {
  const auto next = [&encoded] {
    const char* const child = encoded.data();
    encoded.remove_prefix(EncodedSize(child));
    return Value::Adopt(child);
  };
  while (!encoded.empty()) {
    Value first = next();
    if (is_object_) {
      SetMember(std::move(first), next());
    } else {
      MakeRoom(1);
      StoreCell(end_++, std::move(first));
    }
  }
}

void Branch::Erase(absl::Span<const Range> ranges) {
  uint32_t erased = 0;
  for (size_t i = 0; i < ranges.size(); ++i) {
    const uint32_t behind = ranges[i].first + ranges[i].count;
    for (size_t cell = CellsOf(ranges[i].first); cell < CellsOf(behind); ++cell) TakeCell(cell);
    erased += ranges[i].count;
    const uint32_t next = i + 1 < ranges.size() ? ranges[i + 1].first : end_;
    if (!is_object_) MoveChildren(behind, behind - erased, next - behind);
  }
  if (is_object_) {
    holes_ += erased;
  } else {
    end_ -= erased;
  }
  if (holes_ > size()) CloseHoles();
  if (end_ < capacity_ / 4) ShrinkToFit();
}

void Branch::CloseHoles() {
  uint32_t kept = 0;
  for (uint32_t position = 0; position < end_; ++position) {
    if (!IsHole(position)) MoveChildren(position, kept++, 1);
  }
  end_ = kept;
  holes_ = 0;
  RebuildIndex();
}

size_t Branch::IndexSlots() const {
  return is_object_ && capacity_ > kUnindexedMax ? 2 * std::bit_ceil(size_t{capacity_}) : 0;
}

void Branch::RebuildIndex() {
  delete[] std::exchange(index_, nullptr);
  if (IndexSlots() == 0) return;
  index_ = new uint32_t[IndexSlots()];
  std::fill_n(index_, IndexSlots(), kFreeSlot);
  for (uint32_t position = 0; position < end_; ++position) {
    if (!IsHole(position)) AddToIndex(position);
  }
}

// Reusing the slot of a hole keeps the probes short when one name comes and goes.
void Branch::AddToIndex(uint32_t position) {
  const size_t mask = IndexSlots() - 1;
  size_t slot = HashName(View(NameAt(position)).string()) & mask;
  while (index_[slot] != kFreeSlot && !IsHole(index_[slot])) slot = (slot + 1) & mask;
  index_[slot] = position;
}

std::optional<uint32_t> Branch::Find(std::string_view name) const {
  const auto has_name = [&](uint32_t at) {
    return !IsHole(at) && View(NameAt(at)).string() == name;
  };
  if (index_ == nullptr) {
    for (uint32_t position = 0; position < end_; ++position) {
      if (has_name(position)) return position;
    }
    return std::nullopt;
  }
  const size_t mask = IndexSlots() - 1;
  for (size_t slot = HashName(name) & mask; index_[slot] != kFreeSlot; slot = (slot + 1) & mask) {
    if (has_name(index_[slot])) return index_[slot];
  }
  return std::nullopt;
}

bool Branch::Relocate(char* cell, size_t depth, Relocation& step) {
  auto& [mover, trail, budget] = step;
  if (TagOf(cell) == Tag::kBlock) Encode(Tag::kBlock, mover.Move(PayloadOf<char*>(cell)), cell);
  if (TagOf(cell) == Tag::kBranch) {
    auto* branch = PayloadOf<Branch*>(cell);
    if (trail.size() == depth) {
      branch = mover.Move(branch);
      branch->cells_ = mover.Move(branch->cells_);
      branch->index_ = mover.Move(branch->index_);
      Encode(Tag::kBranch, branch, cell);
      trail.push_back(0);
    }
    const size_t cells = branch->child_bytes_ == 0 ? 0 : branch->CellsOf(branch->end_);
    for (; trail[depth] < cells; ++trail[depth], --budget) {
      if (budget <= 0 || !Relocate(branch->Cell(trail[depth]), depth + 1, step)) return false;
    }
  }
  trail.resize(depth);
  return true;
}

}  // namespace slotmesh::node::json

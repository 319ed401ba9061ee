// A large array or object. It holds a cell (encoding.h) for each element, or two for each member.
//
// All cells have the width of the widest one, so an array of floats takes five bytes for each. An
// object keeps the order of insertion, and finds names through a hash index. A removed member
// leaves a *hole*, whose name is null, until holes are the majority.
//
// Thread-compatible. A branch owns all that its cells point to, and counts those bytes.
#ifndef SLOTMESH_NODE_JSON_BRANCH_H_
#define SLOTMESH_NODE_JSON_BRANCH_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "absl/types/span.h"
#include "node/data/memory_mover.h"
#include "node/json/encoding.h"

namespace slotmesh::node::json {

class Value;

// Adjacent children of a container.
struct Range {
  uint32_t first;
  uint32_t count;
};

class Branch {
 public:
  explicit Branch(bool is_object) : is_object_(is_object) {}
  Branch(const Branch& other);  // A deep copy.
  Branch& operator=(const Branch&) = delete;
  ~Branch();

  bool is_object() const { return is_object_; }
  uint32_t size() const { return end_ - holes_; }
  // Positions are below this. Only those of an object may be holes.
  uint32_t end() const { return end_; }
  bool IsHole(uint32_t position) const {
    return holes_ > 0 && TagOf(NameAt(position)) == Tag::kNull;
  }
  // REQUIRES: is_object().
  const char* NameAt(uint32_t position) const { return Cell(CellsOf(position)); }
  const char* ValueAt(uint32_t position) const { return Cell(CellsOf(position + 1) - 1); }
  std::optional<uint32_t> Find(std::string_view name) const;
  // The allocations of this branch and of all below it.
  size_t bytes() const;

  // Leaves null at the position.
  Value Take(uint32_t position);
  void Put(uint32_t position, Value value);
  // Takes the values. REQUIRES: an array.
  void Insert(uint32_t position, absl::Span<Value> values);
  // Replaces the member of this name, or appends one. REQUIRES: an object.
  void SetMember(Value name, Value value);
  // Appends the encoded children of a container, and owns what they point to.
  void AdoptChildren(std::string_view encoded);
  // Changes the positions of other children. REQUIRES: the ranges ascend and contain no holes.
  void Erase(absl::Span<const Range> ranges);
  void ShrinkToFit() { Resize(end_, stride_); }

  // One step of a defragmentation.
  struct Relocation {
    MemoryMover& mover;
    std::vector<uint32_t>& trail;  // The next cell on each level. Any numbers are safe.
    int budget;                    // The step ends after this many cells.
  };
  // Moves what the cell at this depth points to. Returns false if the budget has ended first.
  static bool Relocate(char* cell, size_t depth, Relocation& step);

 private:
  static constexpr uint32_t kUnindexedMax = 8;
  static constexpr uint32_t kFreeSlot = UINT32_MAX;

  size_t CellsOf(size_t children) const { return is_object_ ? 2 * children : children; }
  char* Cell(size_t index) const { return cells_ + index * stride_; }
  size_t CellBytes() const;
  Value TakeCell(size_t index);
  // REQUIRES: the cell owns nothing.
  void StoreCell(size_t index, Value value);
  void MakeRoom(size_t children);
  void Resize(uint32_t capacity, uint8_t stride);
  void MoveChildren(uint32_t from, uint32_t to, uint32_t count);
  void CloseHoles();

  size_t IndexSlots() const;
  void RebuildIndex();
  void AddToIndex(uint32_t position);

  char* cells_ = nullptr;
  uint32_t* index_ = nullptr;  // Positions, by linear probing. At most half full.
  size_t child_bytes_ = 0;
  uint32_t end_ = 0;
  uint32_t holes_ = 0;
  uint32_t capacity_ = 0;  // In children.
  uint8_t stride_ = 1;
  bool is_object_;
};

}  // namespace slotmesh::node::json

#endif  // SLOTMESH_NODE_JSON_BRANCH_H_

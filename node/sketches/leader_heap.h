// The items that lead in a Top-K sketch: a min-heap by count, with a fixed number of places.
//
// A search is linear, but compares many fingerprints at a time. As in Redis, a leader whose count
// falls keeps its place, so the heap may be slightly out of order. Thread-compatible.
#ifndef SLOTMESH_NODE_SKETCHES_LEADER_HEAP_H_
#define SLOTMESH_NODE_SKETCHES_LEADER_HEAP_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "node/data/memory_mover.h"
#include "node/records/block_list.h"

namespace slotmesh::node {

struct TopKLeader {
  bool vacant() const { return block.size() == 0; }
  // REQUIRES: !vacant().
  std::string_view name() const { return {block.data(), block.size() - 1}; }

  Block block;  // The name and a NUL, as the stored format has them.
  uint32_t count = 0;
};

class LeaderHeap {
 public:
  size_t size() const { return leaders_.size(); }
  const TopKLeader& operator[](size_t place) const { return leaders_[place]; }
  uint32_t fingerprint(size_t place) const {
    return static_cast<uint32_t>(fingerprints_.As<wchar_t>()[place]);
  }

  // Adds a place, without reordering the heap.
  void Append(TopKLeader leader, uint32_t fingerprint);
  std::optional<size_t> Find(std::string_view name, uint32_t fingerprint) const;
  void SetCount(size_t place, uint32_t count);
  // Replaces the leader at place 0, which has the lowest count.
  void ReplaceLowest(std::string_view name, uint32_t fingerprint, uint32_t count);
  // The leaders with a positive count, highest first.
  std::vector<const TopKLeader*> Ranking() const;

  size_t allocated_bytes() const {
    return leaders_.allocated_bytes() + fingerprints_.allocated_bytes();
  }
  bool Relocate(MemoryMover& mover, uint64_t* next);

 private:
  void Swap(size_t a, size_t b);

  BlockList<TopKLeader> leaders_;
  Block fingerprints_;  // One wchar_t for each place, because libc vectorises the search for one.
  static_assert(sizeof(wchar_t) == sizeof(uint32_t));
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SKETCHES_LEADER_HEAP_H_

// MemoryMover: moves allocations out of sparsely used pages, so that these become free.
//
// It knows which allocations stand badly; their owners know who points to them, and pass by it with
// all that they have (defragmentation). Thread-compatible.
#ifndef SLOTMESH_NODE_DATA_MEMORY_MOVER_H_
#define SLOTMESH_NODE_DATA_MEMORY_MOVER_H_

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <span>

namespace slotmesh::node {

class MemoryMover {
 public:
  virtual ~MemoryMover() = default;

  // A copy of the allocation in a better place; null if it stands well. It is aligned as any
  // allocation of its size may be, up to 1 KiB. The owner lets all that pointed to the old one
  // point to the copy, then frees the old one here.
  void* CopyElsewhere(const void* memory) {
    void* copy = Copy(memory);
    ++(copy != nullptr ? moved_ : stayed_);
    return copy;
  }
  virtual void Free(void* memory) = 0;
  // A hint that these allocations come next, so that their cache misses overlap.
  virtual void Prefetch(std::span<const void*> /*allocations*/) {}
  static constexpr size_t kPrefetchedMax = 64;  // In one call.

  // Both at once, for what only the caller points to: where it is now. Null stays null.
  template <typename T>
  T* Move(T* memory) {
    return reinterpret_cast<T*>(Move(reinterpret_cast<char*>(memory), [](char&) {}));
  }
  // If the object moves, `repair` gets the copy while the original is still readable.
  template <typename T, typename Repair>
  T* Move(T* memory, Repair repair) {
    auto* copy = static_cast<T*>(memory == nullptr ? nullptr : CopyElsewhere(memory));
    if (copy == nullptr) return memory;
    repair(*copy);
    Free(memory);
    return copy;
  }

  // Allocations so far.
  uint64_t moved() const { return moved_; }
  uint64_t stayed() const { return stayed_; }

 private:
  virtual void* Copy(const void* memory) = 0;

  uint64_t moved_ = 0;
  uint64_t stayed_ = 0;
};

// The most elements that RebuildIfSmall() moves, in about ten microseconds.
inline constexpr size_t kRebuiltElementsMax = 256;

// Defragments a library's container, whose allocations a mover cannot reach, by moving its elements
// to new ones.
template <typename Container>
void RebuildIfSmall(Container& container) {
  if (container.size() > kRebuiltElementsMax) return;
  const auto begin = std::make_move_iterator(container.begin());
  const auto end = std::make_move_iterator(container.end());
  if constexpr (requires { container.key_comp(); }) {
    container = Container(begin, end, container.key_comp());
  } else {
    Container rebuilt;
    rebuilt.reserve(container.capacity());  // The value's MemoryUsage() must not change.
    rebuilt.assign(begin, end);
    container.swap(rebuilt);
  }
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DATA_MEMORY_MOVER_H_

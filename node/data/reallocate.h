// Resizes a block from malloc. Thread-safe.
#ifndef SLOTMESH_NODE_DATA_REALLOCATE_H_
#define SLOTMESH_NODE_DATA_REALLOCATE_H_

#include <algorithm>
#include <cstddef>
#include <cstdlib>
#include <cstring>

namespace slotmesh::node {

// Like realloc(), for a block of `old_bytes` that changes its size class. jemalloc always moves a
// small one, and its realloc() takes several times as long as malloc() and free().
inline void* Reallocate(void* block, size_t old_bytes, size_t new_bytes) {
  constexpr size_t kSmallBytesMax = 8192;
  if (block == nullptr || new_bytes > kSmallBytesMax) return std::realloc(block, new_bytes);
  void* const moved = std::malloc(new_bytes);
  if (moved == nullptr) return nullptr;
  std::memcpy(moved, block, std::min(old_bytes, new_bytes));
  std::free(block);
  return moved;
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DATA_REALLOCATE_H_

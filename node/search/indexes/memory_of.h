// The bytes that the allocator has given to a container, for the accounts of running queries
// (node/search/local/query_memory.h). They include its rounding, because used_memory does.
#ifndef SLOTMESH_NODE_SEARCH_INDEXES_MEMORY_OF_H_
#define SLOTMESH_NODE_SEARCH_INDEXES_MEMORY_OF_H_

#include <cstddef>
#include <string>
#include <type_traits>
#include <vector>

#include "node/data/size_class.h"

namespace slotmesh::node::search {

inline size_t MemoryOf(const std::string& text) {
  const bool is_inline = text.capacity() <= std::string().capacity();
  return is_inline ? 0 : RoundToSizeClass(text.capacity() + 1);
}

// Includes the memory of the items only if they are strings.
template <typename Item>
size_t MemoryOf(const std::vector<Item>& items) {
  // NOLINTNEXTLINE(bugprone-sizeof-expression): the items may be pointers.
  size_t bytes = RoundToSizeClass(items.capacity() * sizeof(Item));
  if constexpr (std::is_same_v<Item, std::string>) {
    for (const std::string& text : items) bytes += MemoryOf(text);
  }
  return bytes;
}

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_INDEXES_MEMORY_OF_H_

// Finds a member that a loaded listpack has twice. Thread-safe. Cost: O(n).
#ifndef SLOTMESH_NODE_DATA_LISTPACK_REPEATS_H_
#define SLOTMESH_NODE_DATA_LISTPACK_REPEATS_H_

#include <cstddef>
#include <cstdint>

#include "node/data/listpack.h"

namespace slotmesh::node {

// Returns true if two of the elements at 0, `stride`, 2 * `stride`, ... have the same text.
// REQUIRES: the listpack is valid, and its count is a multiple of `stride`.
bool HasRepeatedText(const ListpackView& listpack, size_t stride, uint64_t hash_seed);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DATA_LISTPACK_REPEATS_H_

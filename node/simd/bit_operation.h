// The operators of BITOP. Each one combines the bits at one position of its sources.
#ifndef SLOTMESH_NODE_SIMD_BIT_OPERATION_H_
#define SLOTMESH_NODE_SIMD_BIT_OPERATION_H_

#include <cstdint>

namespace slotmesh::node {

enum class BitOperation : uint8_t {
  kAnd,
  kOr,
  kXor,
  kNot,    // The bit is clear in the first source. Other sources are ignored.
  kDiff,   // The bit is set in the first source and in none of the others.
  kDiff1,  // The bit is set in any of the others and not in the first.
  kAndOr,  // The bit is set in the first and in any of the others.
  kOne,    // The bit is set in exactly one source.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SIMD_BIT_OPERATION_H_

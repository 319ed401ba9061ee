// How alike two vectors are, for the forms in which vector sets keep them.
//
// Pure; safe from any thread. Vectors are made of whole blocks of 32 bytes, zeros behind their last
// dimension, so that nothing is left over for slow steps. Runs on any processor, faster with AVX2.
#ifndef SLOTMESH_NODE_TYPES_VECTOR_DISTANCE_H_
#define SLOTMESH_NODE_TYPES_VECTOR_DISTANCE_H_

#include <cstddef>
#include <cstdint>

namespace slotmesh::node {

inline constexpr size_t kVectorBlock = 32;
constexpr size_t RoundToVectorBlocks(size_t bytes) {
  return (bytes + kVectorBlock - 1) / kVectorBlock * kVectorBlock;
}

// The vectors are `bytes` long, which is a number of whole blocks; they may start anywhere.
float DotProductOfFloats(const void* a, const void* b, size_t bytes);
float SquaredDistanceOfFloats(const void* a, const void* b, size_t bytes);
// Of signed bytes. REQUIRES: at most kInt8BytesMax, or the sum does not fit.
inline constexpr size_t kInt8BytesMax = 1 << 17;
int32_t DotProductOfInt8(const void* a, const void* b, size_t bytes);
// Bits that differ.
uint64_t HammingDistance(const void* a, const void* b, size_t bytes);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_TYPES_VECTOR_DISTANCE_H_

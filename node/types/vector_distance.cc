#include "node/types/vector_distance.h"

#include "node/simd/kernels.h"

namespace slotmesh::node {

static_assert(kVectorBlock % simd::kDistanceBlock == 0);

float DotProductOfFloats(const void* a, const void* b, size_t bytes) {
  return simd::kKernels.dot_floats(static_cast<const char*>(a), static_cast<const char*>(b), bytes);
}

float SquaredDistanceOfFloats(const void* a, const void* b, size_t bytes) {
  return simd::kKernels.sum_squared_differences(static_cast<const char*>(a),
                                                static_cast<const char*>(b), bytes);
}

int32_t DotProductOfInt8(const void* a, const void* b, size_t bytes) {
  return simd::kKernels.dot_int8(static_cast<const char*>(a), static_cast<const char*>(b), bytes);
}

uint64_t HammingDistance(const void* a, const void* b, size_t bytes) {
  return simd::kKernels.count_differing_bits(static_cast<const char*>(a),
                                             static_cast<const char*>(b), bytes);
}

}  // namespace slotmesh::node

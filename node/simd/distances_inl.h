// The kernels for the distances of vectors. node/simd/kernels.h states what they do, and
// node/simd/kernels.cc includes this file once for each instruction set.
#ifndef SLOTMESH_NODE_SIMD_DISTANCES_INL_H_
#define SLOTMESH_NODE_SIMD_DISTANCES_INL_H_

#include <hwy/highway.h>

#include <bit>
#include <cstddef>
#include <cstdint>

#include "node/simd/bits_inl.h"
#include "node/simd/kernels.h"

HWY_BEFORE_NAMESPACE();
namespace slotmesh::node::simd::HWY_NAMESPACE {

using FloatTag = hn::CappedTag<float, kDistanceBlock / sizeof(float)>;
using Floats = hn::Vec<FloatTag>;
inline constexpr size_t kFloatVectors = kDistanceBlock / sizeof(Floats);

enum class Factors : uint8_t { kOperands, kDifferences };

// Adds the products of one block. The build forbids the compiler to fuse Mul and Add.
template <Factors kFactors>
HWY_INLINE void AddProducts(const char* a, const char* b, Floats (&sums)[kFloatVectors]) {
  const hn::Repartition<uint8_t, FloatTag> bytes;
  for (size_t i = 0; i < kFloatVectors; ++i) {
    const auto left = hn::LoadU(bytes, reinterpret_cast<const uint8_t*>(a) + i * sizeof(Floats));
    const auto right = hn::LoadU(bytes, reinterpret_cast<const uint8_t*>(b) + i * sizeof(Floats));
    Floats x = hn::BitCast(FloatTag(), left);
    Floats y = hn::BitCast(FloatTag(), right);
    if constexpr (kFactors == Factors::kDifferences) x = y = hn::Sub(x, y);
    sums[i] = hn::Add(sums[i], hn::Mul(x, y));
  }
}

template <Factors kFactors>
float SumProducts(const char* a, const char* b, size_t size) {
  const FloatTag tag;
  Floats even[kFloatVectors];
  Floats odd[kFloatVectors];
  for (size_t i = 0; i < kFloatVectors; ++i) even[i] = odd[i] = hn::Zero(tag);
  size_t at = 0;
  for (; at + 2 * kDistanceBlock <= size; at += 2 * kDistanceBlock) {
    AddProducts<kFactors>(a + at, b + at, even);
    AddProducts<kFactors>(a + at + kDistanceBlock, b + at + kDistanceBlock, odd);
  }
  if (at < size) AddProducts<kFactors>(a + at, b + at, even);
  // SumOfLanes adds in an order that depends on the instruction set.
  float sums[kDistanceBlock / sizeof(float)];
  for (size_t i = 0; i < kFloatVectors; ++i) {
    hn::StoreU(hn::Add(even[i], odd[i]), tag, sums + i * hn::MaxLanes(tag));
  }
  return ((sums[0] + sums[1]) + (sums[2] + sums[3])) + ((sums[4] + sums[5]) + (sums[6] + sums[7]));
}

inline int32_t DotInt8(const char* a, const char* b, size_t size) {
  using WideTag = hn::CappedTag<int16_t, kDistanceBlock>;
  const WideTag wide;
  const hn::Rebind<int8_t, WideTag> narrow;
  const hn::Repartition<int32_t, WideTag> tag;
  auto sums = hn::Zero(tag);
  auto more_sums = hn::Zero(tag);
  for (size_t block = 0; block < size; block += kDistanceBlock) {
    for (size_t i = 0; i < kDistanceBlock; i += hn::MaxLanes(wide)) {
      const auto left = hn::LoadU(narrow, reinterpret_cast<const int8_t*>(a + block + i));
      const auto right = hn::LoadU(narrow, reinterpret_cast<const int8_t*>(b + block + i));
      sums = hn::ReorderWidenMulAccumulate(tag, hn::PromoteTo(wide, left),
                                           hn::PromoteTo(wide, right), sums, more_sums);
    }
  }
  return hn::GetLane(hn::SumOfLanes(tag, hn::Add(sums, more_sums)));
}

inline uint64_t CountDifferingBits(const char* a, const char* b, size_t size) {
  // On x86-64 the scalar population count is faster for narrow vectors and for short inputs.
  constexpr size_t kVectorsFrom = HWY_ARCH_X86 ? (kWidth > 16 ? 128 : SIZE_MAX) : kWidth;
  uint64_t count = 0;
  size_t at = 0;
  if (size >= kVectorsFrom) {
    const hn::Repartition<uint64_t, ByteTag> words;
    auto sums = hn::Zero(words);
    for (; at + kWidth <= size; at += kWidth) {
      sums = hn::Add(sums, CountBitsInLanes(hn::Xor(LoadBytes(a + at), LoadBytes(b + at))));
    }
    count = hn::GetLane(hn::SumOfLanes(words, sums));
  }
  for (; at < size; at += kDistanceBlock) {
    for (size_t i = 0; i < kDistanceBlock; i += sizeof(uint64_t)) {
      count += std::popcount(LoadWord(a + at + i) ^ LoadWord(b + at + i));
    }
  }
  return count;
}

}  // namespace slotmesh::node::simd::HWY_NAMESPACE
HWY_AFTER_NAMESPACE();

#endif  // SLOTMESH_NODE_SIMD_DISTANCES_INL_H_

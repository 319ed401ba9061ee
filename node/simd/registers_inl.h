// The kernels for the registers of a HyperLogLog. node/simd/kernels.h states what they do, and
// node/simd/kernels.cc includes this file once for each instruction set.
//
// Byte shuffles work within blocks of 16 bytes. So each block of a vector holds either 16 unpacked
// registers, or their 12 packed bytes and 4 bytes without meaning.
#ifndef SLOTMESH_NODE_SIMD_REGISTERS_INL_H_
#define SLOTMESH_NODE_SIMD_REGISTERS_INL_H_

#include <hwy/highway.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>

#include "node/simd/kernels.h"

HWY_BEFORE_NAMESPACE();
namespace slotmesh::node::simd::HWY_NAMESPACE {

namespace hn = hwy::HWY_NAMESPACE;

using RegisterTag = hn::CappedTag<uint8_t, kRegisterBlock>;
using Registers = hn::Vec<RegisterTag>;
inline constexpr size_t kRegisterLanes = hn::MaxLanes(RegisterTag());
inline constexpr size_t kPackedLanes = kRegisterLanes / 4 * 3;

// Reads 4 bytes more than the packed registers have.
template <typename Tag>
HWY_INLINE hn::Vec<Tag> LoadPacked(Tag tag, const uint8_t* packed) {
  if constexpr (hn::MaxLanes(Tag()) == 16) {
    return hn::LoadU(tag, packed);
  } else {
    const hn::Half<Tag> half;
    return hn::Combine(tag, LoadPacked(half, packed + hn::MaxLanes(half) / 4 * 3),
                       LoadPacked(half, packed));
  }
}

// Overwrites 4 bytes more than the packed registers have.
template <typename Tag>
HWY_INLINE void StorePacked(hn::Vec<Tag> vector, Tag tag, uint8_t* packed) {
  if constexpr (hn::MaxLanes(Tag()) == 16) {
    hn::StoreU(vector, tag, packed);
  } else {
    const hn::Half<Tag> half;
    StorePacked(hn::LowerHalf(half, vector), half, packed);
    StorePacked(hn::UpperHalf(half, vector), half, packed + hn::MaxLanes(half) / 4 * 3);
  }
}

using PairTag = hn::Repartition<uint16_t, RegisterTag>;
using Pairs = hn::Vec<PairTag>;

// Gives each 16-bit lane the two bytes that hold a pair of registers. The pair starts at bit 0 in
// even lanes and at bit 4 in odd lanes. Reads as much as LoadPacked.
HWY_INLINE Pairs LoadPairs(const uint8_t* packed) {
  const RegisterTag tag;
  alignas(16) static constexpr uint8_t kSpread[] = {0, 1, 1, 2, 3, 4,  4,  5,
                                                    6, 7, 7, 8, 9, 10, 10, 11};
  return hn::BitCast(PairTag(),
                     hn::TableLookupBytes(LoadPacked(tag, packed), hn::LoadDup128(tag, kSpread)));
}

// LoadPairs for the last vector, behind which nothing may be read.
HWY_INLINE Pairs LoadLastPairs(const uint8_t* packed) {
  uint8_t padded[kRegisterLanes] = {};
  std::memcpy(padded, packed, kPackedLanes);
  return LoadPairs(padded);
}

HWY_INLINE Pairs Alternating(uint16_t even, uint16_t odd) {
  const hn::Repartition<uint32_t, RegisterTag> quads;
  return hn::BitCast(PairTag(), hn::Set(quads, even | uint32_t{odd} << 16));
}

HWY_INLINE void MergeVector(Pairs loaded, uint8_t* registers) {
  const RegisterTag tag;
  const PairTag pairs;
  // The multiplication moves all pairs to bit 4.
  const Pairs pair = hn::Mul(loaded, Alternating(16, 1));
  const auto low = hn::And(hn::ShiftRight<4>(pair), hn::Set(pairs, 0x003f));
  const auto both = hn::OrAnd(low, hn::ShiftRight<2>(pair), hn::Set(pairs, 0x3f00));
  hn::StoreU(hn::Max(hn::BitCast(tag, both), hn::LoadU(tag, registers)), tag, registers);
}

inline void MergeRegisters(const uint8_t* packed, std::span<uint8_t> registers) {
  uint8_t* const last = registers.data() + registers.size() - kRegisterLanes;
  for (uint8_t* at = registers.data(); at < last; at += kRegisterLanes, packed += kPackedLanes) {
    MergeVector(LoadPairs(packed), at);
  }
  MergeVector(LoadLastPairs(packed), last);
}

// Masks isolate the registers where LoadPairs has put them, so they are compared without shifts.
// Overwrites as much as StorePacked.
template <size_t kVectors, Pairs kLoad(const uint8_t*)>
HWY_INLINE void UniteStep(std::span<const uint8_t* const> sources, size_t at, uint8_t* packed) {
  const RegisterTag tag;
  Pairs low[kVectors];
  Pairs high[kVectors];
  for (size_t i = 0; i < kVectors; ++i) low[i] = high[i] = hn::Zero(PairTag());
  for (const uint8_t* const source : sources) {
    for (size_t i = 0; i < kVectors; ++i) {
      const Pairs pairs = kLoad(source + at + i * kPackedLanes);
      low[i] = hn::Max(low[i], hn::And(pairs, Alternating(0x003f, 0x03f0)));
      high[i] = hn::Max(high[i], hn::And(pairs, Alternating(0x0fc0, 0xfc00)));
    }
  }
  // Two neighbouring lanes each hold half of the byte that LoadPairs has repeated.
  alignas(16) static constexpr uint8_t kLowHalves[] = {0,  1,  3,  4,  5, 7, 8, 9,
                                                       11, 12, 13, 15, 0, 0, 0, 0};
  alignas(16) static constexpr uint8_t kHighHalves[] = {0,  2,  3,  4,  6, 7, 8, 10,
                                                        11, 12, 14, 15, 0, 0, 0, 0};
  for (size_t i = 0; i < kVectors; ++i) {
    const Registers both = hn::BitCast(tag, hn::Or(low[i], high[i]));
    StorePacked(hn::Or(hn::TableLookupBytes(both, hn::LoadDup128(tag, kLowHalves)),
                       hn::TableLookupBytes(both, hn::LoadDup128(tag, kHighHalves))),
                tag, packed + i * kPackedLanes);
  }
}

inline void UniteRegisters(std::span<const uint8_t* const> sources, std::span<uint8_t> result) {
  constexpr size_t kVectors = 4;
  const size_t last = result.size() - kPackedLanes;
  size_t at = 0;
  for (; at + kVectors * kPackedLanes <= last; at += kVectors * kPackedLanes) {
    UniteStep<kVectors, LoadPairs>(sources, at, &result[at]);
  }
  for (; at < last; at += kPackedLanes) UniteStep<1, LoadPairs>(sources, at, &result[at]);
  uint8_t padded[kRegisterLanes];
  UniteStep<1, LoadLastPairs>(sources, last, padded);
  std::memcpy(&result[last], padded, kPackedLanes);
}

HWY_INLINE void PackVector(const uint8_t* registers, uint8_t* packed) {
  const RegisterTag tag;
  const hn::Repartition<uint32_t, RegisterTag> quads;
  alignas(16) static constexpr uint8_t kGather[] = {0,  1,  2,  4,  5, 6, 8, 9,
                                                    10, 12, 13, 14, 0, 0, 0, 0};
  // Each 32-bit lane closes the gaps within its two pairs, and then the gap between them.
  const auto loose = hn::BitCast(quads, hn::LoadU(tag, registers));
  const auto pairs = hn::OrAnd(hn::And(loose, hn::Set(quads, 0x003f003f)), hn::ShiftRight<2>(loose),
                               hn::Set(quads, 0x0fc00fc0));
  const auto tight = hn::OrAnd(hn::And(pairs, hn::Set(quads, 0x000fff)), hn::ShiftRight<4>(pairs),
                               hn::Set(quads, 0xfff000));
  StorePacked(hn::TableLookupBytes(hn::BitCast(tag, tight), hn::LoadDup128(tag, kGather)), tag,
              packed);
}

inline void PackRegisters(std::span<const uint8_t> registers, uint8_t* packed) {
  const uint8_t* const last = registers.data() + registers.size() - kRegisterLanes;
  for (const uint8_t* at = registers.data(); at < last;
       at += kRegisterLanes, packed += kPackedLanes) {
    PackVector(at, packed);
  }
  uint8_t padded[kRegisterLanes];
  PackVector(last, padded);
  std::memcpy(packed, padded, kPackedLanes);
}

HWY_INLINE size_t LowestRegister(std::span<const uint8_t> registers) {
  const RegisterTag tag;
  Registers lowest = hn::Set(tag, UINT8_MAX);
  for (size_t at = 0; at < registers.size(); at += kRegisterLanes) {
    lowest = hn::Min(lowest, hn::LoadU(tag, &registers[at]));
  }
  uint8_t lanes[kRegisterLanes];
  hn::StoreU(lowest, tag, lanes);
  uint8_t value = UINT8_MAX;
  for (const uint8_t lane : lanes) value = std::min(value, lane);
  return value;
}

// The number of values that one pass counts. Their counters and constants fit 16 vector registers.
inline constexpr size_t kValuesInPass = 6;

// Counts the registers with the values from `first` on, and returns how many it found.
// REQUIRES: at most 255 vectors, because each lane counts in a byte.
HWY_INLINE size_t CountValues(std::span<const uint8_t> registers, size_t first,
                              std::span<int, kRegisterValues> histogram) {
  const RegisterTag tag;
  const hn::Repartition<uint64_t, RegisterTag> words;
  Registers counts[kValuesInPass];
  for (Registers& count : counts) count = hn::Zero(tag);
  for (size_t at = 0; at < registers.size(); at += kRegisterLanes) {
    const Registers vector = hn::LoadU(tag, &registers[at]);
    for (size_t i = 0; i < kValuesInPass; ++i) {
      const auto equal = hn::Eq(vector, hn::Set(tag, static_cast<uint8_t>(first + i)));
      counts[i] = hn::Sub(counts[i], hn::VecFromMask(tag, equal));
    }
  }
  size_t found = 0;
  for (size_t i = 0; i < kValuesInPass; ++i) {
    const uint64_t count = hn::GetLane(hn::SumOfLanes(words, hn::SumsOf8(counts[i])));
    if (first + i < kRegisterValues) histogram[first + i] += static_cast<int>(count);
    found += count;
  }
  return found;
}

// The registers of a real HyperLogLog lie within about 15 neighbouring values. So a few passes of
// comparisons cost less than an increment in memory for each register.
inline void CountRegisters(std::span<const uint8_t> registers,
                           std::span<int, kRegisterValues> histogram) {
  constexpr size_t kPartSize = 128 * kRegisterLanes;
  for (size_t at = 0; at < registers.size(); at += kPartSize) {
    const auto part = registers.subspan(at, HWY_MIN(kPartSize, registers.size() - at));
    size_t left = part.size();
    for (size_t value = LowestRegister(part); left > 0 && value < kRegisterValues;
         value += kValuesInPass) {
      left -= CountValues(part, value, histogram);
    }
  }
}

}  // namespace slotmesh::node::simd::HWY_NAMESPACE
HWY_AFTER_NAMESPACE();

#endif  // SLOTMESH_NODE_SIMD_REGISTERS_INL_H_

// The kernels for strings of bits. node/simd/kernels.h states what they do, and
// node/simd/kernels.cc includes this file once for each instruction set.
#ifndef SLOTMESH_NODE_SIMD_BITS_INL_H_
#define SLOTMESH_NODE_SIMD_BITS_INL_H_

#include <hwy/highway.h>

#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>
#include <string_view>

#include "node/simd/bit_operation.h"

HWY_BEFORE_NAMESPACE();
namespace slotmesh::node::simd::HWY_NAMESPACE {

namespace hn = hwy::HWY_NAMESPACE;

using ByteTag = hn::ScalableTag<uint8_t>;
using Bytes = hn::Vec<ByteTag>;
inline constexpr size_t kWidth = hn::MaxLanes(ByteTag());

HWY_INLINE Bytes LoadBytes(const char* at) {
  return hn::LoadU(ByteTag(), reinterpret_cast<const uint8_t*>(at));
}

HWY_INLINE uint64_t LoadWord(const char* at) {
  uint64_t word;
  std::memcpy(&word, at, sizeof(word));
  return word;
}

// Long loops start at an aligned address, because an access that spans two cache lines costs two.
HWY_INLINE size_t BytesToAlignment(const char* at) {
  return -reinterpret_cast<uintptr_t>(at) % kWidth;
}

// --- Counting. ---

HWY_INLINE uint64_t CountBitsByWords(const char* at, const char* end) {
  uint64_t count = 0;
  for (; end - at >= 8; at += 8) count += std::popcount(LoadWord(at));
  for (; at < end; ++at) count += std::popcount(static_cast<uint8_t>(*at));
  return count;
}

HWY_INLINE auto CountBitsInLanes(Bytes bytes) { return hn::SumsOf8(hn::PopulationCount(bytes)); }

// Adds 2^kLevels vectors to a binary counter for each bit position, and returns the carry out of
// it. digits[i] holds the counters' digits of weight 2^i. This is the Harley-Seal method (Mula,
// Kurz and Lemire, arXiv:1611.07612): only the carry needs a population count.
template <int kLevels>
HWY_INLINE Bytes AddToCounters(const char* at, Bytes* digits) {
  if constexpr (kLevels == 0) {
    return LoadBytes(at);
  } else {
    const Bytes a = AddToCounters<kLevels - 1>(at, digits);
    const Bytes b = AddToCounters<kLevels - 1>(at + (kWidth << (kLevels - 1)), digits);
    const Bytes differ = hn::Xor(a, b);
    Bytes& digit = digits[kLevels - 1];
    // The carry is `digit` where a and b differ, and `a` elsewhere. IfVecThenElse would select
    // whole bytes on some instruction sets.
    const Bytes carry = hn::Xor(a, hn::And(differ, hn::Xor(a, digit)));
    digit = hn::Xor(digit, differ);
    return carry;
  }
}

inline uint64_t CountBits(std::string_view bytes) {
  constexpr int kLevels = 4;
  constexpr ptrdiff_t kStep = kWidth << kLevels;
  constexpr ptrdiff_t kVectorsFrom = 256;
  const char* at = bytes.data();
  const char* const end = at + bytes.size();
  if (end - at < kVectorsFrom) return CountBitsByWords(at, end);
  const hn::Repartition<uint64_t, ByteTag> words;
  auto sums = hn::Zero(words);
  uint64_t head = 0;
  if (end - at >= 2 * kStep) {
    const char* const aligned = at + BytesToAlignment(at);
    head = CountBitsByWords(at, aligned);
    Bytes digits[kLevels];
    for (Bytes& digit : digits) digit = hn::Zero(ByteTag());
    for (at = aligned; end - at >= kStep; at += kStep) {
      sums = hn::Add(sums, CountBitsInLanes(AddToCounters<kLevels>(at, digits)));
    }
    for (int level = kLevels - 1; level >= 0; --level) {
      sums = hn::Add(hn::Add(sums, sums), CountBitsInLanes(digits[level]));
    }
  }
  for (; end - at >= ptrdiff_t{kWidth}; at += kWidth) {
    sums = hn::Add(sums, CountBitsInLanes(LoadBytes(at)));
  }
  return head + hn::GetLane(hn::SumOfLanes(words, sums)) + CountBitsByWords(at, end);
}

// --- Searching. ---

template <size_t kVectors>
HWY_INLINE bool AllEqual(const char* at, Bytes wanted) {
  const ByteTag tag;
  Bytes differing = hn::Zero(tag);
  for (size_t i = 0; i < kVectors; ++i) {
    differing = hn::Or(differing, hn::Xor(LoadBytes(at + i * kWidth), wanted));
  }
  return hn::AllTrue(tag, hn::Eq(differing, hn::Zero(tag)));
}

inline size_t CountLeading(std::string_view bytes, uint8_t byte) {
  constexpr size_t kVectors = 4;
  const char* const data = bytes.data();
  const size_t size = bytes.size();
  const Bytes wanted = hn::Set(ByteTag(), byte);
  size_t at = 0;
  if (size >= kWidth && AllEqual<1>(data, wanted)) {
    at = 1 + BytesToAlignment(data + 1);
    while (at + kVectors * kWidth <= size && AllEqual<kVectors>(data + at, wanted)) {
      at += kVectors * kWidth;
    }
    while (at + kWidth <= size && AllEqual<1>(data + at, wanted)) at += kWidth;
  }
  static_assert(std::endian::native == std::endian::little);
  for (; at + 8 <= size; at += 8) {
    const uint64_t differing = LoadWord(data + at) ^ (byte * uint64_t{0x0101010101010101});
    if (differing != 0) return at + std::countr_zero(differing) / 8;
  }
  while (at < size && static_cast<uint8_t>(data[at]) == byte) ++at;
  return at;
}

// --- Combining. ---

// Loads the vectors at offset `at`, with zeros for the bytes that the source lacks.
template <size_t kVectors>
HWY_INLINE void LoadPadded(std::string_view source, size_t at, Bytes (&vectors)[kVectors]) {
  if (HWY_LIKELY(at + sizeof(vectors) <= source.size())) {
    for (size_t i = 0; i < kVectors; ++i) vectors[i] = LoadBytes(source.data() + at + i * kWidth);
  } else if (at >= source.size()) {
    for (Bytes& vector : vectors) vector = hn::Zero(ByteTag());
  } else {
    char padded[sizeof(vectors)] = {};
    std::memcpy(padded, source.data() + at, source.size() - at);
    for (size_t i = 0; i < kVectors; ++i) vectors[i] = LoadBytes(padded + i * kWidth);
  }
}

// Folds one further source into `first` and `others`, which start as the first source and as zero.
template <BitOperation kOperation>
HWY_INLINE void Fold(Bytes next, Bytes& first, Bytes& others) {
  if constexpr (kOperation == BitOperation::kAnd) {
    first = hn::And(first, next);
  } else if constexpr (kOperation == BitOperation::kOr) {
    first = hn::Or(first, next);
  } else if constexpr (kOperation == BitOperation::kXor) {
    first = hn::Xor(first, next);
  } else if constexpr (kOperation == BitOperation::kOne) {
    // Here `first` collects the bits that occur at all, and `others` those that occur again.
    others = hn::OrAnd(others, first, next);
    first = hn::Or(first, next);
  } else {
    others = hn::Or(others, next);
  }
}

template <BitOperation kOperation>
HWY_INLINE Bytes Finish(Bytes first, Bytes others) {
  if (kOperation == BitOperation::kNot) return hn::Not(first);
  if (kOperation == BitOperation::kDiff1) return hn::AndNot(first, others);
  if (kOperation == BitOperation::kAndOr) return hn::And(first, others);
  if (kOperation == BitOperation::kDiff || kOperation == BitOperation::kOne) {
    return hn::AndNot(others, first);
  }
  return first;
}

// Writes the result's vectors at offset `at` to `to`.
template <BitOperation kOperation, size_t kVectors>
HWY_INLINE void CombineStep(std::span<const std::string_view> sources, size_t at, char* to) {
  Bytes first[kVectors];
  Bytes others[kVectors];
  LoadPadded(sources[0], at, first);
  for (Bytes& vector : others) vector = hn::Zero(ByteTag());
  for (const std::string_view source : sources.subspan(1)) {
    Bytes next[kVectors];
    LoadPadded(source, at, next);
    for (size_t i = 0; i < kVectors; ++i) Fold<kOperation>(next[i], first[i], others[i]);
  }
  for (size_t i = 0; i < kVectors; ++i) {
    hn::StoreU(Finish<kOperation>(first[i], others[i]), ByteTag(),
               reinterpret_cast<uint8_t*>(to + i * kWidth));
  }
}

template <BitOperation kOperation>
void CombineAll(std::span<const std::string_view> sources, std::span<char> result) {
  constexpr size_t kVectors = 4;
  char* const to = result.data();
  const size_t size = result.size();
  if (size < kWidth) {
    char whole[kWidth];
    CombineStep<kOperation, 1>(sources, 0, whole);
    if (size > 0) std::memcpy(to, whole, size);
    return;
  }
  // The first and the last vector overlap their neighbours, so that all others are aligned.
  CombineStep<kOperation, 1>(sources, 0, to);
  size_t at = 1 + BytesToAlignment(to + 1);
  for (; at + kVectors * kWidth <= size; at += kVectors * kWidth) {
    CombineStep<kOperation, kVectors>(sources, at, to + at);
  }
  for (; at < size; at += kWidth) {
    at = HWY_MIN(at, size - kWidth);
    CombineStep<kOperation, 1>(sources, at, to + at);
  }
}

inline void CombineBits(BitOperation operation, std::span<const std::string_view> sources,
                        std::span<char> result) {
  switch (operation) {
    case BitOperation::kAnd:
      return CombineAll<BitOperation::kAnd>(sources, result);
    case BitOperation::kOr:
      return CombineAll<BitOperation::kOr>(sources, result);
    case BitOperation::kXor:
      return CombineAll<BitOperation::kXor>(sources, result);
    case BitOperation::kNot:
      return CombineAll<BitOperation::kNot>(sources.first(1), result);
    case BitOperation::kDiff:
      return CombineAll<BitOperation::kDiff>(sources, result);
    case BitOperation::kDiff1:
      return CombineAll<BitOperation::kDiff1>(sources, result);
    case BitOperation::kAndOr:
      return CombineAll<BitOperation::kAndOr>(sources, result);
    case BitOperation::kOne:
      return CombineAll<BitOperation::kOne>(sources, result);
  }
}

}  // namespace slotmesh::node::simd::HWY_NAMESPACE
HWY_AFTER_NAMESPACE();

#endif  // SLOTMESH_NODE_SIMD_BITS_INL_H_

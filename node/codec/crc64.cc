#include "node/codec/crc64.h"

#include <array>
#include <bit>
#include <cstddef>
#include <cstring>

#if defined(__x86_64__)
#include <immintrin.h>
#endif

namespace slotmesh::node {
namespace {

static_assert(std::endian::native == std::endian::little);

constexpr size_t kSlices = 16;
// 0xad93d23594c935a9 with its bits in reverse order.
constexpr uint64_t kReflectedPolynomial = 0x95ac9329ac4bc9b5;

using Tables = std::array<std::array<uint64_t, 256>, kSlices>;

// Multiplies by x^`exponent` modulo the polynomial. The top bit is the coefficient of x^0.
constexpr uint64_t TimesPowerOfX(uint64_t value, size_t exponent) {
  for (; exponent > 0; --exponent)
    value = (value >> 1) ^ ((value & 1) != 0 ? kReflectedPolynomial : 0);
  return value;
}

// tables[k][b]: what byte b does to the checksum k bytes later.
constexpr Tables MakeTables() {
  Tables tables{};
  for (uint64_t b = 0; b < 256; ++b) {
    tables[0][b] = TimesPowerOfX(b, 8);
  }
  for (size_t k = 1; k < kSlices; ++k) {
    for (size_t b = 0; b < 256; ++b) {
      const uint64_t before = tables[k - 1][b];
      tables[k][b] = (before >> 8) ^ tables[0][before & 0xff];
    }
  }
  return tables;
}

constexpr Tables kTables = MakeTables();

uint64_t Load64(const char* p) {
  uint64_t value;
  std::memcpy(&value, p, sizeof(value));
  return value;
}

// The effect of 8 bytes that end `after` bytes before the checksum is taken.
uint64_t Slice8(uint64_t word, size_t after) {
  uint64_t crc = 0;
#pragma GCC unroll 8
  for (size_t i = 0; i < 8; ++i) crc ^= kTables[after + 7 - i][(word >> (8 * i)) & 0xff];
  return crc;
}

#if defined(__x86_64__)
// Independent lanes of 16 bytes hide the latency of the multiplication.
constexpr size_t kFoldLanes = 4;
constexpr size_t kFoldBytes = kFoldLanes * sizeof(__m128i);

// Returns 16 bytes that affect the checksum as `block` does, if they stand kDistance bytes later.
// See Gopal et al., "Fast CRC Computation for Generic Polynomials Using PCLMULQDQ Instruction".
// A product of reflected operands lacks one shift, so the exponents are one lower.
template <size_t kDistance>
[[gnu::target("pclmul")]] __m128i Fold(__m128i block) {
  constexpr uint64_t kOne = uint64_t{1} << 63;
  constexpr auto kFirstHalf = static_cast<int64_t>(TimesPowerOfX(kOne, 8 * kDistance + 63));
  constexpr auto kSecondHalf = static_cast<int64_t>(TimesPowerOfX(kOne, 8 * kDistance - 1));
  const __m128i factors = _mm_set_epi64x(kSecondHalf, kFirstHalf);
  return _mm_clmulepi64_si128(block, factors, 0x00) ^ _mm_clmulepi64_si128(block, factors, 0x11);
}

// REQUIRES: `size` is a positive multiple of kFoldBytes.
[[gnu::target("pclmul")]] uint64_t FoldedCrc64(uint64_t crc, const char* bytes, size_t size) {
  __m128i lanes[kFoldLanes];
  std::memcpy(lanes, bytes, kFoldBytes);
  lanes[0] ^= _mm_cvtsi64_si128(static_cast<int64_t>(crc));
  for (size_t at = kFoldBytes; at < size; at += kFoldBytes) {
    __m128i next[kFoldLanes];
    std::memcpy(next, bytes + at, kFoldBytes);
    for (size_t i = 0; i < kFoldLanes; ++i) lanes[i] = Fold<kFoldBytes>(lanes[i]) ^ next[i];
  }
  const __m128i last = Fold<48>(lanes[0]) ^ Fold<32>(lanes[1]) ^ Fold<16>(lanes[2]) ^ lanes[3];
  return Slice8(last[0], 8) ^ Slice8(last[1], 0);
}
#endif

}  // namespace

uint64_t Crc64(uint64_t crc, std::string_view bytes) {
#if defined(__x86_64__)
  if (bytes.size() >= kFoldBytes && __builtin_cpu_supports("pclmul")) {
    const size_t folded = bytes.size() / kFoldBytes * kFoldBytes;
    crc = FoldedCrc64(crc, bytes.data(), folded);
    bytes.remove_prefix(folded);
  }
#endif
  const char* p = bytes.data();
  size_t left = bytes.size();
  for (; left >= kSlices; left -= kSlices, p += kSlices) {
    crc = Slice8(Load64(p) ^ crc, 8) ^ Slice8(Load64(p + 8), 0);
  }
  for (; left > 0; --left, ++p) {
    crc = kTables[0][(crc ^ static_cast<unsigned char>(*p)) & 0xff] ^ (crc >> 8);
  }
  return crc;
}

}  // namespace slotmesh::node

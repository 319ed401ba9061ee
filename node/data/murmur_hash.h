// MurmurHash2 by Austin Appleby (public domain). The stored formats of HyperLogLogs and sketches
// prescribe it. Anyone can compute collisions, so hash tables use node/data/hash.h instead.
#ifndef SLOTMESH_NODE_DATA_MURMUR_HASH_H_
#define SLOTMESH_NODE_DATA_MURMUR_HASH_H_

#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>

namespace slotmesh::node {

template <typename Word>
Word LoadLittleEndian(const char* bytes) {
  static_assert(std::endian::native == std::endian::little);
  Word word;
  std::memcpy(&word, bytes, sizeof(word));
  return word;
}

namespace murmur_internal {

// Reads one to seven bytes as a number. Overlapping loads avoid a call of memcpy.
inline uint64_t LoadTail(std::string_view tail) {
  const size_t size = tail.size();
  if (size >= 4) {
    const uint64_t high = LoadLittleEndian<uint32_t>(tail.data() + size - 4);
    return LoadLittleEndian<uint32_t>(tail.data()) | high << 8 * (size - 4);
  }
  const auto byte = [tail](size_t at) {
    return uint64_t{static_cast<uint8_t>(tail[at])} << 8 * at;
  };
  return byte(0) | byte(size / 2) | byte(size - 1);
}

}  // namespace murmur_internal

inline constexpr uint64_t kMurmurMultiplier64 = 0xc6a4a7935bd1e995;
inline constexpr uint32_t kMurmurMultiplier32 = 0x5bd1e995;

inline uint64_t MurmurHash64A(std::string_view bytes, uint64_t seed) {
  constexpr int kShift = 47;
  uint64_t hash = seed ^ (bytes.size() * kMurmurMultiplier64);
  for (; bytes.size() >= 8; bytes.remove_prefix(8)) {
    uint64_t word = LoadLittleEndian<uint64_t>(bytes.data()) * kMurmurMultiplier64;
    word ^= word >> kShift;
    hash = (hash ^ (word * kMurmurMultiplier64)) * kMurmurMultiplier64;
  }
  if (!bytes.empty()) hash = (hash ^ murmur_internal::LoadTail(bytes)) * kMurmurMultiplier64;
  hash ^= hash >> kShift;
  hash *= kMurmurMultiplier64;
  return hash ^ (hash >> kShift);
}

inline uint32_t MurmurHash32(std::string_view bytes, uint32_t seed) {
  uint32_t hash = seed ^ static_cast<uint32_t>(bytes.size());
  for (; bytes.size() >= 4; bytes.remove_prefix(4)) {
    uint32_t word = LoadLittleEndian<uint32_t>(bytes.data()) * kMurmurMultiplier32;
    word ^= word >> 24;
    hash = (hash * kMurmurMultiplier32) ^ (word * kMurmurMultiplier32);
  }
  if (!bytes.empty()) {
    hash = (hash ^ static_cast<uint32_t>(murmur_internal::LoadTail(bytes))) * kMurmurMultiplier32;
  }
  hash ^= hash >> 13;
  hash *= kMurmurMultiplier32;
  return hash ^ (hash >> 15);
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DATA_MURMUR_HASH_H_

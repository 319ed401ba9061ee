// SipHash-1-3 (Aumasson and Bernstein, "SipHash: a fast short-input PRF", 2012). Pure.
#ifndef SLOTMESH_NODE_SKETCHES_SIP_HASH_H_
#define SLOTMESH_NODE_SKETCHES_SIP_HASH_H_

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace slotmesh::node {

inline constexpr size_t kSipKeyBytes = 16;

// Hashes the length of `bytes` in eight bytes and then the bytes, as Rust does for a slice.
// REQUIRES: `key` has kSipKeyBytes.
uint64_t SipHashOfSlice(std::string_view key, std::string_view bytes);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SKETCHES_SIP_HASH_H_

// Little-endian numbers and byte strings with a length, for frames and records. Pure functions.
#ifndef SLOTMESH_NODE_CLUSTER_LINK_LITTLE_ENDIAN_H_
#define SLOTMESH_NODE_CLUSTER_LINK_LITTLE_ENDIAN_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "slots/base/varint.h"

namespace slotmesh::node {

inline void AppendU64(std::string* out, uint64_t value) {
  for (int shift = 0; shift < 64; shift += 8) *out += static_cast<char>(value >> shift);
}

// REQUIRES: bytes.size() >= 8.
inline uint64_t LoadU64(std::string_view bytes) {
  uint64_t value = 0;
  for (int i = 0; i < 8; ++i) value |= uint64_t{static_cast<uint8_t>(bytes[i])} << (8 * i);
  return value;
}

// Appends the length as a varint, and then the bytes.
inline void AppendBytes(std::string* out, std::string_view bytes) {
  AppendVarint(out, bytes.size());
  *out += bytes;
}

// Takes a varint length and as many bytes.
inline std::optional<std::string_view> TakeBytes(std::string_view* bytes) {
  const std::optional<uint64_t> length = TakeVarint(bytes);
  if (!length || *length > bytes->size()) return std::nullopt;
  const std::string_view taken = bytes->substr(0, *length);
  bytes->remove_prefix(*length);
  return taken;
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_LINK_LITTLE_ENDIAN_H_

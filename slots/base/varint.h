// Unsigned LEB128: seven bits a byte, lowest first, and the high bit is set if more bytes follow.
// The ledger's files and the frames between nodes use it. Pure functions.
#ifndef SLOTMESH_SLOTS_BASE_VARINT_H_
#define SLOTMESH_SLOTS_BASE_VARINT_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace slotmesh {

inline constexpr size_t kVarintBytesMax = 10;

inline void AppendVarint(std::string* out, uint64_t value) {
  for (; value >= 0x80; value >>= 7) *out += static_cast<char>(value | 0x80);
  *out += static_cast<char>(value);
}

// Removes a varint from the front of `bytes`. It need not have the shortest form. Returns nothing,
// and removes nothing, if the varint is cut off or has more than 64 bits.
inline std::optional<uint64_t> TakeVarint(std::string_view* bytes) {
  uint64_t value = 0;
  for (size_t i = 0; i < kVarintBytesMax && i < bytes->size(); ++i) {
    const auto byte = static_cast<uint8_t>((*bytes)[i]);
    if (i == kVarintBytesMax - 1 && byte > 1) return std::nullopt;
    value |= uint64_t{byte & 0x7fU} << (7 * i);
    if ((byte & 0x80) == 0) {
      bytes->remove_prefix(i + 1);
      return value;
    }
  }
  return std::nullopt;
}

}  // namespace slotmesh

#endif  // SLOTMESH_SLOTS_BASE_VARINT_H_

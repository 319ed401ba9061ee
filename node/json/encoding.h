// The form of JSON values in memory. Pure functions.
//
// An *encoded* value is a tag and its payload, without alignment. A *packed* value is encoded
// without any pointer. A packed array is followed by its elements, and a packed object by a name
// and a value for each member. A container that outgrows kPackedBytesMax becomes a Branch
// (branch.h), so a lookup scans, and an edit copies, at most that many bytes.
#ifndef SLOTMESH_NODE_JSON_ENCODING_H_
#define SLOTMESH_NODE_JSON_ENCODING_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>

namespace slotmesh::node::json {

// A tag below kNull is the length of a string that needs no escapes in JSON text.
enum class Tag : uint8_t {
  kNull = 0x80,
  kFalse,
  kTrue,
  kInt8,
  kInt16,
  kInt32,
  kInt64,
  kUint64,  // Above INT64_MAX.
  kString,  // Any other string, behind a length of 32 bits.
  kArray,   // A ContainerHead follows.
  kObject,  // A ContainerHead follows.
  kBlock,   // A pointer to an allocation with one packed value.
  kBranch,  // A pointer to a Branch.
  kFloat,   // A double that a float holds exactly.
  kDouble,
  kDecimal,  // kDecimal + n: the double nearest to an int32 divided by 10^n.
};

struct ContainerHead {
  uint16_t bytes;  // Including the tag and this head.
  uint16_t count;
};

inline constexpr size_t kPackedBytesMax = 1024;
inline constexpr size_t kShortStringMax = static_cast<size_t>(Tag::kNull) - 1;
inline constexpr size_t kHeadBytes = 1 + sizeof(ContainerHead);  // Also of a kString.
// A *cell* is an encoded value of at most this size. Any number or pointer fits.
inline constexpr size_t kCellBytesMax = 9;
// 10^22 is the largest power of ten that a double holds exactly.
inline constexpr int kDecimalScaleMax = 22;

inline Tag TagOf(const char* encoded) { return static_cast<Tag>(*encoded); }

inline Tag DecimalTag(int scale) {
  return static_cast<Tag>(static_cast<int>(Tag::kDecimal) + scale);
}
inline int DecimalScale(Tag tag) { return static_cast<int>(tag) - static_cast<int>(Tag::kDecimal); }

template <typename T>
T PayloadOf(const char* encoded) {
  T payload;
  std::memcpy(&payload, encoded + 1, sizeof(T));  // NOLINT(bugprone-sizeof-expression)
  return payload;
}

template <typename T>
void Encode(Tag tag, T payload, char* out) {
  *out = static_cast<char>(tag);
  std::memcpy(out + 1, &payload, sizeof(T));  // NOLINT(bugprone-sizeof-expression)
}

// Indexed by the tag. It is 0 where the payload has the size.
inline constexpr std::array<uint8_t, 256> kFixedSizes = [] {
  std::array<uint8_t, 256> sizes = {};
  for (size_t tag = 0; tag < sizes.size(); ++tag)
    sizes[tag] = 1 + (static_cast<Tag>(tag) < Tag::kNull ? tag : sizeof(int32_t));
  const auto set = [&](std::initializer_list<Tag> tags, uint8_t size) {
    for (const Tag tag : tags) sizes[static_cast<size_t>(tag)] = size;
  };
  set({Tag::kString, Tag::kArray, Tag::kObject}, 0);
  set({Tag::kNull, Tag::kFalse, Tag::kTrue}, 1);
  set({Tag::kInt8}, 2);
  set({Tag::kInt16}, 3);
  set({Tag::kInt64, Tag::kUint64, Tag::kDouble, Tag::kBlock, Tag::kBranch}, kCellBytesMax);
  return sizes;
}();

inline size_t EncodedSize(const char* encoded) {
  if (const size_t size = kFixedSizes[static_cast<uint8_t>(*encoded)]) return size;
  if (TagOf(encoded) == Tag::kString) return kHeadBytes + PayloadOf<uint32_t>(encoded);
  return PayloadOf<ContainerHead>(encoded).bytes;
}

// Spares the most frequent sizes, those of numbers and pointers, a call of memcpy.
inline void CopyCell(const char* cell, size_t size, char* out) {
  if (size == 1 + sizeof(uint32_t)) return Encode(TagOf(cell), PayloadOf<uint32_t>(cell), out);
  if (size == 1 + sizeof(uint64_t)) return Encode(TagOf(cell), PayloadOf<uint64_t>(cell), out);
  std::memcpy(out, cell, size);
}

constexpr bool NeedsEscape(char c) {
  return static_cast<uint8_t>(c) < ' ' || c == '"' || c == '\\';
}

// The number of leading bytes that need no escape. It tests eight bytes at a time.
inline size_t PlainPrefix(std::string_view text) {
  constexpr uint64_t kEach = 0x0101010101010101;
  const auto below = [](uint64_t word, uint8_t bound) { return (word - kEach * bound) & ~word; };
  size_t size = 0;
  for (uint64_t word = 0; size + sizeof(word) <= text.size(); size += sizeof(word)) {
    std::memcpy(&word, text.data() + size, sizeof(word));
    const uint64_t found =
        below(word, ' ') | below(word ^ (kEach * '"'), 1) | below(word ^ (kEach * '\\'), 1);
    if ((found & (kEach << 7)) != 0) break;
  }
  while (size < text.size() && !NeedsEscape(text[size])) ++size;
  return size;
}

// Returns the size. REQUIRES: room for kHeadBytes and the text, which is shorter than 4 GiB.
inline size_t EncodeString(std::string_view text, char* out) {
  if (text.size() <= kShortStringMax && PlainPrefix(text) == text.size()) {
    *out = static_cast<char>(text.size());
    return 1 + text.copy(out + 1, text.size());
  }
  Encode(Tag::kString, static_cast<uint32_t>(text.size()), out);
  return kHeadBytes + text.copy(out + kHeadBytes, text.size());
}

}  // namespace slotmesh::node::json

#endif  // SLOTMESH_NODE_JSON_ENCODING_H_

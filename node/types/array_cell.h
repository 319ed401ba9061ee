// ArrayCell: what an array has at one index, in 8 bytes: nothing, the text of an integer of up to
// 62 bits, a text of up to 7 bytes, or a pointer to a longer one.
//
// A handle: copies of it stand for the same text, which whoever keeps the cell has to Free().
// Immutable otherwise; nothing is shared between cells.
#ifndef SLOTMESH_NODE_TYPES_ARRAY_CELL_H_
#define SLOTMESH_NODE_TYPES_ARRAY_CELL_H_

#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string_view>

#include "node/data/memory_mover.h"
#include "node/data/set_member.h"
#include "node/resp/numbers.h"

namespace slotmesh::node {

// Where a cell that holds an integer writes its text.
struct ArrayText {
  char digits[kInt64TextMax];
};

class ArrayCell {
 public:
  ArrayCell() = default;
  explicit ArrayCell(std::string_view text) {
    const std::optional<int64_t> integer = ParseInt64(text);
    if (integer && *integer >= kIntegerMin && *integer <= kIntegerMax) {
      bits_ = static_cast<uint64_t>(*integer) << kTagBits | kInteger;
    } else if (text.size() <= kShortMax) {
      bits_ = text.size() << kTagBits | kShort;
      if (!text.empty()) std::memcpy(bytes() + 1, text.data(), text.size());
    } else {
      // Longer texts are kept as sets keep theirs.
      bits_ = reinterpret_cast<uint64_t>(SetMember::New(text));
    }
  }

  bool empty() const { return bits_ == 0; }
  void Free() {
    if (is_long()) SetMember::Free(long_text());
    bits_ = 0;
  }
  void Relocate(MemoryMover& mover) {
    if (is_long()) bits_ = reinterpret_cast<uint64_t>(mover.Move(long_text()));
  }
  ArrayCell Copy() const {
    ArrayCell copy = *this;
    if (is_long()) copy.bits_ = reinterpret_cast<uint64_t>(SetMember::New(long_text()->text()));
    return copy;
  }

  // Valid as long as the cell is where it is, and `scratch`. REQUIRES: !empty().
  std::string_view Text(ArrayText& scratch) const {
    switch (bits_ & kTagMask) {
      case kInteger:
        return {scratch.digits, FormatInt64(integer(), scratch.digits)};
      case kShort:
        return {bytes() + 1, (bits_ & 0xff) >> kTagBits};
    }
    return long_text()->text();
  }
  bool is_integer() const { return (bits_ & kTagMask) == kInteger; }
  // REQUIRES: is_integer().
  int64_t integer() const { return static_cast<int64_t>(bits_) >> kTagBits; }
  // Bytes allocated besides the cell.
  size_t MemoryUsage() const { return is_long() ? long_text()->MemoryUsage() : 0; }

 private:
  static_assert(std::endian::native == std::endian::little, "the tag is in the first byte");
  static constexpr int kTagBits = 2;
  static constexpr uint64_t kTagMask = 3;
  static constexpr uint64_t kInteger = 1;
  static constexpr uint64_t kShort = 2;
  static constexpr size_t kShortMax = 7;
  static constexpr int64_t kIntegerMax = INT64_MAX >> kTagBits;
  static constexpr int64_t kIntegerMin = INT64_MIN >> kTagBits;

  bool is_long() const { return bits_ != 0 && (bits_ & kTagMask) == 0; }
  SetMember* long_text() const { return reinterpret_cast<SetMember*>(bits_); }
  char* bytes() { return reinterpret_cast<char*>(&bits_); }
  const char* bytes() const { return reinterpret_cast<const char*>(&bits_); }

  uint64_t bits_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_TYPES_ARRAY_CELL_H_

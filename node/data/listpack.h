// Listpack: a sequence of strings and integers in one run of bytes, byte for byte as Redis keeps
// it, so that it can be dumped and restored as it is. Small sorted sets of texts, the nodes of
// lists and the blocks of streams are listpacks. A small hash is one only in files (field_pack.h).
//
//   total bytes (4, little-endian) | elements (2; 65535: not known) | element ... | 0xff
//   element: encoding and data | length of these, readable backwards (1 to 5 bytes)
//
// A string that is the canonical decimal text of an int64 is kept as an integer; whoever reads gets
// either form (ListpackValue) and can ask for the text.
//
// Three parts: ListpackItem (what goes in), ListpackView (reading, borrows the bytes) and Listpack
// (owns its bytes in one allocation of the next size class, 8 bytes of handle). Positions are
// pointers to an element; null is "no element". A change makes all positions of that listpack
// invalid, apart from the one it returns.
//
// Thread-compatible. Reading trusts the bytes: whatever comes from outside goes through
// Valid(bytes, deep = true) first. Cost: Next, Previous, First, Last and count (below 65535) O(1);
// At and Find O(n); changes O(bytes behind the place). A listpack is shorter than 1 GiB
// (kListpackBytesMax): callers ask CanGrow before they add.
#ifndef SLOTMESH_NODE_DATA_LISTPACK_H_
#define SLOTMESH_NODE_DATA_LISTPACK_H_

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "node/data/memory_mover.h"
#include "node/resp/numbers.h"

namespace slotmesh::node {

inline constexpr size_t kListpackHeaderSize = 6;
// Header and end mark.
inline constexpr size_t kListpackEmptySize = 7;
// From here on the header does not tell how many there are.
inline constexpr uint32_t kListpackCountUnknown = 65535;
inline constexpr size_t kListpackBytesMax = size_t{1} << 30;
// Most bytes of an element beyond the string's own.
inline constexpr size_t kListpackOverheadMax = 10;

using ListpackPos = const uint8_t*;

// Room for the text of an integer element.
struct ListpackText {
  char bytes[24];
};

// The text of `value`, in `scratch`.
inline std::string_view IntegerText(int64_t value, ListpackText& scratch) {
  return {scratch.bytes, FormatInt64(value, scratch.bytes)};
}

// Equals ParseInt64, but most other texts cost no call.
inline std::optional<int64_t> AsInteger(std::string_view text) {
  if (text.empty() || text[0] > '9') return std::nullopt;
  return ParseInt64(text);
}

// An element as it is read: a string of the listpack, or an integer.
struct ListpackValue {
  const char* text;  // Null for an integer.
  uint32_t length;   // Of `text`.
  int64_t integer;   // REQUIRES: is_integer().

  bool is_integer() const { return text == nullptr; }
  // The string, in `scratch` if it is an integer.
  std::string_view Text(ListpackText& scratch) const {
    return is_integer() ? IntegerText(integer, scratch) : std::string_view(text, length);
  }
  std::string ToString() const;
};

// An element to be put in or looked for. Borrows the text. Making one finds out whether the text is
// an integer.
class ListpackItem {
 public:
  ListpackItem() : ListpackItem(std::string_view()) {}
  ListpackItem(std::string_view text);  // NOLINT: meant as a conversion.
  ListpackItem(const char* text) : ListpackItem(std::string_view(text)) {}         // NOLINT
  ListpackItem(const std::string& text) : ListpackItem(std::string_view(text)) {}  // NOLINT
  ListpackItem(int64_t value) : integer_(value), is_integer_(true) {}              // NOLINT
  // The same element as `value`, whose listpack must not be changed by what takes this item.
  ListpackItem(const ListpackValue& value);  // NOLINT

  bool is_integer() const { return is_integer_; }
  int64_t integer() const { return integer_; }
  // REQUIRES: made from a text.
  std::string_view text() const { return text_; }

  // Bytes in a listpack, all included.
  size_t EncodedSize() const;
  // Writes them and returns the end. REQUIRES: room for EncodedSize() bytes at `out`.
  uint8_t* Encode(uint8_t* out) const;
  // The element has the same text.
  bool Matches(const ListpackValue& value) const;

 private:
  std::string_view text_;
  int64_t integer_ = 0;
  bool is_integer_ = false;
};

class ListpackView {
 public:
  ListpackView() = default;
  // `bytes`: a valid listpack, which stays where it is for the life of the view.
  explicit ListpackView(const uint8_t* bytes) : bytes_(bytes) {}

  // Whether the bytes are a listpack. Not deep: header, total and end mark only, which does not
  // make it safe to read the elements; deep: every element too. O(1), O(n).
  static bool Valid(std::string_view bytes, bool deep);

  const uint8_t* bytes() const { return bytes_; }
  size_t size_bytes() const {
    uint32_t total;
    std::memcpy(&total, bytes_, sizeof(total));
    return total;
  }
  std::string_view raw() const { return {reinterpret_cast<const char*>(bytes_), size_bytes()}; }
  bool empty() const { return bytes_[kListpackHeaderSize] == kEnd; }
  // O(n) from 65535 elements on.
  uint32_t count() const {
    const uint32_t count = HeaderCount();
    return count != kListpackCountUnknown ? count : CountElements();
  }

  // Null if there is none.
  ListpackPos First() const { return OrNull(bytes_ + kListpackHeaderSize); }
  ListpackPos Last() const { return Previous(bytes_ + size_bytes() - 1); }
  ListpackPos Next(ListpackPos at) const { return OrNull(at + ElementSize(at)); }
  // `at` may also be end().
  ListpackPos Previous(ListpackPos at) const {
    return at == bytes_ + kListpackHeaderSize ? nullptr : at - SizeBefore(at);
  }
  // Where the end mark stands: a place to insert before.
  ListpackPos end() const { return bytes_ + size_bytes() - 1; }
  // The element with this index, from the end if negative; null outside.
  ListpackPos At(int64_t index) const;
  // The element `n` behind `at`; null past the end.
  ListpackPos Skip(ListpackPos at, uint32_t n) const;

  static ListpackValue Get(ListpackPos at) {
    if (IsShortString(at)) return {reinterpret_cast<const char*>(at + 1), *at & 0x3fU, 0};
    if (*at < 0x80) return {nullptr, 0, *at};
    const size_t width = IntegerWidth(at);
    if (width == 0) return GetRare(at);
    // The word that ends with the integer lies within the listpack, because the header precedes it.
    int64_t word;
    std::memcpy(&word, at + 1 + width - sizeof(word), sizeof(word));
    return {nullptr, 0, word >> (64 - 8 * width)};
  }
  // Bytes of the element, all included.
  static size_t ElementSize(ListpackPos at) {
    if (IsShortString(at)) return *at - size_t{0x80} + 2;
    if (*at < 0x80) return 2;
    const size_t width = IntegerWidth(at);
    return width != 0 ? width + 2 : RareElementSize(at);
  }

  // First element that matches, from `from` (null: none) on; after each comparison `skip` elements
  // are passed by. Find(field, First(), 1) looks at the first of every pair.
  ListpackPos Find(const ListpackItem& item, ListpackPos from, uint32_t skip = 0) const;
  ListpackPos Find(const ListpackItem& item) const { return Find(item, First(), 0); }

  // Aborts unless Valid(raw(), true).
  void CheckInvariants() const;

  static constexpr uint8_t kEnd = 0xff;

 protected:
  static ListpackPos OrNull(ListpackPos at) { return *at == kEnd ? nullptr : at; }
  // True for a string of up to 63 bytes, which has one byte before its text and one behind.
  static bool IsShortString(ListpackPos at) { return (*at & 0xc0) == 0x80; }
  // The bytes of an integer of 16 to 64 bits, else 0.
  static size_t IntegerWidth(ListpackPos at) {
    const unsigned index = *at - 0xf1U;
    return index < 3 ? index + 2 : index == 3 ? 8 : 0;
  }
  // For a longer string, or an integer of 13 bits.
  static ListpackValue GetRare(ListpackPos at);
  static size_t RareElementSize(ListpackPos at);
  // Of the element that ends at `at`.
  static size_t SizeBefore(ListpackPos at);
  uint32_t HeaderCount() const {
    uint16_t count;
    std::memcpy(&count, bytes_ + 4, sizeof(count));
    return count;
  }
  uint32_t CountElements() const;

  const uint8_t* bytes_ = nullptr;
};

class Listpack : public ListpackView {
 public:
  // Empty. Moved-from objects may only be assigned to or destroyed.
  Listpack();
  // A copy of bytes that are a valid listpack.
  explicit Listpack(std::string_view valid_bytes);
  // REQUIRES: the result stays below kListpackBytesMax.
  explicit Listpack(std::span<const ListpackItem> items);
  // The same for integers, and several times as fast.
  explicit Listpack(std::span<const int64_t> integers);
  Listpack(const Listpack&) = delete;
  Listpack(Listpack&& other) noexcept : ListpackView(std::exchange(other.bytes_, nullptr)) {}
  Listpack& operator=(const Listpack&) = delete;
  Listpack& operator=(Listpack&& other) noexcept {
    std::swap(bytes_, other.bytes_);
    return *this;
  }
  ~Listpack();

  // Bytes allocated.
  size_t MemoryUsage() const;
  // Whether `bytes` more (ListpackItem::EncodedSize) stay below kListpackBytesMax.
  bool CanGrow(size_t bytes) const { return size_bytes() + bytes < kListpackBytesMax; }

  // Removes `erase` elements from `at` on (all that are there, if fewer) and puts the items there.
  // `at` may be end(). Returns the first item's position, without items that of the element behind
  // the gap (null at the end). The items may not borrow from this listpack. O(bytes behind `at`).
  ListpackPos Splice(ListpackPos at, uint32_t erase, std::span<const ListpackItem> items);

  void Append(const ListpackItem& item) { InsertBefore(end(), item); }
  ListpackPos InsertBefore(ListpackPos at, const ListpackItem& item) {
    return Splice(at, 0, {&item, 1});
  }
  ListpackPos Replace(ListpackPos at, const ListpackItem& item) {
    return Splice(at, 1, {&item, 1});
  }
  // Position of the element behind the removed ones; null at the end.
  ListpackPos Erase(ListpackPos at, uint32_t n = 1) { return Splice(at, n, {}); }
  void Clear();
  // Defragmentation.
  void Relocate(MemoryMover& mover) { bytes_ = mover.Move(mutable_bytes()); }

 private:
  uint8_t* mutable_bytes() { return const_cast<uint8_t*>(bytes_); }
  // For a constructor. Returns where the elements go.
  uint8_t* Allocate(size_t element_bytes, size_t count);
  // Makes old_bytes at `offset` new_bytes long, whatever they then contain.
  uint8_t* Resize(size_t offset, size_t old_bytes, size_t new_bytes);
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DATA_LISTPACK_H_

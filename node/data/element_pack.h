// ElementPack: a sequence of strings in one allocation. It holds a small set, or a small hash's
// fields and values.
//
//   header | element ...
//   header:  bytes of the elements (1) | elements (1)
//            or from 255 bytes on: 0xff | bytes (4) | elements (4)
//   element: head (1) | payload
//
// A head up to 64 is the length of a string. Most other heads hold the size and the highest bits of
// an integer, so that an id of nine digits takes four bytes. A string that is the canonical decimal
// text of an int64 is always stored as the shortest integer, so equal strings have equal bytes.
//
// A short string has one byte of overhead, where a listpack has two. The price is that a pack can
// only be read forwards. The layout exists only in memory.
//
// Thread-compatible. A handle of one pointer. Every change invalidates all positions, and its
// arguments must not point into the pack. Cost: count O(1); Find, Skip and changes O(n).
#ifndef SLOTMESH_NODE_DATA_ELEMENT_PACK_H_
#define SLOTMESH_NODE_DATA_ELEMENT_PACK_H_

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>
#include <string_view>
#include <utility>

#include "absl/container/fixed_array.h"
#include "node/data/listpack.h"
#include "node/data/memory_mover.h"

namespace slotmesh::node {

class ElementPack {
 public:
  // The head of an element.
  using Position = const uint8_t*;

  // An element that is to be written or searched for. Borrows the text.
  class Element {
   public:
    explicit Element(std::string_view text);
    explicit Element(const ListpackValue& value);
    explicit Element(int64_t integer) { SetInteger(integer); }
    // An element that equals no string. Only AddressAt() and Skip() can read it.
    explicit Element(const void* address);

    bool is_short_string() const { return head_ <= kShortStringMax; }
    // Bytes in a pack.
    size_t size() const;
    // Writes size() bytes and returns their end.
    uint8_t* Write(uint8_t* out) const;

   private:
    friend class ElementPack;

    void SetInteger(int64_t value);
    // The stored bytes behind the head, without a long string's length.
    std::string_view payload() const;

    std::string_view text_;
    uint64_t bits_ = 0;
    uint8_t head_ = 0;
  };

  // Collects the elements of a new pack.
  class Builder {
   public:
    // REQUIRES: the elements take at most `bytes_max`. None is larger than in a listpack.
    explicit Builder(size_t bytes_max)
        : bytes_(bytes_max + sizeof(uint64_t)), end_(bytes_.data()) {}

    void Add(const Element& element);
    // These two return the position of the next element.
    Position AddFrom(Position at);
    ListpackPos AddFromListpack(ListpackPos at);
    ElementPack Finish() const;

   private:
    void AddInteger(int64_t value);

    // It has room for one more word, because AddInteger stores whole ones.
    absl::FixedArray<uint8_t, 2048> bytes_;
    uint8_t* end_;
    uint32_t count_ = 0;
  };

  struct Match {
    Position at = nullptr;  // Null if no element matches.
    uint32_t index = 0;     // How many elements were compared before it.
  };

  static constexpr size_t kAddressBytes = 7;

  ElementPack() = default;
  ElementPack(const ElementPack& other);
  ElementPack(ElementPack&& other) noexcept : bytes_(std::exchange(other.bytes_, kEmpty)) {}
  ElementPack& operator=(ElementPack other) noexcept {
    std::swap(bytes_, other.bytes_);
    return *this;
  }
  ~ElementPack();

  uint32_t count() const { return is_short() ? bytes_[1] : LoadWord(5); }
  // Without the header.
  size_t size_bytes() const { return is_short() ? bytes_[0] : LoadWord(1); }
  Position begin() const { return bytes_ + (is_short() ? kShortHeader : kLongHeader); }
  Position end() const { return begin() + size_bytes(); }

  // Returns the text at `at`, and advances `at`. `scratch` holds the text of an integer.
  static std::string_view Read(Position& at, ListpackText& scratch) {
    if (*at > kShortStringMax) return ReadValue(at).Text(scratch);
    const std::string_view text(reinterpret_cast<const char*>(at + 1), *at);
    at += 1 + text.size();
    return text;
  }
  // Null if the element is no address.
  static void* AddressAt(Position at) {
    if (*at != kAddress) return nullptr;
    uintptr_t address = 0;
    std::memcpy(&address, at + 1, kAddressBytes - 1);
    return reinterpret_cast<void*>(address);  // NOLINT(performance-no-int-to-ptr)
  }
  // REQUIRES: that many elements follow.
  static Position Skip(Position at, uint32_t elements);
  // Writes the element as a listpack's, which takes at most kListpackOverheadMax bytes more.
  // Advances `at`, and returns the end of what it has written.
  static uint8_t* CopyToListpack(Position& at, uint8_t* out);

  Match Find(const Element& element) const;
  // Compares only the first element of each pair. REQUIRES: count() is even.
  Match FindInPairs(const Element& element) const;

  // Replaces `erased` elements from `at` on, which may be end(). REQUIRES: less than 4 GiB result.
  void Splice(Position at, uint32_t erased, std::span<const Element> added);
  void Append(const Element& element) { Splice(end(), 0, {&element, 1}); }
  void Replace(Position at, const Element& element);

  // Bytes allocated.
  size_t MemoryUsage() const;
  // Defragmentation.
  void Relocate(MemoryMover& mover) {
    if (bytes_ != kEmpty) bytes_ = mover.Move(mutable_bytes());
  }
  void CheckInvariants() const;

 private:
  static constexpr uint8_t kShortStringMax = 64;
  static constexpr uint8_t kLongString = 65;  // The length follows, in LEB128.
  static constexpr uint8_t kAddress = 66;
  // The longest string whose length fits into the first byte of a listpack's element.
  static constexpr uint8_t kOneByteLengthMax = 63;
  static constexpr size_t kShortHeader = 2;
  static constexpr size_t kLongHeader = 9;
  static constexpr uint8_t kLongMark = 0xff;
  // All empty packs share these bytes. The last one makes AddressAt(begin()) safe.
  static constexpr uint8_t kEmpty[kShortHeader + 1] = {};

  template <size_t kWord>
  static void CopyBothEnds(const void* from, size_t size, void* to) {
    std::memcpy(to, from, kWord);
    std::memcpy(static_cast<char*>(to) + size - kWord,
                static_cast<const char*>(from) + size - kWord, kWord);
  }

  // Copies `size` bytes and returns their end. Two overlapping words cover the usual elements in
  // less time than a call of memcpy takes.
  [[gnu::always_inline]] static uint8_t* CopyShort(const void* from, size_t size, uint8_t* to) {
    if (size > 32) {
      std::memcpy(to, from, size);
    } else if (size >= 16) {
      CopyBothEnds<16>(from, size, to);
    } else if (size >= 8) {
      CopyBothEnds<8>(from, size, to);
    } else if (size >= 4) {
      CopyBothEnds<4>(from, size, to);
    } else if (size >= 2) {
      CopyBothEnds<2>(from, size, to);
    } else if (size == 1) {
      *to = *static_cast<const uint8_t*>(from);
    }
    return to + size;
  }

  static size_t HeaderSize(size_t size_bytes) {
    return size_bytes < kLongMark ? kShortHeader : kLongHeader;
  }
  static Position Next(Position at);
  static ListpackValue ReadValue(Position& at);
  template <uint32_t kStride>
  Match FindEvery(const Element& element) const;

  bool is_short() const { return bytes_[0] != kLongMark; }
  uint32_t LoadWord(size_t offset) const {
    uint32_t word = 0;
    std::memcpy(&word, bytes_ + offset, sizeof(word));
    return word;
  }
  uint8_t* mutable_bytes() { return const_cast<uint8_t*>(bytes_); }
  // These two return where the elements go. Allocate REQUIRES: the pack is empty, and count > 0.
  uint8_t* Allocate(size_t size_bytes, uint32_t count);
  uint8_t* WriteHeader(size_t size_bytes, uint32_t count);
  // Replaces the bytes [from, to) by `size` undefined ones, and returns where these are.
  uint8_t* Resize(Position from, Position to, size_t size, uint32_t count);

  const uint8_t* bytes_ = kEmpty;
};

// The next two functions are inline, because loading and saving convert every small hash on the
// engine thread. A short string skips the general path in both.

[[gnu::always_inline]] inline ListpackPos ElementPack::Builder::AddFromListpack(ListpackPos at) {
  const unsigned length = *at ^ 0x80U;
  if (length >= 1 && length <= kOneByteLengthMax && at[1] > '9') [[likely]] {
    uint8_t* const head = end_;
    end_ = head + 1 + length;
    ++count_;
    *head = static_cast<uint8_t>(length);
    CopyShort(at + 1, length, head + 1);
    return at + length + 2;
  }
  const ListpackValue value = ListpackView::Get(at);
  value.is_integer() ? AddInteger(value.integer) : Add(Element(value));
  return at + ListpackView::ElementSize(at);
}

[[gnu::always_inline]] inline uint8_t* ElementPack::CopyToListpack(Position& at, uint8_t* out) {
  const uint8_t length = *at;
  if (length > kOneByteLengthMax) {
    Position next = at;  // Only this copy needs an address, so `at` can stay in a register.
    const ListpackItem item(ReadValue(next));
    at = next;
    return item.Encode(out);
  }
  *out = 0x80 | length;
  *CopyShort(at + 1, length, out + 1) = 1 + length;
  at += 1 + length;
  return out + length + 2;
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DATA_ELEMENT_PACK_H_

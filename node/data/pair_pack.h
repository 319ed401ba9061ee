// PairPack: the fields and values of a small hash in one allocation, in order of insertion.
//
//   header | pair ...
//   header: bytes of the pairs (1) | pairs (1), or from 255 bytes on: 0xff | bytes (4) | pairs (4)
//   pair:   code of the field (4 bits) and of the value (4 bits) | field | value
//
// A code from 0 to 10 is the length of a string. Codes 11 to 14 stand for an integer of 1, 2, 4 or
// 8 bytes. Code 15 stands for a string that follows its length (LEB128). A string that is the
// canonical decimal text of an int64 is always stored as the shortest integer, so equal strings
// have equal bytes.
//
// A short pair has one byte of overhead, where a listpack has four. The price is that a pack can
// only be read forwards. The layout exists only in memory. Files and DUMP payloads hold listpacks.
//
// Thread-compatible. Every change invalidates all positions, and its arguments must not point into
// the pack. Cost: count O(1); Find, At and changes O(n).
#ifndef SLOTMESH_NODE_DATA_PAIR_PACK_H_
#define SLOTMESH_NODE_DATA_PAIR_PACK_H_

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

#include "node/data/listpack.h"
#include "node/data/memory_mover.h"

namespace slotmesh::node {

class PairPack {
 public:
  // The first byte of a pair.
  using Position = const uint8_t*;

  struct Pair {
    std::string_view field;
    std::string_view value;
  };
  // Holds the texts of a pair's integers.
  struct Scratch {
    ListpackText field;
    ListpackText value;
  };

  PairPack();
  // REQUIRES: a valid listpack with an even number of elements. A repeated field stays repeated.
  explicit PairPack(const ListpackView& listpack);
  PairPack(const PairPack& other);
  PairPack& operator=(const PairPack&) = delete;
  ~PairPack();

  uint32_t count() const { return is_short() ? bytes_[1] : LoadWord(5); }
  Position begin() const { return bytes_ + (is_short() ? kShortHeader : kLongHeader); }
  Position end() const { return begin() + pair_bytes(); }
  // Returns the position of the next pair. REQUIRES: at != end().
  static Position Read(Position at, Scratch& scratch, Pair* pair);
  // REQUIRES: index < count().
  Position At(uint32_t index) const;
  // Null if the field is absent.
  Position Find(std::string_view field) const;

  // True if one more pair with `bytes` of text keeps ToListpack() below kListpackBytesMax.
  bool CanGrow(size_t bytes) const {
    return kListpackEmptySize + pair_bytes() + bytes +
               (size_t{count()} + 1) * 2 * kListpackOverheadMax <
           kListpackBytesMax;
  }
  // Replaces the field's value or appends the pair. True if the field is new. REQUIRES: CanGrow.
  bool Put(std::string_view field, std::string_view value);
  // REQUIRES: at != end().
  void Erase(Position at);

  // Fields and values alternate in the result.
  std::string ToListpack() const;

  // Bytes allocated.
  size_t MemoryUsage() const;
  // Prefetches the first pairs, which are all pairs of most packs.
  void Prefetch() const;
  // Defragmentation.
  void Relocate(MemoryMover& mover) { bytes_ = mover.Move(bytes_); }
  void CheckInvariants() const;

 private:
  static constexpr size_t kShortHeader = 2;
  static constexpr size_t kLongHeader = 9;
  static constexpr uint8_t kLongMark = 0xff;

  static size_t HeaderSize(size_t pair_bytes) {
    return pair_bytes < kLongMark ? kShortHeader : kLongHeader;
  }
  bool is_short() const { return bytes_[0] != kLongMark; }
  uint32_t LoadWord(size_t offset) const {
    uint32_t word;
    std::memcpy(&word, bytes_ + offset, sizeof(word));
    return word;
  }
  size_t pair_bytes() const { return is_short() ? bytes_[0] : LoadWord(1); }
  // Points bytes_ to a new allocation with a header. Returns where the pairs go.
  uint8_t* Allocate(size_t pair_bytes, uint32_t count);
  uint8_t* WriteHeader(size_t pair_bytes, uint32_t count);
  // Replaces the bytes [from, to) by `size` undefined ones, and returns where these are.
  uint8_t* Splice(const uint8_t* from, const uint8_t* to, size_t size, uint32_t count);

  uint8_t* bytes_ = nullptr;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DATA_PAIR_PACK_H_

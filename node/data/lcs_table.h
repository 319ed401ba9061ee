// The lengths of the longest common subsequences of all pairs of prefixes of two strings.
//
// A row stores one bit for each byte of `b`, and one addition computes 64 of its cells (H. Hyyro,
// "Bit-parallel LCS-length computation revisited", 2004). Time and memory: O(|a| * |b| / 64) words.
#ifndef SLOTMESH_NODE_DATA_LCS_TABLE_H_
#define SLOTMESH_NODE_DATA_LCS_TABLE_H_

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

namespace slotmesh::node {

class LcsTable {
 public:
  LcsTable(std::string_view a, std::string_view b);

  // The length for the whole strings.
  size_t Length() const;
  // True if the length for these prefixes drops without the last byte of b's prefix.
  // REQUIRES: both prefixes are not empty.
  bool NeedsLastOfB(size_t a_prefix, size_t b_prefix) const {
    const size_t bit = b_prefix - 1;
    return (rows_[a_prefix * row_words_ + bit / kWordBits] >> (bit % kWordBits) & 1) == 0;
  }

 private:
  static constexpr size_t kWordBits = 64;

  size_t row_words_;
  // One row for each prefix of `a`. A bit is 0 where the length rises.
  std::vector<uint64_t> rows_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DATA_LCS_TABLE_H_

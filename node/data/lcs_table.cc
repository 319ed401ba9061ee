#include "node/data/lcs_table.h"

#include <array>
#include <bit>
#include <span>

namespace slotmesh::node {

LcsTable::LcsTable(std::string_view a, std::string_view b)
    : row_words_((b.size() + kWordBits - 1) / kWordBits),
      rows_((a.size() + 1) * row_words_, ~uint64_t{0}) {
  // Each byte value of `a` gets a mask of its places in `b`. All other values share mask 0.
  std::array<uint16_t, 256> mask_of = {};
  uint16_t mask_count = 1;
  for (const unsigned char byte : a) {
    if (mask_of[byte] == 0) mask_of[byte] = mask_count++;
  }
  std::vector<uint64_t> masks(mask_count * row_words_);
  const auto mask = [&](unsigned char byte) { return masks.data() + mask_of[byte] * row_words_; };
  for (size_t j = 0; j < b.size(); ++j) mask(b[j])[j / kWordBits] |= uint64_t{1} << (j % kWordBits);

  for (size_t i = 0; i < a.size(); ++i) {
    const uint64_t* const matches = mask(a[i]);
    const uint64_t* const above = rows_.data() + i * row_words_;
    uint64_t* const row = rows_.data() + (i + 1) * row_words_;
    unsigned __int128 sum = 0;
    for (size_t word = 0; word < row_words_; ++word) {
      sum = (sum >> kWordBits) + above[word] + (above[word] & matches[word]);
      row[word] = static_cast<uint64_t>(sum) | (above[word] & ~matches[word]);
    }
  }
}

size_t LcsTable::Length() const {
  size_t length = 0;
  for (const uint64_t word : std::span(rows_).last(row_words_)) length += std::popcount(~word);
  return length;
}

}  // namespace slotmesh::node

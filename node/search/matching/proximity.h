// Decides whether words stand near each other in a text, for phrases and SLOP. Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_MATCHING_PROXIMITY_H_
#define SLOTMESH_NODE_SEARCH_MATCHING_PROXIMITY_H_

#include <cstdint>
#include <vector>

#include "node/search/indexes/term_index.h"

namespace slotmesh::node::search {

class Proximity {
 public:
  // Each of `words` lists the terms that may stand for it. `slop` other terms may stand among them.
  Proximity(std::vector<TermIds> words, uint32_t slop, bool in_order);

  // Begins a text.
  void Reset();
  // Takes the text's next term. Returns true if it completes the words.
  bool Completes(TermId term) {
    ++position_;
    return (filter_ & FilterBit(term)) != 0 && Advance(term);
  }

 private:
  static constexpr int64_t kUnseen = INT64_MIN / 2;
  static uint64_t FilterBit(TermId term) { return uint64_t{1} << term % 64; }

  bool Advance(TermId term);

  std::vector<TermIds> words_;
  const int64_t span_max_;
  const bool in_order_;
  uint64_t filter_ = FilterBit(kNoTerm);
  int64_t position_ = 0;
  // For each word, its latest position. In order, the latest start of the words up to it.
  std::vector<int64_t> marks_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_MATCHING_PROXIMITY_H_

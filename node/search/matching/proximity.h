// Decides whether words stand near each other in a text, for phrases and SLOP. Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_MATCHING_PROXIMITY_H_
#define SLOTMESH_NODE_SEARCH_MATCHING_PROXIMITY_H_

#include <cstdint>
#include <vector>

#include "node/search/indexes/term_index.h"
#include "node/search/parser/definition.h"

namespace slotmesh::node::search {

class Proximity {
 public:
  // A term together with its field.
  using Token = uint64_t;
  using Tokens = std::vector<Token>;
  static Token TokenOf(FieldId field, TermId term) { return uint64_t{field} << 32 | term; }

  // Each of `words` lists the tokens that may stand for it. `slop` others may stand among them.
  Proximity(std::vector<Tokens> words, uint32_t slop, bool in_order);

  // Begins a text.
  void Reset();
  // Takes the text's next token. Returns true if it completes the words.
  bool Completes(Token token) {
    ++position_;
    return (filter_ & FilterBit(token)) != 0 && Advance(token);
  }

 private:
  static constexpr int64_t kUnseen = INT64_MIN / 2;
  static uint64_t FilterBit(Token token) { return uint64_t{1} << token % 64; }

  bool Advance(Token token);

  std::vector<Tokens> words_;
  const int64_t span_max_;
  const bool in_order_;
  uint64_t filter_ = FilterBit(kNoTerm);
  int64_t position_ = 0;
  // For each word, its latest position. In order, the latest start of the words up to it.
  std::vector<int64_t> marks_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_MATCHING_PROXIMITY_H_

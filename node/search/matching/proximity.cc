#include "node/search/matching/proximity.h"

#include <algorithm>
#include <utility>

namespace slotmesh::node::search {

Proximity::Proximity(std::vector<Tokens> words, uint32_t slop, bool in_order)
    : words_(std::move(words)), span_max_(words_.size() - 1 + slop), in_order_(in_order) {
  for (Tokens& tokens : words_) {
    std::sort(tokens.begin(), tokens.end());
    for (const Token token : tokens) filter_ |= FilterBit(token);
  }
}

void Proximity::Reset() { marks_.assign(words_.size(), kUnseen); }

bool Proximity::Advance(Token token) {
  if (static_cast<TermId>(token) == kNoTerm) Reset();
  int64_t* oldest = nullptr;  // A token stands for only one of two equal words.
  for (size_t i = words_.size(); i-- > 0;) {
    if (!std::binary_search(words_[i].begin(), words_[i].end(), token)) continue;
    if (in_order_) marks_[i] = i == 0 ? position_ : marks_[i - 1];
    if (oldest == nullptr || marks_[i] < *oldest) oldest = &marks_[i];
  }
  if (oldest == nullptr) return false;
  if (!in_order_) *oldest = position_;
  return position_ - std::ranges::min(marks_) <= span_max_;
}

}  // namespace slotmesh::node::search

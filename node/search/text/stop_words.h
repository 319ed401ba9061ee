// The words that an index leaves out. Immutable.
#ifndef SLOTMESH_NODE_SEARCH_TEXT_STOP_WORDS_H_
#define SLOTMESH_NODE_SEARCH_TEXT_STOP_WORDS_H_

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/search/text/words.h"

namespace slotmesh::node::search {

class StopWords {
 public:
  // Without a list, it has the default ones.
  StopWords(std::optional<std::vector<std::string>> words, Casing casing) : own_(std::move(words)) {
    if (!own_.has_value()) return;
    for (std::string& word : *own_) word = FoldCase(word, casing);
    std::ranges::sort(*own_);
  }

  bool Contains(std::string_view folded) const {
    return own_ ? std::binary_search(own_->begin(), own_->end(), folded)
                : IsDefaultStopWord(folded);
  }

 private:
  std::optional<std::vector<std::string>> own_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_TEXT_STOP_WORDS_H_

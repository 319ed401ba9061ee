// The inverted index of one TEXT or TAG field in one segment. A *term* is a folded word or tag.
//
// It only grows. Stems have no postings of their own, but list their terms, so each distinct word
// is stemmed once. Phrases are checked against the documents' terms in order. Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_INDEXES_TERM_INDEX_H_
#define SLOTMESH_NODE_SEARCH_INDEXES_TERM_INDEX_H_

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>
#include <string_view>
#include <vector>

#include "absl/container/btree_set.h"
#include "absl/container/inlined_vector.h"
#include "absl/types/span.h"
#include "node/search/indexes/budget.h"
#include "node/search/indexes/doc_set.h"
#include "node/search/indexes/names.h"
#include "node/search/text/stemmer.h"

namespace slotmesh::node::search {

using TermId = uint32_t;
using TermIds = absl::InlinedVector<TermId, 4>;
// In a document's text, it separates the values of a JSON array. It is the largest id that
// TermIndex::Text can hold.
inline constexpr TermId kNoTerm = (1 << 28) - 1;

class TermIndex {
 public:
  struct Alphabetical {
    using is_transparent = void;
    bool operator()(auto a, auto b) const { return TextOf(a) < TextOf(b); }
    std::string_view TextOf(TermId term) const { return (*names)[term]; }
    std::string_view TextOf(std::string_view text) const { return text; }

    const NameList* names;
  };
  // A document's terms in order, in units of 16 bits. A term below kLongTerm takes one unit, which
  // halves the memory of most texts. Any other takes two: kLongTerm plus its upper 12 bits, and
  // then its lower 16.
  struct Text {
    static constexpr TermId kLongTerm = 0xf000;

    // REQUIRES: units > 0.
    TermId Take() {
      const TermId first = *next++;
      if (first < kLongTerm) {
        units -= 1;
        return first;
      }
      units -= 2;
      return (first - kLongTerm) << 16 | *next++;
    }

    std::deque<uint16_t>::const_iterator next;
    uint32_t units;
  };

  TermIndex() = default;
  TermIndex(const TermIndex&) = delete;
  TermIndex& operator=(const TermIndex&) = delete;

  const Dictionary& terms() const { return terms_; }
  const absl::btree_set<TermId, Alphabetical>& alphabetical() const { return alphabetical_; }
  // Appends the terms that have this stem and differ from it.
  void FindInflections(const HashedName& stem, TermIds* terms) const;
  // Ascending, with a document once for each occurrence of the term.
  absl::Span<const LocalId> PostingsOf(TermId term) const { return postings_[term]; }
  // The last `units` of the document's text, by default all. A new document invalidates the result.
  // REQUIRES: a TEXT field.
  Text TextOf(LocalId doc, uint32_t units = UINT32_MAX) const {
    if (size_t{doc} + 1 >= text_starts_.size()) return {};  // FT.ALTER has added the field later.
    units = std::min(units, text_starts_[doc + 1] - text_starts_[doc]);
    return {texts_.begin() + (text_starts_[doc + 1] - units), units};
  }
  // A lookup of a word is a chain of so many cache misses. This asks for one link of the chain.
  static constexpr int kLookupMisses = 3;
  void PrefetchLookup(const HashedName& word, int miss) const;
  size_t occurrences() const { return occurrences_; }
  size_t MemoryUsage() const;

  // `stemmer` is null if the field has no stems.
  TermId FindOrAdd(const HashedName& term, Stemmer* stemmer);
  void AddOccurrence(TermId term, LocalId doc);
  void AppendToText(TermId term) {
    if (term >= Text::kLongTerm) texts_.push_back(Text::kLongTerm + (term >> 16));
    texts_.push_back(static_cast<uint16_t>(term));
  }
  // A TEXT field needs this after each new document of the segment.
  void EndText(LocalId doc) {
    text_starts_.resize(doc + 1);  // The documents from before the field have empty texts.
    text_starts_.push_back(texts_.size());
  }

  // Frees the many small allocations. Only this, MemoryUsage() and the destructor may follow.
  bool FreeInSlices(Budget& budget);

 private:
  static constexpr size_t kInlinePostings = 8;

  Dictionary terms_;
  absl::btree_set<TermId, Alphabetical> alphabetical_{Alphabetical{&terms_.names()}};
  std::deque<absl::InlinedVector<LocalId, kInlinePostings>> postings_;
  size_t posting_bytes_ = 0;
  size_t occurrences_ = 0;

  Dictionary stems_;
  std::vector<TermId> first_of_stem_;      // By stem: the head of a linked list of its terms.
  std::vector<TermId> next_of_same_stem_;  // By term. kNoTerm ends the list.

  std::deque<uint16_t> texts_;
  std::vector<uint32_t> text_starts_ = {0};
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_INDEXES_TERM_INDEX_H_

#include "node/search/indexes/term_index.h"

#include <algorithm>

namespace slotmesh::node::search {

void TermIndex::FindInflections(const HashedName& stem, TermIds* terms) const {
  const std::optional<uint32_t> id = stems_.Find(stem);
  for (TermId term = id ? first_of_stem_[*id] : kNoTerm; term != kNoTerm;
       term = next_of_same_stem_[term]) {
    terms->push_back(term);
  }
}

void TermIndex::PrefetchLookup(const HashedName& word, int miss) const {
  if (miss == 0) {
    stems_.table().PrefetchRow(word);
    return terms_.table().PrefetchRow(word);
  }
  const std::optional<TermId> term = terms_.table().Guess(word);
  if (!term) return;
  if (miss == 1) {
    terms_.names().PrefetchPlace(*term);
    return Prefetch(&postings_[*term]);
  }
  Prefetch(terms_.names()[*term].data());
  Prefetch(postings_[*term].data());
}

size_t TermIndex::MemoryUsage() const {
  // In units of a TermId. The tree is taken as two thirds full, and a unit of text is half an id.
  const size_t ids = alphabetical_.size() * 3 / 2 + first_of_stem_.capacity() +
                     next_of_same_stem_.capacity() + texts_.size() / 2 + text_starts_.capacity();
  return sizeof(*this) + terms_.MemoryUsage() + stems_.MemoryUsage() + ids * sizeof(TermId) +
         postings_.size() * sizeof(decltype(postings_)::value_type) + posting_bytes_;
}

TermId TermIndex::FindOrAdd(const HashedName& term, Stemmer* stemmer) {
  const TermId id = terms_.FindOrAdd(term);
  if (id < postings_.size()) return id;  // The term is known.
  postings_.emplace_back();
  alphabetical_.insert(id);
  const std::string_view stem = stemmer == nullptr ? term.text : stemmer->Stem(term.text);
  if (stem == term.text) return id;
  const uint32_t stem_id = stems_.FindOrAdd(HashedName(stem));
  first_of_stem_.resize(stems_.names().size(), kNoTerm);
  next_of_same_stem_.resize(id + 1);
  next_of_same_stem_[id] = first_of_stem_[stem_id];
  first_of_stem_[stem_id] = id;
  return id;
}

void TermIndex::AddOccurrence(TermId term, LocalId doc) {
  auto& postings = postings_[term];
  const auto allocated = [&] {
    return postings.size() > kInlinePostings ? postings.capacity() : 0;
  };
  // Counting here spares MemoryUsage() a walk over all terms.
  const size_t before = allocated();
  postings.push_back(doc);
  posting_bytes_ += (allocated() - before) * sizeof(LocalId);
  ++occurrences_;
}

bool TermIndex::FreeInSlices(Budget& budget) {
  const auto shorten = [](auto& items, size_t count) {
    items.resize(items.size() - std::min(items.size(), count));
  };
  while (!postings_.empty() || !texts_.empty()) {
    shorten(postings_, 256);
    shorten(texts_, 16384);
    if (!budget.Spend(10'000)) return false;
  }
  return true;
}

}  // namespace slotmesh::node::search

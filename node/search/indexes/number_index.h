// The index of one NUMERIC or GEO field in one segment. A place is its GeoNumber.
//
// It only grows. Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_INDEXES_NUMBER_INDEX_H_
#define SLOTMESH_NODE_SEARCH_INDEXES_NUMBER_INDEX_H_

#include <cmath>
#include <utility>
#include <vector>

#include "absl/container/btree_set.h"
#include "absl/types/span.h"
#include "node/search/indexes/doc_set.h"

namespace slotmesh::node::search {

class NumberIndex {
 public:
  using Posting = std::pair<double, LocalId>;

  const absl::btree_set<Posting>& ascending() const { return ascending_; }
  // NaN if the document has no number.
  double FirstOf(LocalId doc) const { return doc < firsts_.size() ? firsts_[doc] : NAN; }
  // True if FirstOf() covers all numbers.
  bool is_single_valued() const { return is_single_valued_; }
  size_t MemoryUsage() const {
    // This assumes that the nodes of the tree are three quarters full.
    return ascending_.size() * sizeof(Posting) * 4 / 3 + firsts_.capacity() * sizeof(double);
  }

  // REQUIRES: no NaN, and ascending documents.
  void Add(LocalId doc, absl::Span<const double> numbers) {
    if (numbers.empty()) return;
    firsts_.resize(doc, NAN);
    firsts_.push_back(numbers[0]);
    is_single_valued_ &= numbers.size() == 1;
    for (const double number : numbers) ascending_.insert({number, doc});
  }

 private:
  absl::btree_set<Posting> ascending_;
  std::vector<double> firsts_;
  bool is_single_valued_ = true;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_INDEXES_NUMBER_INDEX_H_

// Finds the terms of a group in a segment, and their documents. Each task borrows its arguments.
#ifndef SLOTMESH_NODE_SEARCH_MATCHING_TERMS_H_
#define SLOTMESH_NODE_SEARCH_MATCHING_TERMS_H_

#include <string_view>

#include "node/search/indexes/segment.h"
#include "node/search/indexes/snapshot.h"
#include "node/search/matching/plan.h"
#include "node/search/matching/task.h"

namespace slotmesh::node::search {

// True if the folded term is one that the folded pattern stands for.
bool Fits(const Pattern& pattern, std::string_view term);

// Lets the cache misses of all segments' lookups overlap, which are most of a rare word's cost.
void PrefetchTerms(const Snapshot& snapshot, const Plan& plan);

// Appends to *terms. A pattern expands to all its terms, because a cap on their number would make
// the result depend on how the documents are spread over shards.
Task FindTerms(SliceRunner& runner, const TermIndex& index, const TermGroup& group, TermIds* terms);

// Calls visit(FieldId, absl::Span<const LocalId>) for the postings of each term in each field.
template <typename Visit>
Task VisitPostings(SliceRunner& runner, const Segment& segment, const TermGroup& group,
                   Visit visit) {
  // A common term has so many postings that the slice must be able to end among them.
  constexpr size_t kPostingsPerStep = 16384;
  for (const FieldId field : group.fields) {
    const TermIndex& index = *segment.field(field).terms;
    TermIds terms;
    co_await FindTerms(runner, index, group, &terms);
    for (const TermId term : terms) {
      for (size_t i = 0; i < index.PostingsOf(term).size(); i += kPostingsPerStep) {
        const absl::Span<const LocalId> postings =
            index.PostingsOf(term).subspan(i, kPostingsPerStep);
        visit(field, postings);
        co_await runner.Spend(50 + 2 * postings.size());
      }
    }
  }
}

// Adds the documents that have a term of the group, including removed ones.
Task AddDocuments(SliceRunner& runner, const Segment& segment, const TermGroup& group,
                  Bitmap* docs);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_MATCHING_TERMS_H_

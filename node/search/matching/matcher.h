// Finds and scores the documents of one index that match a query, in slices (step 6 of the route in
// node/search/commands/search.h).
//
// The matcher turns the query into a Plan, and works in two stages. Match() evaluates the plan on
// bitmaps, one segment at a time, which gives the exact count cheaply. Visit() then scores the
// matches, which a request that only counts can skip. Both are coroutines (task.h), so they can
// pause inside nested loops. A method that takes a budget returns true once it is done.
//
// Engine thread only. A matcher borrows its arguments.
#ifndef SLOTMESH_NODE_SEARCH_MATCHING_MATCHER_H_
#define SLOTMESH_NODE_SEARCH_MATCHING_MATCHER_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/btree_map.h"
#include "absl/functional/function_ref.h"
#include "absl/types/span.h"
#include "node/search/indexes/index.h"
#include "node/search/indexes/vector_search.h"
#include "node/search/matching/plan.h"
#include "node/search/matching/scoring.h"
#include "node/search/matching/task.h"
#include "node/search/parser/query.h"
#include "slots/slot_set.h"

namespace slotmesh::node::search {

// The documents that a shard answers for.
struct Scope {
  const slots::SlotSet* slots = nullptr;  // Null: all.
  absl::Span<const std::string> excluded_keys = {};
};

struct Hit {
  DocId doc;
  std::string_view key;  // Valid during the visit.
  double score;
  // For each of Query::vectors, or NaN. Valid during the visit.
  absl::Span<const float> distances;
};

class Matcher {
 public:
  // REQUIRES: the snapshot has the keys if the scope or the query lists any, and the vectors if the
  // query searches them.
  Matcher(const Snapshot& snapshot, const Query& query, const Scope& scope);
  ~Matcher();

  // Fills *statistics, which starts empty. It may precede Match().
  bool CollectStatistics(TextStatistics* statistics, Budget& budget);
  // Finds the matches. With KNN, they are the nearest ones.
  bool Match(Budget& budget);
  // REQUIRES: Match() is done.
  uint64_t count() const { return count_; }
  // Visits each match once, in any order, and pauses after a visit that has ended the budget.
  // Without statistics, words add nothing to the scores. REQUIRES: Match() is done.
  bool Visit(const TextStatistics* statistics, Budget& budget,
             absl::FunctionRef<void(const Hit&)> visit);
  // Visits the tags that the matches have in this field, some of them several times. REQUIRES:
  // Match() is done.
  bool VisitTags(FieldId field, Budget& budget, absl::FunctionRef<void(std::string_view)> visit);
  size_t MemoryUsage() const;

 private:
  struct VectorMatches {
    DocSet docs;
    absl::btree_map<DocId, float> distances;
  };

  Task ApplyScope();
  // REQUIRES: the scope is applied, and the segment exists.
  const Bitmap& InScope(size_t segment);
  Task SumStatistics(TextStatistics* statistics);
  Task FindMatches();
  Task ApplyFilter();
  // `allowed` is null for all documents.
  Task SearchVectors(size_t query, const DocSet* allowed);
  Task VisitMatches(const TextStatistics* statistics);
  Task VisitTerms(FieldId field);
  // Returns the matches that are left when the slice ends.
  absl::Span<const ScoredDoc> VisitSome(size_t segment, absl::Span<const ScoredDoc> matches);

  const Snapshot& snapshot_;
  const Index& index_;
  const Query& query_;
  const Scope scope_;
  const Plan plan_;

  std::optional<DocSet> in_scope_;             // Absent if all documents are.
  std::vector<VectorMatches> vector_matches_;  // For each of Query::vectors.
  DocSet matches_;
  uint64_t count_ = 0;
  // These three belong to the running coroutine. They are members so that MemoryUsage() sees them.
  std::optional<DocSet> all_documents_;
  std::optional<VectorSearch> search_;
  std::optional<SegmentScorer> scorer_;
  // The functions of the present slice.
  const absl::FunctionRef<void(const Hit&)>* visit_ = nullptr;
  const absl::FunctionRef<void(std::string_view)>* visit_tag_ = nullptr;
  SliceRunner runner_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_MATCHING_MATCHER_H_

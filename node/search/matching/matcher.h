// Finds and scores the documents of one index that match a query, in slices.
//
// Engine thread only. A matcher borrows its arguments, and the index must not change while it
// exists.
#ifndef SLOTMESH_NODE_SEARCH_MATCHING_MATCHER_H_
#define SLOTMESH_NODE_SEARCH_MATCHING_MATCHER_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/types/span.h"
#include "node/search/indexes/index.h"
#include "node/search/parser/query.h"
#include "slots/slot_set.h"

namespace slotmesh::node::search {

// The documents that a shard answers for.
struct Scope {
  const slots::SlotSet* slots = nullptr;  // Null: all.
  absl::Span<const std::string> excluded_keys = {};
};

// The inputs of text scores. Each number is the sum over all shards.
struct TextStatistics {
  uint64_t documents = 0;
  uint64_t words = 0;
  std::vector<uint64_t> frequencies;  // The query and the definition decide its size.
};

// True if the query's scores depend on TextStatistics.
bool NeedsStatistics(const Query& query);

struct Hit {
  DocId doc;
  std::string_view key;  // Valid while the index is unchanged.
  double score;
  // For each of Query::vectors, or NaN. Valid during the visit.
  absl::Span<const float> distances;
};

class Matcher {
 public:
  Matcher(const Index& index, const Query& query, const Scope& scope);
  ~Matcher();

  // Fills *statistics, which starts empty. It may precede Match().
  bool CollectStatistics(TextStatistics* statistics, Budget& budget);
  // Finds the matches. With KNN, they are the nearest ones.
  bool Match(Budget& budget);
  // REQUIRES: Match() is done.
  uint64_t count() const;
  // Visits each match once, in any order, and pauses after a visit that has ended the budget.
  // Without statistics, words add nothing to the scores. REQUIRES: Match() is done.
  bool Visit(const TextStatistics* statistics, Budget& budget,
             absl::FunctionRef<void(const Hit&)> visit);
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_MATCHING_MATCHER_H_

// Text scores. BM25STD is Okapi BM25 with Lucene's inverse document frequency, k1 = 1.2 and b =
// 0.75. The other scorers follow RediSearch's manual and replies.
//
// Each word of the query that a document has adds to its score, unless it is negated. The sum is
// multiplied by the document's own score. DISMAX alone takes only the best alternative of a union,
// and ignores the document's score. Thread-compatible. A scorer and its tasks borrow their
// arguments.
#ifndef SLOTMESH_NODE_SEARCH_MATCHING_SCORING_H_
#define SLOTMESH_NODE_SEARCH_MATCHING_SCORING_H_

#include <cstdint>
#include <memory>
#include <vector>

#include "node/search/indexes/memory_of.h"
#include "node/search/indexes/segment.h"
#include "node/search/matching/plan.h"
#include "node/search/matching/task.h"

namespace slotmesh::node::search {

// The inputs of text scores. Each number is the sum over all shards.
struct TextStatistics {
  uint64_t documents = 0;
  uint64_t words = 0;
  std::vector<uint64_t> frequencies;  // The query and the definition decide its size.
};

// False if each match has just its document's own score.
bool ScoresWords(const Query& query);
// True if the query's scores depend on TextStatistics.
inline bool NeedsStatistics(const Query& query) {
  return query.scorer != Scorer::kDisMax && ScoresWords(query);
}

struct ScoredDoc {
  LocalId doc;
  double score = 0;
};

class SegmentScorer {
 public:
  // Without statistics, a document has just its own score.
  SegmentScorer(SliceRunner& runner, const Definition& definition, const Query& query,
                const Plan& plan, const TextStatistics* statistics);

  // Replaces scored() with the matches of this segment.
  Task Score(const Segment& segment, const Bitmap& matches);
  const std::vector<ScoredDoc>& scored() const { return scored_; }
  size_t MemoryUsage() const;

 private:
  // Count() sums one group's term frequencies, and AddCounted() turns them into scores.
  void Count(const Bitmap& matches, FieldId field, absl::Span<const LocalId> postings);
  void AddCounted(const Segment& segment, size_t group);
  Task CountGroup(const Segment& segment, const Bitmap& matches, const TermGroup& group);
  Task SumGroups(const Segment& segment, const Bitmap& matches);
  // Appends the node's scores to `partial_scores_`.
  Task PushDisMax(const Segment& segment, const Bitmap& matches, const PlanNode& node);
  double HighestFrequency(const Segment& segment, LocalId doc) const;

  SliceRunner& runner_;
  const Definition& definition_;
  const Scorer scorer_;
  const Plan& plan_;
  const TextStatistics* const statistics_;

  std::vector<ScoredDoc> scored_;
  std::unique_ptr<uint16_t[]> ranks_;                // For each match, its place in `scored_`.
  std::vector<double> frequencies_;                  // Of the present group, by rank.
  std::vector<std::vector<double>> partial_scores_;  // For DISMAX: by rank, for each open node.
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_MATCHING_SCORING_H_

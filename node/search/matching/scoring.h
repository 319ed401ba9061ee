// Text scores. BM25STD is Okapi BM25 with Lucene's inverse document frequency, k1 = 1.2 and b =
// 0.75.
//
// Each word of the query that a document has adds to its score, unless it is negated. The sum is
// multiplied by the document's own score. Thread-compatible. A scorer and its tasks borrow their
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

// True if the query's scores depend on TextStatistics.
bool NeedsStatistics(const Query& query);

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
  size_t MemoryUsage() const {
    return MemoryOf(scored_) + MemoryOf(frequencies_) +
           (ranks_ == nullptr ? 0 : kSegmentDocsMax * sizeof(uint16_t));
  }

 private:
  // Count() sums one group's term frequencies, and AddCounted() turns them into scores.
  void Count(const Bitmap& matches, FieldId field, absl::Span<const LocalId> postings);
  void AddCounted(const Segment& segment, size_t group);
  double HighestFrequency(const Segment& segment, LocalId doc) const;

  SliceRunner& runner_;
  const Definition& definition_;
  const Scorer scorer_;
  const Plan& plan_;
  const TextStatistics* const statistics_;

  std::vector<ScoredDoc> scored_;
  std::unique_ptr<uint16_t[]> ranks_;  // For each match, its place in `scored_`.
  std::vector<double> frequencies_;    // Of the present group, by rank.
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_MATCHING_SCORING_H_

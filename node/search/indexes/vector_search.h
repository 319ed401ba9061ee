// One KNN or range query on a VectorIndex, in slices.
//
// The search walks the graph and scans the unlinked vectors. It scans all allowed vectors instead
// if that is cheaper, or if the walk takes too long or finds too few. A scan is exact.
//
// Thread-compatible. It borrows the index and the set. Between two slices the index may change, as
// far as VectorIndex::is_walked() allows, but only in documents outside that set.
#ifndef SLOTMESH_NODE_SEARCH_INDEXES_VECTOR_SEARCH_H_
#define SLOTMESH_NODE_SEARCH_INDEXES_VECTOR_SEARCH_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "absl/types/span.h"
#include "node/search/indexes/budget.h"
#include "node/search/indexes/doc_set.h"
#include "node/search/indexes/memory_of.h"
#include "node/search/indexes/vector_index.h"
#include "node/search/parser/query.h"
#include "node/types/vector_graph.h"
#include "node/types/vector_node.h"

namespace slotmesh::node::search {

struct VectorHit {
  DocId doc;
  float distance;  // Never NaN, but infinite after an overflow.
};

class VectorSearch {
 public:
  // A null `allowed` stands for all documents.
  VectorSearch(const VectorIndex& index, const VectorQuery& query, const DocSet* allowed);
  ~VectorSearch() { EndWalk(); }
  VectorSearch(const VectorSearch&) = delete;
  VectorSearch& operator=(const VectorSearch&) = delete;

  bool Run(Budget& budget);
  // For a search among all documents, before the index changes: `allowed` has those that it had.
  void set_allowed(const DocSet* allowed) { allowed_ = allowed; }

  // Each document appears once, with its nearest vector, in any order. KNN gives `count` hits if so
  // many allowed documents have a vector, and also those that tie with the farthest.
  const std::vector<VectorHit>& hits() const { return hits_; }
  size_t MemoryUsage() const {
    return MemoryOf(numbers_) + MemoryOf(duplicate_hits_) + MemoryOf(hits_) +
           offered_.MemoryUsage() + (walk_ ? walk_->MemoryUsage() : 0);
  }

 private:
  enum class Phase : uint8_t { kWalk, kScanUnlinked, kScanAll, kDone };

  struct DuplicateHit {
    VectorIndex::Duplicates::value_type next;  // No iterator, because duplicates may be added.
    float distance;
  };

  void StepWalk();
  void StepDuplicates();
  void StepScanUnlinked();
  void StepScanAll();
  void RestartAsScan();
  void EndWalk();

  bool IsAllowed(DocId doc) const;
  void Measure(absl::Span<const std::pair<DocId, const VectorNode*>> batch);
  void Offer(VectorHit hit);
  void Keep(VectorHit hit);

  const VectorIndex& index_;
  const DocSet* allowed_;
  std::vector<float> numbers_;
  const VectorView query_;  // Borrows `numbers_`.
  const std::optional<uint64_t> count_;
  const float radius_;  // Infinite for KNN.
  const float margin_;  // The walk follows nodes this far outside the radius.

  Phase phase_ = Phase::kScanAll;
  // It lasts through kScanUnlinked, because a vector that is linked meanwhile would be missed.
  std::optional<VectorGraph::Walk> walk_;
  std::vector<DuplicateHit>
      duplicate_hits_;              // Nodes whose further documents the walk has yet to offer.
  size_t walked_max_ = 0;           // Beyond this many distances, a scan would have been cheaper.
  size_t position_ = 0;             // The next unlinked vector, or the next document.
  size_t uncharged_distances_ = 0;  // Measured, but not yet charged to the budget.

  // For KNN, a heap of `count_` with the farthest on top, followed by those that tie with it.
  std::vector<VectorHit> hits_;
  float bound_;     // No farther document can become a hit.
  DocSet offered_;  // Only documents with several vectors.
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_INDEXES_VECTOR_SEARCH_H_

// Evaluates a plan in one segment, clause by clause on bitmaps.
//
// Thread-compatible. It and its tasks borrow their arguments.
#ifndef SLOTMESH_NODE_SEARCH_MATCHING_SEGMENT_FILTER_H_
#define SLOTMESH_NODE_SEARCH_MATCHING_SEGMENT_FILTER_H_

#include <vector>

#include "node/search/indexes/snapshot.h"
#include "node/search/matching/plan.h"
#include "node/search/matching/task.h"

namespace slotmesh::node::search {

class SegmentFilter {
 public:
  // `in_range` has the segment's documents for each VECTOR_RANGE.
  SegmentFilter(SliceRunner& runner, const Plan& plan, const Snapshot::SegmentView& view,
                std::vector<const Bitmap*> in_range)
      : runner_(runner),
        plan_(plan),
        segment_(*view.segment),
        live_(*view.live),
        in_range_(std::move(in_range)) {}

  // Fills the empty *matches with those of the candidates that satisfy the node.
  Task Evaluate(const PlanNode& node, const Bitmap& candidates, Bitmap* matches);

 private:
  Task EvaluateAnd(const PlanNode& node, const Bitmap& candidates, Bitmap* matches);
  Task KeepNear(const PlanNode& node, Bitmap* matches);
  // These may add documents that are no candidates.
  Task AddInRange(const Clause& clause, const Bitmap& candidates, Bitmap* matches);
  Task AddInCircle(const Clause& clause, Bitmap* matches);

  SliceRunner& runner_;
  const Plan& plan_;
  const Segment& segment_;
  const LiveDocs& live_;
  const std::vector<const Bitmap*> in_range_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_MATCHING_SEGMENT_FILTER_H_

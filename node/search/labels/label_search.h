// The queries of time series by label, such as TS.MRANGE. Start reading here.
//
// They take the route of a search (node/search/commands/search.h), and share its slices, its limits
// of time and memory, and its rule that each slot is served exactly once:
//
//   1. The LabelCoordinator parses the request. Unless this node has all slots, it starts a Round.
//   2. On each shard, a LabelPass (label_pass.h) finds the series in the LabelIndex (label_index.h)
//      that LiveLabels (live_labels.h) keeps, and writes a record of each (series_records.h).
//   3. The SeriesMerger (series_merger.h) merges the records by key, and writes the reply.
//
// Engine thread only. Borrows the family.
#ifndef SLOTMESH_NODE_SEARCH_LABELS_LABEL_SEARCH_H_
#define SLOTMESH_NODE_SEARCH_LABELS_LABEL_SEARCH_H_

#include <memory>

#include "node/commands/timeseries/timeseries.h"
#include "node/search/commands/search.h"
#include "node/search/labels/live_labels.h"

namespace slotmesh::node::search {

class LabelSearch final : public timeseries::LabelQueries {
 public:
  explicit LabelSearch(SearchFamily& search);

  void Run(CommandContext& ctx, timeseries::LabelCommand command, Args words) override;

 private:
  // Null on a standalone node.
  std::shared_ptr<const Assignment> AllSlotsOf(int database);

  SearchFamily& search_;
  LiveLabels labels_;
  // Making the set for each query would be a tenth of a short one's time.
  int last_database_ = -1;
  std::shared_ptr<const Assignment> all_slots_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_LABELS_LABEL_SEARCH_H_

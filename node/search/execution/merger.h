// Combines the results of any number of shards, runs the remaining steps, and writes the reply
// (step 8 of the route in node/search/commands/search.h).
//
// The shards have run the steps before Request::merge_step, and their part of that one. For a sort,
// each has sent its best rows in order, which the merger interleaves. For a grouping, each has sent
// its partial groups, which the merger adds up. For FT.HYBRID, see fuser.h.
//
// The results come from other nodes, so any bytes in them must be safe. Thread-compatible, and
// borrows the request.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_MERGER_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_MERGER_H_

#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "node/resp/reply.h"
#include "node/search/execution/index_info.h"
#include "node/search/execution/shard_result.h"
#include "node/search/indexes/budget.h"
#include "node/search/parser/request.h"

namespace slotmesh::node::search {

class Merger {
 public:
  // The coordinator's own figures, which some replies show.
  struct Extras {
    double elapsed_ms = 0;
    CursorCounts cursors = {};
  };

  Merger(const Request& request, std::vector<ShardResult> results);
  ~Merger();

  // Writes one reply, which may be an error. It writes none if it ends with one of the two results
  // below. REQUIRES: each call writes to the same buffer, which nothing else uses until the merger
  // is done.
  bool Run(Reply& reply, const Extras& extras, Budget& budget);
  const absl::Status& status() const;
  // With Request::finds_offset, the rank of the last row before the page. Empty if there are too
  // few rows, so that the reply with its empty page is final.
  const std::string& offset_rank() const;
  // The rows for a cursor, with the total as their matches. REQUIRES: Request::cursor, and success.
  ShardResult TakeRows();
  // Without the reply.
  size_t MemoryUsage() const;

 private:
  class State;
  const std::unique_ptr<State> state_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_MERGER_H_

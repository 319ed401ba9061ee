// Combines the results of any number of shards, runs the remaining steps, and writes the reply
// (step 8 of the route in node/search/commands/search.h).
//
// The shards have run the steps before Request::merge_step, and their part of that one. For a sort,
// each has sent its best rows in order, which the merger interleaves. For a grouping, each has sent
// its partial groups, which the merger adds up.
//
// The results come from other nodes, so any bytes in them must be safe. Thread-compatible, and
// borrows the request.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_MERGER_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_MERGER_H_

#include <memory>
#include <vector>

#include "absl/status/status.h"
#include "node/resp/reply.h"
#include "node/search/execution/shard_result.h"
#include "node/search/indexes/budget.h"
#include "node/search/parser/request.h"

namespace slotmesh::node::search {

class Merger {
 public:
  Merger(const Request& request, std::vector<ShardResult> results);
  ~Merger();

  // Writes one reply, which may be an error. REQUIRES: each call writes to the same buffer, which
  // nothing else uses until the merger is done.
  bool Run(Reply& reply, Budget& budget);
  const absl::Status& status() const;
  // Without the reply.
  size_t MemoryUsage() const;

 private:
  class State;
  const std::unique_ptr<State> state_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_MERGER_H_

// Combines the results of any number of shards, runs the remaining steps, and writes the reply.
//
// Any bytes in the results are safe. Thread-compatible, and borrows the request.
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

 private:
  class State;
  const std::unique_ptr<State> state_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_MERGER_H_

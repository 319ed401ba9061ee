// The state of one reducer in one group.
//
// A shard takes its state apart into small shares, and the merger adds the shares of all shards to
// its own. The result depends neither on the order of the rows nor on their shards.
// Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_ACCUMULATOR_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_ACCUMULATOR_H_

#include <optional>

#include "node/search/execution/cell.h"
#include "node/search/execution/workspace.h"

namespace slotmesh::node::search {

class Accumulator {
 public:
  struct Share {
    Cell value;
    double rows = 1;
  };

  // The result lives in the job's arena, and borrows both arguments.
  static Accumulator* New(const Reducer& reducer, Workspace& workspace);

  virtual void AddRow(ConstRow row) = 0;
  // Any share is safe.
  virtual void Add(const Share& share) = 0;
  // Removes a share. Returns nothing after the last one.
  virtual std::optional<Share> Take() = 0;
  // Does a small part of the remaining work. The last call returns the result.
  virtual std::optional<Cell> Finish() = 0;

 protected:
  ~Accumulator() = default;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_ACCUMULATOR_H_

// The state of one reducer in one group.
//
// A group's rows lie on many shards, and final values such as averages or quantiles cannot be
// combined. A shard therefore takes its state apart into small *partials*, and the merger adds the
// partials of all shards to an accumulator of its own. The result depends neither on the order of
// the rows nor on their shards. Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_ACCUMULATOR_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_ACCUMULATOR_H_

#include <optional>

#include "node/search/execution/cell.h"
#include "node/search/execution/workspace.h"

namespace slotmesh::node::search {

class Accumulator {
 public:
  struct Partial {
    Cell value;       // Its meaning depends on the reducer.
    double rows = 1;  // The rows that it stands for.
  };

  // The result lives in the job's arena, and borrows both arguments.
  static Accumulator* New(const Reducer& reducer, Workspace& workspace);

  virtual void AddRow(ConstRow row) = 0;
  // The partial comes from another node, so any value must be safe.
  virtual void Add(const Partial& partial) = 0;
  // Removes a partial. Returns nothing after the last one.
  virtual std::optional<Partial> Take() = 0;
  // Does a small part of the remaining work. The last call returns the result.
  virtual std::optional<Cell> Finish() = 0;

 protected:
  ~Accumulator() = default;  // The arena frees accumulators without destroying them.
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_ACCUMULATOR_H_

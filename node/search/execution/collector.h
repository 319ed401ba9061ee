// A step that must see all rows before it passes any on. Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_COLLECTOR_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_COLLECTOR_H_

#include "absl/functional/function_ref.h"
#include "node/search/execution/cell.h"
#include "node/search/indexes/budget.h"

namespace slotmesh::node::search {

class Collector {
 public:
  virtual ~Collector() = default;

  // Copies what it needs of the row.
  virtual void Add(ConstRow row, Budget& budget) = 0;
  // Writes each of its results to `row`, and calls `visit`. No Add() may follow.
  virtual bool Drain(Row row, Budget& budget, absl::FunctionRef<void()> visit) = 0;
  // Without what it has taken from the workspace.
  virtual size_t MemoryUsage() const = 0;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_COLLECTOR_H_

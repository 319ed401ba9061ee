// Keeps the first SortStep::end rows in a heap, and returns them in order. The caller skips the
// rows before SortStep::begin. Thread-compatible, and borrows its arguments.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_SORTER_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_SORTER_H_

#include <string>
#include <string_view>

#include "node/search/execution/collector.h"
#include "node/search/execution/top_heap.h"
#include "node/search/execution/workspace.h"
#include "node/search/indexes/memory_of.h"

namespace slotmesh::node::search {

class Sorter final : public Collector {
 public:
  Sorter(const SortStep& step, Workspace& workspace)
      : step_(step), workspace_(workspace), top_(step.end) {}

  void Add(ConstRow row, Budget& budget) override;
  bool Drain(Row row, Budget& budget, absl::FunctionRef<void()> visit) override;
  size_t MemoryUsage() const override { return top_.MemoryUsage() + MemoryOf(encoded_); }

 private:
  // The row's rank, followed by its cells.
  struct Packed {
    std::string_view cells() const { return {bytes + rank_size, capacity - rank_size}; }
    std::string_view rank() const { return {bytes, rank_size}; }
    bool operator<(const Packed& other) const { return rank() < other.rank(); }

    char* bytes = nullptr;
    size_t rank_size = 0;
    size_t capacity = 0;
  };

  // True if the first key alone puts the row behind all kept ones.
  bool IsBeyondBound(ConstRow row) const;

  const SortStep& step_;
  Workspace& workspace_;
  TopHeap<Packed> top_;
  Cell bound_;  // The first key of the worst row, once the heap is full.
  std::string encoded_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_SORTER_H_

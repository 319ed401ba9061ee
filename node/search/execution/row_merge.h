// Merges the sorted rows of the shards without copying them. Thread-compatible, and borrows its
// arguments.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_ROW_MERGE_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_ROW_MERGE_H_

#include <string>
#include <vector>

#include "absl/types/span.h"
#include "node/search/execution/shard_result.h"

namespace slotmesh::node::search {

class RowMerge {
 public:
  RowMerge(absl::Span<ResultReader> readers, const SortStep& step, size_t columns);

  // Returns an empty row after the last one. The caller may change the row, which is valid until
  // the next call.
  Row Next();

 private:
  struct Head {
    ResultReader* reader;
    std::vector<Cell> row;
    std::string rank = {};
  };

  static bool IsLater(const Head& a, const Head& b) { return a.rank > b.rank; }
  // Reads the next row of the last head, and returns that head to the heap or drops it.
  void AdvanceLast();

  const SortStep& step_;
  const bool has_several_;
  std::vector<Head> heads_;  // A heap, apart from the last one while the caller has its row.
  bool started_ = false;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_ROW_MERGE_H_

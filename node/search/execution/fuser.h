// The FuseStep of FT.HYBRID, which the merger runs on the rows of all shards.
//
// A rank depends on the rows of every shard, so each shard sends its best rows of both queries. The
// fuser keeps the best of each query, joins those with equal keys, and adds up their scores.
// Thread-compatible, and borrows its arguments.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_FUSER_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_FUSER_H_

#include <map>
#include <string_view>
#include <vector>

#include "node/search/execution/collector.h"
#include "node/search/execution/sorter.h"

namespace slotmesh::node::search {

class Fuser final : public Collector {
 public:
  Fuser(const Request& request, const FuseStep& step, Workspace& workspace);

  // The row is one of the vector query if it has a distance.
  void Add(ConstRow row, Budget& budget) override;
  // A similarity from 0 to 1 takes the place of the distance.
  bool Drain(Row row, Budget& budget, absl::FunctionRef<void()> visit) override;
  size_t MemoryUsage() const override {
    return MemoryOf(added_) + text_rows_.MemoryUsage() + vector_rows_.MemoryUsage();
  }

 private:
  using Rows = std::pmr::map<std::string_view, std::pmr::vector<Cell>>;

  // Adds a query's next row, whose own score is in `column`.
  void Join(ConstRow row, ColumnId column, double score, double weight, uint64_t rank);

  const FuseStep& step_;
  const ColumnId text_score_;
  const ColumnId distance_;
  const bool scores_text_;
  const VectorOptions::Metric metric_;
  std::vector<Cell> added_;
  Sorter text_rows_;
  Sorter vector_rows_;
  uint64_t text_rank_ = 0;
  uint64_t vector_rank_ = 0;
  Rows& joined_;  // By key. In the job's arena.
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_FUSER_H_

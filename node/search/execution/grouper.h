// The groups of a GroupStep. They lie in a tree, which never rehashes and gives them an order that
// is independent of the shards. Thread-compatible, and borrows its arguments.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_GROUPER_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_GROUPER_H_

#include <array>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "node/search/execution/accumulator.h"
#include "node/search/execution/collector.h"
#include "node/search/execution/workspace.h"
#include "node/search/indexes/memory_of.h"

namespace slotmesh::node::search {

class Grouper final : public Collector {
 public:
  // A shard's groups travel in records of three cells. The record {null, encoded values, null}
  // starts a group. Each further one is {position of a reducer, value, rows} of a partial.
  using Record = std::array<Cell, 3>;

  Grouper(const GroupStep& step, Workspace& workspace);

  void Add(ConstRow row, Budget& budget) override;
  // REQUIRES: the row stays unchanged between calls.
  bool Drain(Row row, Budget& budget, absl::FunctionRef<void()> visit) override;
  size_t MemoryUsage() const override { return MemoryOf(recent_) + MemoryOf(values_); }

  // A shard calls this instead of Drain(). The merger passes each record to AddRecord().
  bool DrainRecords(Budget& budget, absl::FunctionRef<void(ConstRow)> visit);
  // Returns false if the record is malformed.
  bool AddRecord(const Record& record);

 private:
  using Group = std::pmr::vector<Accumulator*>;
  using Groups = std::pmr::map<std::string_view, Group>;

  static constexpr size_t kRecentGroups = 1024;

  Group& GroupOf(std::string_view values);
  Groups::value_type& FindOrAdd(std::string_view values);
  // Adds the row to each group that starts with `values_`, which has the inputs before this one.
  void AddFrom(size_t input, ConstRow row, Budget& budget);
  void DropFirstGroup();

  const GroupStep& step_;
  Workspace& workspace_;
  Groups& groups_;                           // In the job's arena.
  std::vector<Groups::value_type*> recent_;  // By hash. Most rows need no walk of the tree.
  std::string values_;
  size_t groups_of_row_ = 0;
  Group* open_ = nullptr;  // The group whose records are being read or written.
  size_t next_reducer_ = 0;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_GROUPER_H_

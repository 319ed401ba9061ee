// Fills the columns of a row from a hash or a JSON document. A JSONPath gives its first value.
// Thread-compatible, and borrows its arguments.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_ROW_LOADER_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_ROW_LOADER_H_

#include <cstdint>
#include <forward_list>
#include <string>
#include <vector>

#include "node/json/path.h"
#include "node/keyspace/entry.h"
#include "node/search/execution/cell.h"
#include "node/search/execution/workspace.h"
#include "node/search/indexes/budget.h"
#include "node/search/indexes/memory_of.h"

namespace slotmesh::node::search {

class RowLoader {
 public:
  // Loads the columns whose `early` has this value.
  RowLoader(const Request& request, bool early, Workspace& workspace);

  bool has_columns() const { return !targets_.empty(); }
  size_t MemoryUsage() const { return MemoryOf(all_fields_); }
  // Returns false if the entry is null or no document. The cells are valid until the next call, and
  // until the entry changes or the workspace's row ends.
  bool Load(const Entry* entry, UnixMillis now, Row row, Budget& budget);

 private:
  struct Target {
    ColumnId id;
    const json::Path* path;  // Null if the identifier is no JSONPath.
  };

  Cell FromHash(const Entry& entry, UnixMillis now, const Column& column);
  Cell FromJson(const Entry& entry, const Target& target, Budget& budget);

  const Request& request_;
  Workspace& workspace_;
  std::vector<Target> targets_;
  std::forward_list<std::string> path_texts_;
  std::forward_list<json::Path> paths_;
  std::string all_fields_;
  int64_t path_steps_ = 0;  // All paths of one row share the limit of their work.
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_ROW_LOADER_H_

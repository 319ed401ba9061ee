// The FILTER of FT.CREATE, which decides whether a key is a document of its index.
// Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_DOCUMENT_FILTER_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_DOCUMENT_FILTER_H_

#include <memory>
#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "node/search/execution/row_loader.h"

namespace slotmesh::node::search {

class DocumentFilter {
 public:
  explicit DocumentFilter(std::shared_ptr<const Definition> definition);
  DocumentFilter(const DocumentFilter&) = delete;
  DocumentFilter& operator=(const DocumentFilter&) = delete;

  // The error of an expression that does not parse. Such a filter accepts nothing.
  const absl::Status& status() const { return request_.status(); }
  // False also if the evaluation fails, as it does for a word that is compared with a number.
  bool Accepts(const Entry& entry, UnixMillis now, Budget& budget);

 private:
  const absl::StatusOr<Request> request_;
  Workspace workspace_;
  std::optional<RowLoader> loader_;
  std::vector<Cell> row_;
  std::vector<ColumnId> numeric_columns_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_DOCUMENT_FILTER_H_

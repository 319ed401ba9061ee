// Writes the rows of a request one by one, in the shape that RediSearch 8 gives its command.
//
// Thread-compatible, and borrows the request. Each call must write to the same buffer.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_ROW_REPLY_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_ROW_REPLY_H_

#include <cstdint>
#include <optional>

#include "node/resp/reply.h"
#include "node/search/execution/cell.h"

namespace slotmesh::node::search {

class RowReply {
 public:
  RowReply(const Request& request, Reply& reply);

  void Add(ConstRow row, Reply& reply);
  // Only the reply to FT.HYBRID shows the time.
  void Finish(uint64_t total, double elapsed_ms, Reply& reply);

 private:
  // Visits the name and the value of each property that the reply shows.
  template <typename Visit>
  void ForEachProperty(ConstRow row, const Visit& visit) const;
  void WriteProperties(ConstRow row, Reply& reply) const;
  void WriteResult(ConstRow row, Reply& reply);

  const Request& request_;
  Reply::Deferred rows_ = {};
  std::optional<OutputBuffer::LengthPlace> total_;  // If the total precedes the rows.
  size_t elements_ = 0;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_ROW_REPLY_H_

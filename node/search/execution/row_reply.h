// Writes the reply of FT.SEARCH or FT.AGGREGATE row by row, in the shape of RediSearch 8.
//
// Thread-compatible, and borrows the request. Each call must write to the same buffer.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_ROW_REPLY_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_ROW_REPLY_H_

#include <cstdint>

#include "node/resp/reply.h"
#include "node/search/execution/cell.h"

namespace slotmesh::node::search {

class RowReply {
 public:
  RowReply(const Request& request, Reply& reply);

  void Add(ConstRow row, Reply& reply);
  void Finish(uint64_t total, Reply& reply);

 private:
  // Visits the name and the value of each property that the reply shows.
  template <typename Visit>
  void ForEachProperty(ConstRow row, const Visit& visit) const;

  const Request& request_;
  Reply::Deferred array_ = {};
  OutputBuffer::LengthPlace total_ = {};  // RESP2 has the total before the rows.
  size_t elements_ = 0;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_ROW_REPLY_H_

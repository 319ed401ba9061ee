// FT.INFO: a shard's IndexStats as a record, and the reply with their sums.
//
// Clients read the reply by position, so it has all entries of RediSearch 8 in their order. Those
// about structures that slotmesh lacks are 0. Engine thread only.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_INDEX_INFO_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_INDEX_INFO_H_

#include "absl/types/span.h"
#include "node/resp/reply.h"
#include "node/search/execution/shard_result.h"
#include "node/search/indexes/index.h"

namespace slotmesh::node::search {

void WriteIndexStats(const Index& index, ResultWriter& writer);

void ReplyWithInfo(const Definition& definition, absl::Span<ResultReader> readers, Reply& reply);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_INDEX_INFO_H_

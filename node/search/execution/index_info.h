// FT.INFO: a shard's IndexStats as a record, and the reply with their sums.
//
// Clients read the reply by position, so it has all entries of RediSearch 8 in their order. Those
// about structures that slotmesh lacks are 0. Engine thread only.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_INDEX_INFO_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_INDEX_INFO_H_

#include <cstdint>
#include <vector>

#include "absl/types/span.h"
#include "node/resp/reply.h"
#include "node/search/execution/shard_result.h"
#include "node/search/indexes/index.h"

namespace slotmesh::node::search {

// The state of a node's index that its contents do not show.
struct IndexStatus {
  // The progress of a build, or of a backfill after FT.ALTER. No key is pending once it has ended.
  uint64_t keys = 0;
  uint64_t pending_keys = 0;
  int64_t idle_ms = 0;  // Since the last query or write.
};

// The open cursors of the node that replies.
struct CursorCounts {
  uint64_t of_node = 0;
  uint64_t of_index = 0;
};

void WriteIndexStats(const Index& index, const IndexStatus& status, ResultWriter& writer);

void ReplyWithInfo(const Definition& definition, absl::Span<ResultReader> readers,
                   const CursorCounts& cursors, Reply& reply);
// The least IndexStatus::idle_ms of the shards. 0 if one of them does not report it.
int64_t ShortestIdleMillis(std::vector<ShardResult> results);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_INDEX_INFO_H_

// One shard's part of a request (step 6 of the route in node/search/commands/search.h).
//
// The job finds the matches, and runs the steps up to Request::merge_step on them. Reading a
// document costs far more than reading the index, so it loads in two stages. *Early* columns, which
// those steps read, are loaded for every match. The others are loaded only for the rows that the
// shard sends.
//
// Engine thread only. The job borrows the request, the snapshot and what the scope points to. The
// keys may change between slices.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_SHARD_JOB_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_SHARD_JOB_H_

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "node/keyspace/entry.h"
#include "node/search/execution/index_info.h"
#include "node/search/execution/shard_result.h"
#include "node/search/matching/matcher.h"
#include "node/search/parser/request.h"

namespace slotmesh::node::search {

// True if the reply depends on TextStatistics, so that several shards need a first round.
bool NeedsStatistics(const Request& request);

Snapshot::Needs SnapshotNeeds(const Request& request, const Scope& scope);
// True if several shards would each load many rows that the offset of LIMIT skips.
bool IsDeepPage(const Request& request);

class ShardJob {
 public:
  // Returns the entry of a match, or null if the key is gone or no longer matches the query.
  using Finder = absl::FunctionRef<const Entry*(std::string_view key, const Query& query)>;

  // Without the summed statistics, Run() collects this shard's own if it needs any.
  ShardJob(const Request& request, const Snapshot& snapshot, const Scope& scope,
           std::optional<TextStatistics> summed = std::nullopt);
  ~ShardJob();

  // Promises that the merger gets no other result. The job then does not load the rows before the
  // offset of LIMIT.
  void AssumeOnlyShard();
  // For FT.INFO.
  void set_status(const IndexStatus& status);

  // For a round of statistics, in place of Run().
  bool CollectStatistics(Budget& budget);
  const TextStatistics& statistics() const;

  bool Run(Finder find, UnixMillis now, Budget& budget);
  // REQUIRES: Run() is done.
  absl::StatusOr<ShardResult> TakeResult();
  // Matches that were no longer documents when the job loaded them. The result omits them.
  const std::vector<std::string>& vanished_keys() const;
  size_t MemoryUsage() const;

 private:
  class State;
  const std::unique_ptr<State> state_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_SHARD_JOB_H_

// Takes one request from its arguments to its reply, on the node that received it (steps 2 to 8 of
// the route in node/search/commands/search.h).
//
// The coordinator first gathers results, and then merges them. If this node may serve all slots of
// the database, one local ShardPass gathers the only result. Otherwise it runs *rounds*, each of
// which has every slot served once by some node:
//
//   - a query has a round for its results, after one for the statistics if text scores need them;
//   - a deep page has a round without contents, which finds the last row before the page. Each
//     shard then loads only a page of rows behind that one;
//   - FT.DROPINDEX DD has a round that only checks the shards, and then one that deletes.
//
// Gathering starts over if the index is altered. Engine thread only.
#ifndef SLOTMESH_NODE_SEARCH_CLUSTER_COORDINATOR_H_
#define SLOTMESH_NODE_SEARCH_CLUSTER_COORDINATOR_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "node/resp/reply.h"
#include "node/search/cluster/call_router.h"
#include "node/search/cluster/client_query.h"
#include "node/search/cluster/shard_pass.h"
#include "node/search/execution/merger.h"

namespace slotmesh::node::search {

// The error for a name that is neither an index nor an alias.
absl::Status NoSuchIndex(std::string_view name);

class Coordinator final : public ClientQuery {
 public:
  struct Options {
    RequestKind kind = RequestKind::kSearch;
    bool deletes = false;  // Deletes all documents instead, and writes no reply.
    bool synced = false;   // The client's write safety is `synced` (SAFETY 11).
    bool prefers_replicas = false;
    Protocol protocol = Protocol::kResp2;
    bool profiles = false;      // The reply is that of FT.PROFILE.
    CursorCounts cursors = {};  // For FT.INFO.
    // A deletion fails if a shard has used the index within this time.
    int64_t idle_ms_min = 0;
    std::string user = {};  // Pays for the shards' work. Empty for nobody.
  };
  // The complete result of a request with WITHCURSOR.
  struct CursorRows {
    Request request;
    ShardResult rows;
  };

  // `router` is null on a standalone node. The words start with the index's name.
  Coordinator(const SearchContext& context, CallRouter* router, ScheduledTask* task,
              std::shared_ptr<LiveIndex> index, Args words, const Options& options);

  const std::shared_ptr<LiveIndex>& index() const { return index_; }
  // After a success, these rows may replace the output. They are no longer in this account.
  std::optional<CursorRows> TakeCursorRows();

 private:
  bool Advance(Budget& budget) override;
  std::string DescribeWait() const override;
  size_t MemoryUsage() const override;

  void ExtendDeadlineOfDeletion();
  // Returns false after an error.
  bool Parse(Args words);
  void Begin();
  void RestartWithNewDefinition();
  void BeginFirstRound();
  void BeginResultsRound();
  void BeginRound(Purpose purpose);
  // Returns false if it must pause. Otherwise `merger_` exists, unless the request has failed or
  // deletes.
  bool Gather(Budget& budget);
  void EndPass();
  void EndRound();
  void BeginMerge(std::vector<ShardResult> results);
  // Returns false if it must pause. Otherwise the request has ended, or has a further round.
  bool Merge(Budget& budget);
  // Replaces the options that this class has appended to the client's words.
  void SetOwnOptions(Args options);
  void WrapInProfile();

  CallRouter* const router_;
  const Options options_;
  std::shared_ptr<LiveIndex> index_;
  std::optional<LiveIndex::Use> use_;
  const Assignment all_slots_;
  QueryCall query_call_;
  const size_t client_words_;
  Request request_;
  // For FT.PROFILE.
  int64_t parsed_ns_ = 0;
  int64_t gathered_ns_ = 0;
  std::vector<Coverage::ServedCall> served_calls_;  // Of the last round.
  // The current stage. At most one of these three exists.
  std::unique_ptr<ShardPass> pass_;
  std::unique_ptr<Round> round_;
  std::optional<Merger> merger_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_CLUSTER_COORDINATOR_H_

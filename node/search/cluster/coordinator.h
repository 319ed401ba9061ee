// Takes one request from its words to its reply.
//
// If this node has all slots of the database, one pass serves them. Otherwise rounds ask the
// shards: one for the statistics if text scores need them, and one for the results. The request
// starts over if its index is altered. Engine thread only.
#ifndef SLOTMESH_NODE_SEARCH_CLUSTER_COORDINATOR_H_
#define SLOTMESH_NODE_SEARCH_CLUSTER_COORDINATOR_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "node/resp/output_buffer.h"
#include "node/resp/reply.h"
#include "node/search/cluster/shard_pass.h"
#include "node/search/cluster/switchboard.h"
#include "node/search/execution/merger.h"

namespace slotmesh::node::search {

// The error for a name that is neither an index nor an alias.
absl::Status NoSuchIndex(std::string_view name);

class Coordinator {
 public:
  static constexpr int64_t kTimeoutMillisMax = 600'000;
  // For a request that cannot wait, and so stops all other clients.
  static constexpr int64_t kUnslicedMillisMax = 2000;

  struct Options {
    RequestKind kind = RequestKind::kSearch;
    bool deletes = false;  // Deletes all documents instead, and writes no reply.
    bool synced = false;
    bool prefers_replicas = false;
    Protocol protocol = Protocol::kResp2;
  };

  // `board` is null on a standalone node. `task` is woken when Run() can continue. It is null if
  // the request cannot wait. The words start with the index's name.
  Coordinator(const Site& site, Switchboard* board, ScheduledTask* task,
              std::shared_ptr<LiveIndex> index, Args words, const Options& options);

  // Returns true once the request has ended. Without a task it always does, so the budget should
  // last until deadline_ns().
  bool Run(Budget& budget);
  int64_t deadline_ns() const { return deadline_ns_; }
  const absl::Status& status() const { return status_; }
  bool has_timed_out() const { return timed_out_; }
  OutputBuffer& output() { return output_; }

 private:
  void Begin(Args words);
  void FollowDefinition();
  void BeginFirstRound();
  void BeginRound(Purpose purpose);
  bool Gather(Budget& budget);
  void EndPass();
  void EndRound();
  void BeginMerge(std::vector<ShardResult> results);
  void TimeOut();

  const Site site_;
  Switchboard* const board_;
  ScheduledTask* const task_;
  const Options options_;
  std::shared_ptr<LiveIndex> index_;
  const Assignment everything_;
  Order order_;
  Request request_;
  int64_t deadline_ns_ = 0;
  OutputBuffer output_;
  Reply reply_;
  // At most one of these three exists.
  std::unique_ptr<ShardPass> pass_;
  std::unique_ptr<Round> round_;
  std::optional<Merger> merger_;
  absl::Status status_;
  bool timed_out_ = false;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_CLUSTER_COORDINATOR_H_

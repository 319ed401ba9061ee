// Connects the rounds that this node coordinates to the ShardService of each member.
//
// All frames of search share one tag on the cluster's links. The CallRouter passes a call to this
// node's ShardService, and an answer to the Round that waits for it. A frame to this node itself
// takes the same path, but is not encoded.
//
// A receiver only records a frame and wakes its task, so a local delivery never runs a query inside
// another. Engine thread only. Both classes borrow their constructors' arguments.
#ifndef SLOTMESH_NODE_SEARCH_CLUSTER_CALL_ROUTER_H_
#define SLOTMESH_NODE_SEARCH_CLUSTER_CALL_ROUTER_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "node/search/cluster/coverage.h"
#include "node/search/cluster/membership.h"
#include "node/search/cluster/shard_service.h"

namespace slotmesh::node::search {

class Round;

class CallRouter {
 public:
  CallRouter(const SearchContext& context, Membership& cluster);

  void OnFrame(const slots::NodeId& from, std::string_view bytes);
  ShardService& service() { return service_; }
  slots::NodeId self() const { return cluster_.self(); }
  uint64_t bad_frames() const { return bad_frames_; }

 private:
  friend class Round;

  bool Send(const slots::NodeId& to, Frame frame);
  void Deliver(const slots::NodeId& from, Frame frame);

  Membership& cluster_;
  ShardService service_;
  absl::flat_hash_map<uint64_t, Round*> rounds_;
  uint64_t last_round_;  // Starts at random, so that an answer to an earlier process matches none.
  uint64_t bad_frames_ = 0;
};

// One request to all shards: it steps a Coverage, and sends the frames that the Coverage asks for.
// Its destruction cancels the outstanding calls.
class Round {
 public:
  // `task` is woken when Run() can continue. The results that arrive are added to `memory`.
  Round(CallRouter& router, ScheduledTask& task, QueryMemory::Account& memory,
        const QueryCall& query_call, const slots::SlotSet& slots, bool prefers_replicas);
  ~Round();
  Round(const Round&) = delete;
  Round& operator=(const Round&) = delete;

  // Returns coverage().done().
  bool Run(int64_t deadline_ns);
  Coverage& coverage() { return coverage_; }
  std::string DescribeWait() const {
    return coverage_.DescribeWait(*router_.cluster_.picture().map);
  }

 private:
  friend class CallRouter;

  void Perform(std::vector<Coverage::Output> outputs, uint32_t timeout_ms);

  CallRouter& router_;
  ScheduledTask& task_;
  QueryMemory::Account& memory_;
  const QueryCall& query_call_;
  const uint64_t id_;
  Coverage coverage_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_CLUSTER_CALL_ROUTER_H_

// Serves the calls of coordinators, including this node's own (step 4 of the route in
// node/search/commands/search.h).
//
// Each call is a task that runs a Pass, and then sends the result in parts. A call ends by its
// own time limit, so it needs no cancellation from a coordinator that has died. Engine thread only.
#ifndef SLOTMESH_NODE_SEARCH_CLUSTER_SHARD_SERVICE_H_
#define SLOTMESH_NODE_SEARCH_CLUSTER_SHARD_SERVICE_H_

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <utility>

#include "node/search/cluster/messages.h"
#include "node/search/cluster/pass.h"
#include "node/search/cluster/servable_slots.h"
#include "node/search/local/local_indexes.h"
#include "node/search/local/query_memory.h"
#include "node/search/local/scheduler.h"

namespace slotmesh::node::search {

// The objects of this node that queries work on. All are borrowed.
struct SearchContext {
  Engine& engine;
  Scheduler& scheduler;
  LocalIndexes& indexes;
  ServableSlots& servable_slots;
  QueryMemory& query_memory;
};

// Makes the pass for a call. It may borrow the frame and the task.
using MakePass = std::function<std::unique_ptr<Pass>(const CallFrame& frame, ScheduledTask& task)>;

class ShardService {
 public:
  // Further calls are refused, so their coordinators retry.
  static constexpr size_t kCallsMax = 4096;

  // Returns false if the frame is lost.
  using Sender = std::function<bool(const slots::NodeId& to, Frame frame)>;

  ShardService(const SearchContext& context, Sender send);
  ~ShardService();

  // For the calls with Purpose::kSeries.
  void set_series_passes(MakePass make) { make_series_pass_ = std::move(make); }
  void OnCall(const slots::NodeId& from, CallId id, CallFrame frame);
  void OnProbe(const slots::NodeId& from, CallId id);
  void OnCancel(const slots::NodeId& from, CallId id);

 private:
  class Call;
  using Key = std::pair<slots::NodeId, CallId>;

  void Refuse(const Key& key, const char* reason);

  const SearchContext context_;
  const Sender send_;
  MakePass make_series_pass_;
  std::map<Key, std::unique_ptr<Call>> calls_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_CLUSTER_SHARD_SERVICE_H_

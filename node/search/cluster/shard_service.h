// Serves the calls of coordinators, including this node's own. Each call is a task that runs a
// ShardPass, and then sends the answer in parts. Engine thread only.
#ifndef SLOTMESH_NODE_SEARCH_CLUSTER_SHARD_SERVICE_H_
#define SLOTMESH_NODE_SEARCH_CLUSTER_SHARD_SERVICE_H_

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <utility>

#include "node/search/cluster/holdings.h"
#include "node/search/cluster/messages.h"
#include "node/search/local/local_indexes.h"
#include "node/search/local/scheduler.h"

namespace slotmesh::node::search {

// The objects of this node that queries work on. All are borrowed.
struct Site {
  Engine& engine;
  Scheduler& scheduler;
  LocalIndexes& indexes;
  Holdings& holdings;
};

class ShardService {
 public:
  // Further calls are refused, so their coordinators retry.
  static constexpr size_t kCallsMax = 4096;
  // A call sends about this much ahead of its coordinator, so that it cannot fill the link.
  static constexpr size_t kWindowBytes = size_t{256} << 10;

  // Returns false if the frame is lost.
  using Sender = std::function<bool(const slots::NodeId& to, Frame frame)>;

  ShardService(const Site& site, Sender send);
  ~ShardService();

  void OnCall(const slots::NodeId& from, CallId id, CallFrame frame);
  void OnProbe(const slots::NodeId& from, CallId id);
  void OnCancel(const slots::NodeId& from, CallId id);

 private:
  class Call;
  using Key = std::pair<slots::NodeId, CallId>;

  void Refuse(const Key& key, const char* reason);

  const Site site_;
  const Sender send_;
  std::map<Key, std::unique_ptr<Call>> calls_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_CLUSTER_SHARD_SERVICE_H_

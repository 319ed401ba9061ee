// Creates whole databases at their first write.
//
// Each name has at most one proposal under way, however many clients wait for it. If two nodes
// propose one name, the ledger accepts the first. Engine thread only.
#ifndef SLOTMESH_NODE_CLUSTER_SINGLE_CREATOR_H_
#define SLOTMESH_NODE_CLUSTER_SINGLE_CREATOR_H_

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>

#include "node/cluster/serving/cluster_state.h"
#include "node/cluster/single/placement.h"
#include "node/engine/engine.h"
#include "slots/base/posted_tasks.h"

namespace slotmesh::node {

class DatabaseCreator {
 public:
  // The least time between two proposals of one name.
  static constexpr int64_t kRetryMillis = 200;

  // `on_created` runs when the picture has a database that was asked for.
  DatabaseCreator(ClusterState& state, const Engine& engine, BytesOfNode bytes_of,
                  std::function<void()> on_created)
      : state_(state),
        engine_(engine),
        bytes_of_(std::move(bytes_of)),
        on_created_(std::move(on_created)) {}

  // Proposes the database on `shard`. If that is null, placement.h chooses one. The caller asks
  // again until the database exists. Returns why the cluster refuses it, or nothing while it may
  // still come.
  std::string Create(const slots::DatabaseName& name, const slots::ShardInfo* shard);

 private:
  struct Attempt {
    bool under_way = false;
    int64_t ended_ms = 0;
    std::string refusal;
  };
  using Key = std::pair<std::string, uint32_t>;

  void OnAnswer(const Key& key, const absl::Status& status);

  ClusterState& state_;
  const Engine& engine_;
  const BytesOfNode bytes_of_;
  const std::function<void()> on_created_;
  // A failed attempt stays. There is at most one for each user and number below `databases`.
  std::map<Key, Attempt> attempts_;
  Lifetime lifetime_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_SINGLE_CREATOR_H_

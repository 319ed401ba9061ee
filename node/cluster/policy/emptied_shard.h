// A shard that has lost its last slot to another one has nothing to do any more: its nodes become
// replicas of the one that took it (cluster-allow-replica-migration, as in Redis).
//
// Each node decides for itself; a primary that goes takes those replicas along that would stay. A
// process that never saw its shard own a slot does nothing: an empty primary waits for its first
// ones. A step machine of the engine thread, without clock and I/O; REQUIRES: Step() is called now
// and then.
#ifndef SLOTMESH_NODE_CLUSTER_POLICY_EMPTIED_SHARD_H_
#define SLOTMESH_NODE_CLUSTER_POLICY_EMPTIED_SHARD_H_

#include <cstdint>
#include <optional>
#include <string>

#include "slots/ledger/entry.h"
#include "slots/ledger/view.h"
#include "slots/slot_map.h"

namespace slotmesh::node {

class EmptiedShard {
 public:
  // After a proposal that has changed nothing, until the next one.
  static constexpr int64_t kRetryMillis = 1000;

  struct Output {
    std::optional<ledger::ReplicaAssigned> move;  // Due now; to be proposed.
    std::string note;                             // For the log; empty if there is nothing to say.
  };

  // `decided` is the view that the map is of.
  Output Step(const slots::SlotMap& map, const ledger::View& decided, const ledger::NodeBoot& self,
              bool allowed, int64_t now_ms);

 private:
  void Watch(const slots::ShardInfo& shard);

  slots::ShardId shard_;
  slots::SlotSet had_;  // The last ones that the shard was seen to own.
  bool told_ = false;
  slots::MapVersion proposed_on_;
  int64_t next_ms_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_POLICY_EMPTIED_SHARD_H_

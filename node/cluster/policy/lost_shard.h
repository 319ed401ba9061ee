// Gives up a shard whose primary is lost for good, together with its data.
//
// The work is a series of ordinary ledger entries. Each one is chosen from the current picture, so
// an interrupted run can be repeated, and members of older versions can apply it:
//   1. The shard's moves are aborted.
//   2. A slot that another shard imports key by key goes to that shard, which has some of its keys.
//   3. All other hash slots lose their owner. Whole databases go to a live shard, empty. They keep
//      their names and limits, so that their users do not end up in the shared databases.
//   4. Dead replicas leave the cluster. Live replicas, which are empty, join other shards.
// The primary stays a member without slots, which CLUSTER FORGET can remove.
//
// The ledger commits steps 2 and 3 only after the primary's lease has ended (SAFETY 8). It refuses
// them if a replica was promoted or the primary resumed in the meantime (SAFETY 3).
#ifndef SLOTMESH_NODE_CLUSTER_POLICY_LOST_SHARD_H_
#define SLOTMESH_NODE_CLUSTER_POLICY_LOST_SHARD_H_

#include <optional>

#include "absl/status/statusor.h"
#include "node/cluster/link/control_link.h"
#include "node/cluster/serving/cluster_state.h"
#include "slots/ledger/entry.h"

namespace slotmesh::node {

// The next entry to propose. Absent if `node` is no primary, or has neither slots nor replicas.
// FAILED_PRECONDITION if `node` is alive, or if a live replica may hold data. `own_keys` is the
// number of keys on this node. Pure.
absl::StatusOr<std::optional<ledger::Change>> NextStepToGiveUp(const ClusterPicture& picture,
                                                               const slots::NodeId& self,
                                                               uint64_t own_keys,
                                                               const slots::NodeId& node);

// Proposes these entries one after the other, then calls `done`. Engine thread, outside commands or
// in one that may block. `state` and `engine` must outlive the work.
void GiveUpShard(ClusterState& state, const Engine& engine, const slots::NodeId& node,
                 ControlLink::Done done);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_POLICY_LOST_SHARD_H_

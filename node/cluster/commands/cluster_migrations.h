// Slot moves that somebody asks for (CLUSTER MIGRATESLOTS, slotmesh reshard). What happens to them
// stands in migration/.
//
// Engine thread only.
#ifndef SLOTMESH_NODE_CLUSTER_COMMANDS_CLUSTER_MIGRATIONS_H_
#define SLOTMESH_NODE_CLUSTER_COMMANDS_CLUSTER_MIGRATIONS_H_

#include "absl/status/statusor.h"
#include "node/cluster/serving/cluster_state.h"
#include "slots/ledger/entry.h"

namespace slotmesh::node {

// A shard as the plan of a move names it. Aborted while its primary has been restarted and the
// ledger has not given the shard to the new process yet: when it does, that calls the shard's moves
// off (SAFETY 19), so it is worth asking again.
absl::StatusOr<ledger::MoveSide> SideOfMove(ClusterState& state, const slots::ShardId& shard);

// False for a plan or a record that moves only whole databases. CLUSTER subcommands neither list
// nor cancel such a move.
template <typename Move>
bool MovesHashSlots(const Move& move) {
  return !move.slots.HashSlots().empty();
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_COMMANDS_CLUSTER_MIGRATIONS_H_

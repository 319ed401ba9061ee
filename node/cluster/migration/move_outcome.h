// What a picture of the cluster says about a slot move. Pure functions.
#ifndef SLOTMESH_NODE_CLUSTER_MIGRATION_MOVE_OUTCOME_H_
#define SLOTMESH_NODE_CLUSTER_MIGRATION_MOVE_OUTCOME_H_

#include <optional>
#include <string>

#include "node/cluster/link/control_link.h"
#include "slots/ledger/view.h"
#include "slots/slot_map.h"

namespace slotmesh::node {

struct MoveOutcome {
  bool committed = false;
  std::string reason;  // Why the move was aborted. Meaningless after a commit.
};

// Absent while the move is running. If the ledger no longer knows the plan, the move counts as
// committed when the target owns all its slots. REQUIRES: an earlier picture has shown the plan.
std::optional<MoveOutcome> FindOutcome(const ledger::MovePlan& plan, const ClusterPicture& picture);

// True if `map` names the process of `link`, not only its node, as the primary of its shard.
bool IsPrimaryProcess(const slots::SlotMap& map, const ControlLink& link);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_MIGRATION_MOVE_OUTCOME_H_

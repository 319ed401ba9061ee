#include "node/cluster/migration/move_outcome.h"

namespace slotmesh::node {

std::optional<MoveOutcome> FindOutcome(const ledger::MovePlan& plan,
                                       const ClusterPicture& picture) {
  if (picture.decided->FindMove(plan.plan) != nullptr) return std::nullopt;
  if (const ledger::FinishedMove* finished = picture.decided->FindFinished(plan.plan)) {
    return MoveOutcome{.committed = finished->committed, .reason = finished->reason};
  }
  // The ledger has dropped the record of this old move, or the node follows another log now.
  const slots::ShardInfo* target = picture.map->FindShard(plan.target.shard);
  return MoveOutcome{.committed = target != nullptr && target->slots.ContainsAll(plan.slots),
                     .reason = "the ledger knows nothing of it any more"};
}

bool IsPrimaryProcess(const slots::SlotMap& map, const ControlLink& link) {
  const slots::ShardInfo* shard = map.ShardOf(link.self());
  return shard != nullptr && shard->primary == link.self() && shard->primary_boot == link.boot();
}

}  // namespace slotmesh::node

#include "node/search/cluster/holdings.h"

#include <utility>

namespace slotmesh::node::search {

slots::SlotSet Holdings::Servable(const Assignment& assignment) {
  if (cluster_ == nullptr) return assignment.slots;
  const ClusterPicture& picture = cluster_->picture();
  const slots::NodeId self = cluster_->self();
  const slots::ShardInfo* shard = picture.map->ShardOf(self);
  if (shard == nullptr || picture.data_missing || engine_.loading.active) return {};
  const Share share = assignment.share;
  const slots::SlotSet readable = cluster_->ReadableSlots() & assignment.slots;
  if (share == Share::kCopied) {
    const bool follows = shard->primary == assignment.peer && engine_.replication.is_replica &&
                         !engine_.replication.stale;
    return follows ? readable : slots::SlotSet();
  }
  // Without the lease, another primary may have acknowledged writes (SAFETY 6).
  if (shard->primary != self || !engine_.role->MayAcknowledge()) return {};
  if (share == Share::kConfirmed && !IsSettledAt(assignment.first_half.replication_offset))
    return {};
  // In a newer map, an open slot may belong to another move than the one that the source has seen.
  const bool receives =
      share == Share::kArrived && Now().map_sequence <= assignment.first_half.map_sequence;

  slots::SlotSet servable = share == Share::kLeaving ? slots::SlotSet() : readable;
  for (const ledger::OpenedSlot& open : picture.decided->opened) {
    if (open.migrating_to.is_zero() || !assignment.slots.Contains(open.slot)) continue;
    const slots::NodeId target = TargetOf(*picture.map, open);
    const bool leaves =
        share == Share::kLeaving && target == assignment.peer && readable.Contains(open.slot);
    if (leaves || (receives && target == self)) {
      servable.Add(open.slot);
    } else {
      servable.Remove(open.slot);
    }
  }
  return servable;
}

Moment Holdings::Now() const {
  if (cluster_ == nullptr) return {};
  return {cluster_->picture().map->version().sequence, engine_.journal.offset()};
}

bool Holdings::IsSettledAt(uint64_t offset) {
  const slots::MapVersion& version = cluster_->picture().map->version();
  if (std::exchange(settled_map_, version) != version) settled_offset_ = engine_.journal.offset();
  return offset >= settled_offset_;
}

}  // namespace slotmesh::node::search

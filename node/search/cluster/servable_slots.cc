#include "node/search/cluster/servable_slots.h"

namespace slotmesh::node::search {

slots::SlotSet ServableSlots::For(const Assignment& assignment) {
  if (cluster_ == nullptr) return assignment.slots;
  const ClusterPicture& picture = cluster_->picture();
  const slots::NodeId self = cluster_->self();
  const slots::ShardInfo* shard = picture.map->ShardOf(self);
  // While the data is missing or loading, an answer would omit documents.
  if (shard == nullptr || picture.data_missing || engine_.loading.active) return {};
  const CallKind kind = assignment.kind;
  const slots::SlotSet readable = cluster_->ReadableSlots() & assignment.slots;
  if (kind == CallKind::kReplica) {
    // The peer will confirm this answer by its offset, which means something only in its stream.
    const bool follows = shard->primary == assignment.peer && engine_.replication.is_replica &&
                         !engine_.replication.stale;
    return follows ? readable : slots::SlotSet();
  }
  // Without the lease, another primary may have acknowledged writes (SAFETY 6).
  if (shard->primary != self || !engine_.role->MayAcknowledge()) return {};
  // A replica that had not reached the last move may have lacked the keys of a slot that it served.
  const IndexVersion& first = assignment.first_version;
  if (kind == CallKind::kConfirmReplica && !HasNoMoveSince(first.replication_offset)) return {};
  // In a newer map, an open slot may belong to another move than the one that the source has seen.
  const bool may_be_target =
      kind == CallKind::kMoveTarget && CurrentVersion().map_sequence <= first.map_sequence;

  // For a slot that moves as a whole, `readable` decides. A slot that moves key by key is *open*.
  // Its source serves it only while it is open. Its target serves it then too, although it does not
  // own it yet, and also after the move, when it has all keys.
  slots::SlotSet servable = kind == CallKind::kMoveSource ? slots::SlotSet() : readable;
  for (const ledger::OpenedSlot& open : picture.decided->opened) {
    if (open.migrating_to.is_zero() || !assignment.slots.Contains(open.slot)) continue;
    const slots::NodeId target = TargetOf(*picture.map, open);
    const bool serves_as_source =
        kind == CallKind::kMoveSource && target == assignment.peer && readable.Contains(open.slot);
    const bool serves_as_target = may_be_target && target == self;
    // No node has all keys of a moving slot, so every other kind of call must leave it out.
    if (serves_as_source || serves_as_target) {
      servable.Add(open.slot);
    } else {
      servable.Remove(open.slot);
    }
  }
  return servable;
}

IndexVersion ServableSlots::CurrentVersion() const {
  if (cluster_ == nullptr) return {};
  return {cluster_->picture().map->version().sequence, engine_.journal.offset()};
}

bool ServableSlots::HasNoMoveSince(uint64_t offset) {
  const slots::MapVersion& version = cluster_->picture().map->version();
  // Each move changes the map. The change is noticed only here, so the recorded offset may be too
  // high. That is safe: the coordinator then asks the primary instead of the replica.
  if (version != seen_map_) {
    seen_map_ = version;
    map_offset_ = engine_.journal.offset();
  }
  return offset >= map_offset_;
}

}  // namespace slotmesh::node::search

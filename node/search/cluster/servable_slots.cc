#include "node/search/cluster/servable_slots.h"

#include <vector>

namespace slotmesh::node::search {

bool ServableSlots::MayServe(const Assignment& assignment) {
  const ClusterPicture& picture = cluster_->picture();
  const slots::ShardInfo* shard = picture.map->ShardOf(cluster_->self());
  // While the data is missing or loading, an answer would omit documents.
  if (shard == nullptr || picture.data_missing || engine_.loading.active) return false;
  if (assignment.kind == CallKind::kReplica) {
    // The peer will confirm this answer by its offset, which means something only in its stream.
    return shard->primary == assignment.peer && engine_.replication.is_replica &&
           !engine_.replication.stale;
  }
  // Without the lease, another primary may have acknowledged writes (SAFETY 6).
  if (shard->primary != cluster_->self() || !engine_.role->MayAcknowledge()) return false;
  // A replica that had not reached the last move may have lacked the keys of a slot that it served.
  return assignment.kind != CallKind::kConfirmReplica ||
         HasNoMoveSince(assignment.first_version.replication_offset);
}

// A slot that moves key by key is *open*. Its source serves it only while it is open. Its target
// serves it then too, although it does not own it yet, and also after the move, when it has all
// keys.
void ServableSlots::ApplyOpenSlots(const Assignment& assignment, slots::SlotSet* servable) const {
  const ClusterPicture& picture = cluster_->picture();
  const bool is_source = assignment.kind == CallKind::kMoveSource;
  // In a newer map, an open slot may belong to another move than the one that the source has seen.
  const bool may_be_target = assignment.kind == CallKind::kMoveTarget &&
                             CurrentVersion().map_sequence <= assignment.first_version.map_sequence;
  std::vector<slots::Slot> served;
  for (const ledger::OpenedSlot& open : picture.decided->opened) {
    if (open.migrating_to.is_zero() || !assignment.slots.Contains(open.slot)) continue;
    const slots::NodeId target = TargetOf(*picture.map, open);
    const bool serves_as_source =
        is_source && target == assignment.peer && servable->Contains(open.slot);
    if (serves_as_source || (may_be_target && target == cluster_->self()))
      served.push_back(open.slot);
    // No node has all keys of a moving slot, so every other kind of call must leave it out.
    servable->Remove(open.slot);
  }
  if (is_source) servable->Clear();
  for (const slots::Slot slot : served) servable->Add(slot);
}

slots::SlotSet ServableSlots::For(const Assignment& assignment) {
  if (cluster_ == nullptr) return assignment.slots;
  if (!MayServe(assignment)) return {};
  slots::SlotSet servable = cluster_->ReadableSlots();
  servable &= assignment.slots;
  if (assignment.kind != CallKind::kReplica) ApplyOpenSlots(assignment, &servable);
  return servable;
}

bool ServableSlots::HasAll(const Assignment& assignment) {
  if (cluster_ == nullptr) return true;
  if (assignment.kind != CallKind::kOwned || !cluster_->picture().decided->opened.empty())
    return For(assignment) == assignment.slots;
  return MayServe(assignment) && cluster_->AreReadable(assignment.slots);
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

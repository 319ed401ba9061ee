// Changes of the cluster that a node proposes by itself: it follows the slots that its shard has
// lost, covers a primary without a replica, and claims the slots of the keys that it has loaded. A
// primary without persistence also resumes or hands over its shard after a restart. A primary
// drops the keys of deleted whole databases, and restores those that only its files know.
//
// Engine thread only.
#ifndef SLOTMESH_NODE_MEMBER_OWN_PROPOSALS_H_
#define SLOTMESH_NODE_MEMBER_OWN_PROPOSALS_H_

#include <cstdint>
#include <functional>
#include <optional>

#include "node/cluster/policy/emptied_shard.h"
#include "node/cluster/policy/empty_primary.h"
#include "node/cluster/policy/held_databases.h"
#include "node/cluster/policy/held_slots.h"
#include "node/cluster/policy/replica_migration.h"
#include "node/cluster/serving/cluster_state.h"
#include "node/engine/engine.h"
#include "slots/base/log.h"
#include "slots/slot_set.h"

namespace slotmesh::node {

class OwnProposals {
 public:
  // True if the files and all in-sync replicas have the journal up to that offset.
  using IsDurable = std::function<bool(uint64_t offset)>;

  // Borrows the first three.
  OwnProposals(ClusterState& state, Engine& engine, Log& log, IsDurable is_durable);

  // This process has found no data files, and its configuration keeps none.
  void NoteStartWithoutPersistence() { empty_primary_.emplace(); }
  // `hz` times a second. `has_loaded`: the node's files have been.
  void Tick(bool has_loaded, const slots::Machines& machines = {});
  // Call for each new picture too, because a node may become a replica and be removed between two
  // ticks.
  void SettleKeys(bool has_loaded);

  // This node is alone in its cluster, and has keys of hash slots that it does not own, or may have
  // once its files are loaded.
  bool HoldsUnownedKeys() const;
  // Walks all slots, and returns those that other shards own, of which this node has keys.
  const slots::SlotSet& FindLeftoverSlots();
  // Like FindLeftoverSlots(), but without the walk, so it may miss a new leftover for one tick.
  // It is absent in the usual case, which saves DBSIZE and the like the work on an empty set.
  std::optional<slots::SlotSet> LeftoverSlots() const;
  const HeldSlots& held_slots() const { return held_slots_; }
  HeldSlots& held_slots() { return held_slots_; }

 private:
  void FollowSlots();
  void MigrateReplica(const slots::Machines& machines);
  void ResumeEmpty();
  void SettleDatabases();
  HeldSlots::Held InspectKeys() const;
  bool IsElsewhere(slots::Slot slot) const;
  slots::SlotSet ElsewhereAmong(const slots::SlotSet& slots) const;

  ClusterState& state_;
  Engine& engine_;
  Log& log_;
  IsDurable is_durable_;
  EmptiedShard emptied_shard_;
  ReplicaMigration replica_migration_;
  HeldSlots held_slots_;
  HeldDatabases held_databases_;
  uint64_t dropped_offset_ = 0;  // The journal offset after the last drop of a database.
  std::optional<EmptyPrimary> empty_primary_;
  slots::SlotSet leftover_;  // As of the last FindLeftoverSlots().
  bool has_leftover_ = false;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_OWN_PROPOSALS_H_

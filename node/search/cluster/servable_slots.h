// Decides for which slots this node may answer a call right now (SAFETY 57 and 58).
//
// An index holds whatever keys the node has, which may include half-imported slots, slots that have
// left, and the data of a deposed primary. The coordinator's map may be out of date too, so the
// called node decides. Engine thread only. Borrows the constructor's arguments.
#ifndef SLOTMESH_NODE_SEARCH_CLUSTER_SERVABLE_SLOTS_H_
#define SLOTMESH_NODE_SEARCH_CLUSTER_SERVABLE_SLOTS_H_

#include <cstdint>

#include "node/engine/engine.h"
#include "node/search/cluster/membership.h"
#include "node/search/cluster/messages.h"

namespace slotmesh::node::search {

class ServableSlots {
 public:
  // `cluster` is null on a standalone node, which serves everything.
  ServableSlots(const Engine& engine, const Membership* cluster)
      : engine_(engine), cluster_(cluster) {}

  // Returns those of the assignment's slots that this node may serve.
  slots::SlotSet For(const Assignment& assignment);
  // True if For() would return all of them. Most queries of a single shard need no more.
  bool HasAll(const Assignment& assignment);
  IndexVersion CurrentVersion() const;

 private:
  // These two REQUIRE: a cluster.
  bool MayServe(const Assignment& assignment);
  void ApplyOpenSlots(const Assignment& assignment, slots::SlotSet* servable) const;
  // True only if the map has not changed since the replication stream was at this offset.
  bool HasNoMoveSince(uint64_t offset);

  const Engine& engine_;
  const Membership* const cluster_;
  slots::MapVersion seen_map_;
  uint64_t map_offset_ = 0;  // At or after the offset at which `seen_map_` took effect.
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_CLUSTER_SERVABLE_SLOTS_H_

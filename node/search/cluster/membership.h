// The cluster as search sees it. node/app implements it over the bus, and tests in memory. Engine
// thread only.
#ifndef SLOTMESH_NODE_SEARCH_CLUSTER_MEMBERSHIP_H_
#define SLOTMESH_NODE_SEARCH_CLUSTER_MEMBERSHIP_H_

#include <string>

#include "node/cluster/link/control_link.h"
#include "slots/ids.h"
#include "slots/slot_set.h"

namespace slotmesh::node::search {

class Membership {
 public:
  virtual ~Membership() = default;

  virtual slots::NodeId self() const = 0;
  virtual const ClusterPicture& picture() const = 0;
  // As ClusterState::ReadableSlots().
  virtual slots::SlotSet ReadableSlots() const = 0;
  virtual bool AreReadable(const slots::SlotSet& slots) const {
    return ReadableSlots().ContainsAll(slots);
  }
  // Frames to one node arrive in order, or are lost. Returns false if this one is lost already.
  virtual bool Send(const slots::NodeId& to, std::string frame) = 0;
};

// The primary that receives the keys of an open slot. Zero if the slot's keys go nowhere.
inline slots::NodeId TargetOf(const slots::SlotMap& map, const ledger::OpenedSlot& open) {
  const slots::ShardInfo* shard = map.ShardOf(open.migrating_to);
  return shard == nullptr ? slots::NodeId() : shard->primary;
}

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_CLUSTER_MEMBERSHIP_H_

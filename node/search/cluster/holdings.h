// Decides for which slots this node may answer at this moment (SAFETY 57 and 58). Engine thread
// only. Borrows the constructor's arguments.
#ifndef SLOTMESH_NODE_SEARCH_CLUSTER_HOLDINGS_H_
#define SLOTMESH_NODE_SEARCH_CLUSTER_HOLDINGS_H_

#include <cstdint>

#include "node/engine/engine.h"
#include "node/search/cluster/membership.h"
#include "node/search/cluster/messages.h"

namespace slotmesh::node::search {

class Holdings {
 public:
  // `cluster` is null on a standalone node, which serves everything.
  Holdings(const Engine& engine, const Membership* cluster) : engine_(engine), cluster_(cluster) {}

  // A subset of the assignment's slots.
  slots::SlotSet Servable(const Assignment& assignment);
  Moment Now() const;

 private:
  // True if the stream has carried no move since this offset.
  bool IsSettledAt(uint64_t offset);

  const Engine& engine_;
  const Membership* const cluster_;
  // Each move changes the map. The offset is at least the one at which this map took effect.
  slots::MapVersion settled_map_;
  uint64_t settled_offset_ = 0;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_CLUSTER_HOLDINGS_H_

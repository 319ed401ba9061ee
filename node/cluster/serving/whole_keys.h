// Finds the whole databases in which a node has keys.
//
// Engine thread only. Costs one look-up for each whole database that the node ever used.
#ifndef SLOTMESH_NODE_CLUSTER_SERVING_WHOLE_KEYS_H_
#define SLOTMESH_NODE_CLUSTER_SERVING_WHOLE_KEYS_H_

#include "node/keyspace/keyspace.h"
#include "slots/slot_set.h"

namespace slotmesh::node {

inline slots::SlotSet WholeSlotsWithKeys(const Keyspace& keyspace) {
  slots::SlotSet held;
  for (const int index : keyspace.whole_indexes()) {
    if (keyspace.database(index).size() > 0) held.Add(static_cast<slots::Slot>(index));
  }
  return held;
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_SERVING_WHOLE_KEYS_H_

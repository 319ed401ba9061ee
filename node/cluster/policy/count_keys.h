// Counts the keys of slots, in all ordinary databases or in a whole one. Engine thread.
#ifndef SLOTMESH_NODE_CLUSTER_POLICY_COUNT_KEYS_H_
#define SLOTMESH_NODE_CLUSTER_POLICY_COUNT_KEYS_H_

#include <cstdint>

#include "node/keyspace/keyspace.h"
#include "slots/slot_set.h"

namespace slotmesh::node {

inline uint64_t CountKeysIn(const Keyspace& keyspace, slots::Slot slot) {
  if (keyspace.IsWhole(slot)) return keyspace.database(slot).size();
  uint64_t keys = 0;
  for (int i = 0; i < keyspace.database_count(); ++i) keys += keyspace.database(i).slot_size(slot);
  return keys;
}

inline uint64_t CountKeys(const Keyspace& keyspace, const slots::SlotSet& slots) {
  if (keyspace.size() == 0) return 0;
  uint64_t keys = 0;
  slots.ForEach([&](slots::Slot slot) { keys += CountKeysIn(keyspace, slot); });
  return keys;
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_POLICY_COUNT_KEYS_H_

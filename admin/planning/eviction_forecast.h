// Predicts what a primary evicts when its limits or its data change.
//
// The model follows node/engine/memory_limit.h: each whole database first meets its own limit, and
// then the node meets its maxmemory. It takes the keys of one pool as equally large. Pure
// functions.
#ifndef SLOTMESH_ADMIN_PLANNING_EVICTION_FORECAST_H_
#define SLOTMESH_ADMIN_PLANNING_EVICTION_FORECAST_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/types/span.h"
#include "slots/whole_slots.h"

namespace slotmesh::admin {

// The keys of one whole database, or those of all hash slots.
struct KeyPool {
  // A part of this pool with `part_bytes` bytes.
  KeyPool Part(uint64_t part_bytes) const;

  uint64_t keys = 0;
  uint64_t expiring_keys = 0;
  uint64_t bytes = 0;
  slots::DatabaseLimit limit = {};
};

struct NodeMemory {
  static constexpr slots::Slot kHashSlots = 0;

  void Add(slots::Slot pool, const KeyPool& keys);
  void Remove(slots::Slot pool, const KeyPool& keys);

  uint64_t used_bytes = 0;  // As maxmemory counts them.
  slots::DatabaseLimit limit;
  slots::DatabaseLimit own_limit = {};        // Applies if the cluster sets none.
  std::map<slots::Slot, KeyPool> pools = {};  // By whole slot, or kHashSlots.
  uint64_t backlog_room_bytes = 0;            // Arriving keys also fill the replication backlog.
};

// The harm that a change does to one node.
struct Overflow {
  std::string node;
  uint64_t bytes = 0;  // These two are evicted.
  uint64_t keys = 0;
  bool refuses_writes = false;  // Evictions cannot meet a limit.
  // The limit that is exceeded, and the memory that counts against it.
  uint64_t limit_bytes = 0;
  uint64_t needed_bytes = 0;
};

// Leaves out what the node evicts or refuses even in the state `before`.
Overflow ForecastOverflow(const std::string& node, const NodeMemory& before,
                          const NodeMemory& after);

// Each returns a sentence without a full stop, or nothing if no node suffers that harm.
std::string DescribeEvictedKeys(absl::Span<const Overflow> overflows);
std::string DescribeRefusedWrites(absl::Span<const Overflow> overflows);

// FAILED_PRECONDITION, unless `evicted`, a result of DescribeEvictedKeys(), is empty.
absl::Status RefuseEvictions(const std::string& evicted);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_PLANNING_EVICTION_FORECAST_H_

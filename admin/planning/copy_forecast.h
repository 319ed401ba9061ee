// Predicts what a restore, an import or an export makes its destination evict.
//
// The facts come from INFO, because either side may be Redis or Valkey. Pure functions.
#ifndef SLOTMESH_ADMIN_PLANNING_COPY_FORECAST_H_
#define SLOTMESH_ADMIN_PLANNING_COPY_FORECAST_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "admin/planning/eviction_forecast.h"
#include "admin/view/info_fields.h"

namespace slotmesh::admin {

// A key takes at least this much in its hash table, which `used_memory_dataset` leaves out.
inline constexpr uint64_t kTableBytesPerKey = 8;

// The keys that a copy writes into one pool.
struct Arrival {
  void Add(const KeyPool& more);

  KeyPool pool = {};
  uint64_t replaced_bytes = 0;  // Of the keys that they overwrite.
};

// A primary of the destination, or a database behind a single port.
struct CopyReceiver {
  // An empty `info` gives a receiver without a limit.
  static CopyReceiver OfInfo(std::string name, const InfoFields& info, std::optional<int> database);

  bool may_evict() const {
    return memory.limit.maxmemory > 0 && memory.limit.policy != "noeviction";
  }
  // A cache that evicts anyway may lose 1% of its limit without harm.
  Overflow Forecast() const;

  std::string name;
  NodeMemory memory = {};
  bool evicts_anyway = false;                    // It is full, and has evicted keys before.
  std::map<slots::Slot, Arrival> arrivals = {};  // Indexed as NodeMemory::pools.
};

// Counts the keys of `database`, or of all databases. The bytes are those of all the server's keys.
KeyPool KeysOfInfo(const InfoFields& info, std::optional<int> database);

// A low estimate of the bytes that a source's keys take at the destination. `sampled_bytes` is
// extrapolated from some of them. With `shares_server`, `info` also covers keys that stay behind.
uint64_t EstimateCopiedBytes(const InfoFields& info, uint64_t sampled_bytes, bool shares_server);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_PLANNING_COPY_FORECAST_H_

// The keys with most requests and most CPU time in the last 30 to 60 seconds.
//
// Engine thread only. Memory: that of five TopKeys, whose names are cut to kNameBytesMax.
#ifndef SLOTMESH_NODE_STATS_RECENT_KEYS_H_
#define SLOTMESH_NODE_STATS_RECENT_KEYS_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "node/stats/top_keys.h"

namespace slotmesh::node {

class RecentKeys {
 public:
  static constexpr int64_t kGenerationMillis = 30'000;
  static constexpr size_t kNameBytesMax = 256;

  struct Place {
    int32_t database = 0;
    int32_t slot = 0;
  };
  struct Key {
    Place place;
    std::string name;
    double requests = 0;  // Both are per second.
    double nanos = 0;
  };

  // The time of a `slow` request counts from the next tick on, scaled by its `slow_factor`.
  void Add(Place place, std::string_view name, uint64_t requests, uint64_t nanos, bool slow);
  // These three take the monotonic time. Call Tick() with the result of each LoadMeter::Tick().
  void Tick(int64_t now_ms, double slow_factor);
  void Restart(int64_t now_ms);
  // Includes the `count` keys with most requests, and as many with most CPU time. Unordered.
  std::vector<Key> Hottest(size_t count, int64_t now_ms) const;

 private:
  // A key's name in a TopKeys begins with the bytes of its Place.
  struct Generation {
    TopKeys requests;
    TopKeys nanos;
    int64_t begin_ms = 0;
  };

  Generation current_;
  Generation previous_;
  TopKeys slow_nanos_;  // Since the last tick.
  std::string scratch_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_STATS_RECENT_KEYS_H_

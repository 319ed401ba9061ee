// The most frequent items of a stream (Gong et al., "HeavyKeeper", 2018).
//
// A bucket counts one fingerprint. Each occurrence of another item lowers the count with the
// probability decay^count, and takes the bucket over at 0. The random numbers come from a counter
// that is stored with the value, so all copies draw the same ones. The buckets and the item would
// not suffice as a seed, because an item that lost a draw would lose it forever. Thread-compatible.
#ifndef SLOTMESH_NODE_SKETCHES_TOP_K_H_
#define SLOTMESH_NODE_SKETCHES_TOP_K_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "node/data/memory_mover.h"
#include "node/sketches/hash_grid.h"
#include "node/sketches/leader_heap.h"
#include "node/sketches/sketch.h"

namespace slotmesh::node {

struct TopKOptions {
  uint64_t k = 0;
  GridShape shape = {.width = 8, .depth = 7};
  double decay = 0.9;
};

class TopK : public Sketch<SketchKind::kTopK> {
 public:
  struct Bucket {
    uint32_t fingerprint;
    uint32_t count;
  };
  using Grid = HashGrid<Bucket>;

  static constexpr uint64_t kLeadersMax = 1 << 20;

  static bool IsValidDecay(double decay) { return decay > 0 && decay <= 1; }
  // REQUIRES: positive sizes and a valid decay.
  static absl::StatusOr<std::unique_ptr<TopK>> Create(const TopKOptions& options, AdmitBytes admit);

  // A sketch whose heap has no places yet, for loaders.
  TopK(Grid grid, double decay, uint32_t draws);

  // Returns true if the item expels a leader, after passing that leader's name to `on_expelled`.
  bool Add(std::string_view item, uint32_t increment,
           absl::FunctionRef<void(std::string_view)> on_expelled);
  // A bound on the number of decays that Add computes for this increment.
  uint64_t WorkOf(uint32_t increment) const {
    return grid_.shape().depth * std::min(increment, decaying_count_max_);
  }
  // As in Redis, it is 0 for a leader whose buckets have decayed below the lowest leader's count.
  uint32_t Count(std::string_view item) const;
  bool IsLeader(std::string_view item) const;

  const Grid& grid() const { return grid_; }
  LeaderHeap& leaders() { return leaders_; }
  const LeaderHeap& leaders() const { return leaders_; }
  double decay() const { return decay_; }
  uint32_t draws() const { return draws_; }

  size_t allocated_bytes() const {
    return grid_.block().allocated_bytes() + leaders_.allocated_bytes();
  }
  bool Relocate(MemoryMover& mover, uint64_t* next);
  const void* first_needed() const { return &leaders_[0]; }

 private:
  double Draw(uint32_t fingerprint);
  uint32_t Decay(Bucket& bucket, uint32_t fingerprint, uint32_t occurrences);

  Grid grid_;
  LeaderHeap leaders_;
  double decay_;
  uint32_t decaying_count_max_;  // The probability that a higher count decays is negligible.
  uint32_t draws_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SKETCHES_TOP_K_H_

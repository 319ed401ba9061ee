// ReadMemoryUse() for a caller that may ask thousands of times a second. jemalloc takes about 20 µs
// to add up its statistics, so a sample serves for a few milliseconds.
//
// The calling thread's own allocations always count at once. Used by one thread.
#ifndef SLOTMESH_NODE_STATS_MEMORY_SAMPLER_H_
#define SLOTMESH_NODE_STATS_MEMORY_SAMPLER_H_

#include <cstdint>
#include <optional>

#include "node/stats/buffer_arena.h"
#include "node/stats/memory.h"

namespace slotmesh::node {

class MemorySampler {
 public:
  // The allocations of other threads show after at most this time.
  static constexpr int64_t kSampleMillis = 10;

  explicit MemorySampler(const BufferArena* bus_buffers = nullptr) : bus_buffers_(bus_buffers) {}

  MemoryUse Read(int64_t now_ms);
  // Further figures of the sample of the last Read(). REQUIRES: there was a Read().
  uint64_t process_resident_bytes() const { return sample_->process_resident_bytes; }
  uint64_t bus_buffer_bytes() const { return sample_->bus_buffer_bytes; }

 private:
  struct Sample {
    MemoryUse use;
    uint64_t process_resident_bytes = 0;
    int64_t taken_ms = 0;
    int64_t thread_bytes = 0;  // What this thread had allocated and not freed.
    uint64_t bus_buffer_bytes = 0;
  };

  const BufferArena* bus_buffers_;
  ResidentSetReader resident_set_;
  std::optional<Sample> sample_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_STATS_MEMORY_SAMPLER_H_

#include "node/stats/memory_sampler.h"

#include <algorithm>
#include <cstdlib>

namespace slotmesh::node {
namespace {

// After a larger change, the sample's counts of pages would no longer fit the bytes in use.
constexpr int64_t kDriftBytesMax = 256 << 10;

// Nothing if the allocator has no counters for threads.
std::optional<int64_t> NetBytesOfThisThread() {
  const std::optional<uint64_t> allocated = AllocatorNumber("thread.allocated");
  const std::optional<uint64_t> freed = AllocatorNumber("thread.deallocated");
  if (!allocated.has_value() || !freed.has_value()) return std::nullopt;
  return static_cast<int64_t>(*allocated - *freed);
}

}  // namespace

MemoryUse MemorySampler::Read(int64_t now_ms) {
  const std::optional<int64_t> counted = NetBytesOfThisThread();
  const int64_t thread_bytes = counted.value_or(0);
  if (!counted.has_value() || !sample_.has_value() ||
      std::abs(now_ms - sample_->taken_ms) >= kSampleMillis ||
      std::abs(thread_bytes - sample_->thread_bytes) > kDriftBytesMax) {
    sample_ = Sample{ReadMemoryUse(), resident_set_.Bytes(), now_ms, thread_bytes};
    if (bus_buffers_ != nullptr) sample_->bus_buffer_bytes = bus_buffers_->Measure();
  }
  MemoryUse use = sample_->use;
  use.allocated_bytes += thread_bytes - sample_->thread_bytes;
  use.active_bytes = std::max(use.active_bytes, use.allocated_bytes);
  use.resident_bytes = std::max(use.resident_bytes, use.active_bytes);
  return use;
}

}  // namespace slotmesh::node

#include "node/stats/allocator_mover.h"

#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <iterator>

#include "node/data/prefetch.h"
#include "node/stats/memory.h"

// Of jemalloc, where the binary is linked with it.
extern "C" int mallctlnametomib(const char* name, size_t* mib, size_t* length)
    __attribute__((weak));
extern "C" int mallctlbymib(const size_t* mib, size_t length, void* old_value, size_t* old_size,
                            void* new_value, size_t new_size) __attribute__((weak));
extern "C" void* mallocx(size_t size, int flags) __attribute__((weak));
extern "C" size_t sallocx(const void* memory, int flags) __attribute__((weak));
extern "C" void dallocx(void* memory, int flags) __attribute__((weak));

namespace slotmesh::node {
namespace {

// MALLOCX_TCACHE_NONE. The thread's cache would hand out again what was freed just now.
constexpr int kWithoutCache = 1 << 8;
constexpr char kCacheEnabled[] = "thread.tcache.enabled";

// What "experimental.utilization.query" answers.
struct Utilization {
  void* current_slab;  // Where new allocations of this size go.
  size_t free;         // Places in the allocation's own slab.
  size_t places;
  size_t slab_bytes;
  size_t all_free;  // The same in all slabs of this size.
  size_t all_places;
};

void PrefetchStart(const void* memory) {
  for (const int offset : {0, 64, 128}) Prefetch(static_cast<const char*>(memory) + offset);
}

bool StandsBadly(const void* memory, const Utilization& use) {
  const auto at = reinterpret_cast<uintptr_t>(memory);
  const auto current = reinterpret_cast<uintptr_t>(use.current_slab);
  if (use.free == 0 || current == 0 || (at >= current && at < current + use.slab_bytes)) {
    return false;
  }
  // Where every second key was deleted all slabs are equally empty, but for few that are more so:
  // nearly the average is enough.
  return 8 * use.free * use.all_places >= 7 * use.all_free * use.places;
}

}  // namespace

AllocatorMover::Uncached::Uncached()
    : was_enabled_(AllocatorNumber(kCacheEnabled, 0).value_or(0)) {}

AllocatorMover::Uncached::~Uncached() { AllocatorNumber(kCacheEnabled, was_enabled_); }

AllocatorMover::AllocatorMover() {
  size_t length = std::size(query_);
  if (mallctlnametomib == nullptr ||
      mallctlnametomib("experimental.utilization.query", query_, &length) != 0 ||
      mallctlnametomib("experimental.utilization.batch_query", batch_query_, &length) != 0) {
    return;
  }
  query_length_ = length;
}

// The batch query takes no lock, and loads the allocator's records of these slabs into the cache.
void AllocatorMover::Prefetch(std::span<const void*> allocations) {
  if (!able() || allocations.empty()) return;
  for (const void* memory : allocations) PrefetchStart(memory);
  size_t unused[kPrefetchedMax][3];
  size_t size = allocations.size() * sizeof(unused[0]);
  mallctlbymib(batch_query_, query_length_, unused, &size, allocations.data(),
               allocations.size_bytes());
}

void* AllocatorMover::Copy(const void* memory) {
  Utilization use;
  size_t size = sizeof(use);
  if (!able() || mallctlbymib(query_, query_length_, &use, &size, &memory, sizeof(memory)) != 0 ||
      !StandsBadly(memory, use)) {
    return nullptr;
  }
  const size_t bytes = sallocx(memory, 0);
  void* copy = mallocx(bytes, kWithoutCache);
  if (copy == nullptr) return nullptr;
  // A slab fills in the order of addresses.
  PrefetchStart(static_cast<const char*>(copy) + 2 * bytes);
  return std::memcpy(copy, memory, bytes);
}

void AllocatorMover::Free(void* memory) { dallocx(memory, kWithoutCache); }

}  // namespace slotmesh::node

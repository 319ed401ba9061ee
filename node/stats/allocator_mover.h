// AllocatorMover: a MemoryMover that asks the process's allocator (jemalloc) how full the page run
// of an allocation is.
//
// Allocations of one size share runs of pages (slabs). Whatever stands in a slab that is not
// clearly fuller than the average of its size moves to where the allocator puts new ones, until the
// slab is empty; its pages then go back to the system as any free pages do. Asking costs some 80
// ns, moving three times that. Any one thread; what others allocate meanwhile does no harm.
#ifndef SLOTMESH_NODE_STATS_ALLOCATOR_MOVER_H_
#define SLOTMESH_NODE_STATS_ALLOCATOR_MOVER_H_

#include <cstddef>

#include "node/data/memory_mover.h"

namespace slotmesh::node {

class AllocatorMover : public MemoryMover {
 public:
  // Turns off the calling thread's cache of free blocks while it exists. RebuildIfSmall() needs
  // that, because the cache would hand out the very blocks that are to be vacated.
  class Uncached {
   public:
    Uncached();
    ~Uncached();
    Uncached(const Uncached&) = delete;
    Uncached& operator=(const Uncached&) = delete;

   private:
    const uint64_t was_enabled_;
  };

  AllocatorMover();

  // False: the allocator does not tell (sanitizers have their own). Nothing is moved then.
  bool able() const { return query_length_ != 0; }
  void Free(void* memory) override;
  void Prefetch(std::span<const void*> allocations) override;

 private:
  void* Copy(const void* memory) override;

  // The allocator's names of the queries, looked up once.
  size_t query_[3] = {};
  size_t query_length_ = 0;
  size_t batch_query_[3] = {};
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_STATS_ALLOCATOR_MOVER_H_

// Transparent huge pages for the memory that holds the data.
//
// They spare millions of small values most of their page faults and TLB misses. The other threads
// allocate little, and huge pages would make each of their arenas occupy several megabytes.
#ifndef SLOTMESH_NODE_PROCESS_HUGE_PAGES_H_
#define SLOTMESH_NODE_PROCESS_HUGE_PAGES_H_

namespace slotmesh::node {

// From now on, jemalloc requests huge pages for the calling thread's arena, and for the arena of
// very large allocations. Call once. Does nothing with another allocator.
void UseHugePagesForThisThread();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PROCESS_HUGE_PAGES_H_

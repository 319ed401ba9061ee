// Keeps transparent huge pages from a process until it holds enough data to profit from them.
//
// They spare millions of small values most of their page faults and TLB misses. But they make each
// thread's arena occupy several megabytes, which would be most of an empty node's memory.
// Used by one thread. The setting applies to the whole process.
#ifndef SLOTMESH_NODE_PROCESS_HUGE_PAGES_H_
#define SLOTMESH_NODE_PROCESS_HUGE_PAGES_H_

#include <cstdint>

namespace slotmesh::node {

class DeferredHugePages {
 public:
  static constexpr uint64_t kUsedBytesMin = 32 << 20;

  // Turns huge pages off. If they are off already, they stay off.
  DeferredHugePages();

  // Turns them on, the first time that `used_bytes` reaches kUsedBytesMin.
  void OnMemoryUse(uint64_t used_bytes);
  // Later calls of OnMemoryUse() do nothing.
  void Cancel() { deferred_ = false; }

 private:
  bool deferred_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PROCESS_HUGE_PAGES_H_

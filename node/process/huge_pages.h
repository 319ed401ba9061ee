// Keeps transparent huge pages from a process until it holds enough data to profit from them.
//
// They spare millions of small values most of their page faults and TLB misses. But they make each
// thread's arena occupy several megabytes, which would be most of an empty node's memory.
// They are also off after the data has shrunk. The kernel would otherwise fill the holes again, to
// make huge pages of what lies around them.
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

  // Turns them off when `used_bytes` is an eighth below its peak. Turns them on when it has
  // regained that peak or has doubled, and is at least kUsedBytesMin.
  void OnMemoryUse(uint64_t used_bytes);
  // Call this instead while defragmentation runs, which makes holes even if the use stays level.
  // Turns them off until the use has grown by at least an eighth.
  void OnDefragmentation(uint64_t used_bytes);

 private:
  const bool allowed_;
  bool on_ = false;
  uint64_t mark_bytes_ = 0;  // While on, the peak. While off, the use that turns them on.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PROCESS_HUGE_PAGES_H_

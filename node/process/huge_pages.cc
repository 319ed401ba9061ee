#include "node/process/huge_pages.h"

#include <sys/prctl.h>

#include "node/stats/memory.h"

namespace slotmesh::node {

DeferredHugePages::DeferredHugePages() : deferred_(prctl(PR_GET_THP_DISABLE, 0, 0, 0, 0) == 0) {
  AvoidHugePages(true);
}

void DeferredHugePages::OnMemoryUse(uint64_t used_bytes) {
  if (!deferred_ || used_bytes < kUsedBytesMin) return;
  deferred_ = false;
  AvoidHugePages(false);
}

}  // namespace slotmesh::node

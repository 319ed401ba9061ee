#include "node/process/huge_pages.h"

#include <sys/prctl.h>

#include <algorithm>
#include <utility>

#include "node/stats/memory.h"

namespace slotmesh::node {

DeferredHugePages::DeferredHugePages() : allowed_(prctl(PR_GET_THP_DISABLE, 0, 0, 0, 0) == 0) {
  AvoidHugePages(true);
}

void DeferredHugePages::OnMemoryUse(uint64_t used_bytes) {
  if (!allowed_) return;
  const bool was_on = on_;
  on_ = used_bytes >= (on_ ? mark_bytes_ - mark_bytes_ / 8 : std::max(mark_bytes_, kUsedBytesMin));
  mark_bytes_ = on_ ? std::max(mark_bytes_, used_bytes) : std::min(mark_bytes_, 2 * used_bytes);
  if (on_ != was_on) AvoidHugePages(!on_);
}

void DeferredHugePages::OnDefragmentation(uint64_t used_bytes) {
  mark_bytes_ = std::max(mark_bytes_, used_bytes + used_bytes / 8);
  if (std::exchange(on_, false)) AvoidHugePages(true);
}

}  // namespace slotmesh::node

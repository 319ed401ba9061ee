#include "node/threads/pinning.h"

#include <atomic>

namespace slotmesh::node {
namespace {

std::atomic<bool> has_pinned = false;

}  // namespace

bool PinThisThread(const cpu_set_t& processors) {
  if (sched_setaffinity(0, sizeof(processors), &processors) != 0) return false;
  has_pinned = true;
  return true;
}

bool HasPinnedThreads() { return has_pinned; }

}  // namespace slotmesh::node

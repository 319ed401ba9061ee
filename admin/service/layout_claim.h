// Lets one operator at a time change the layout of the whole cluster (SAFETY 62).
//
// A member first notes its own claim, and then asks all others for theirs. Of two members that do
// so at once, at least one sees the other. Nothing is stored, so a claim ends with its process. A
// member that does not answer counts as having none. Thread-safe.
#ifndef SLOTMESH_ADMIN_SERVICE_LAYOUT_CLAIM_H_
#define SLOTMESH_ADMIN_SERVICE_LAYOUT_CLAIM_H_

#include <functional>
#include <string>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/synchronization/mutex.h"
#include "absl/time/time.h"
#include "admin/view/cluster_control.h"

namespace slotmesh::admin {

class LayoutClaim {
 public:
  using Pause = std::function<void(absl::Duration)>;

  // Blocks. FAILED_PRECONDITION names the other change. After OK, the caller calls Release().
  absl::Status Acquire(ClusterControl& control, const std::string& description, const Pause& pause);
  void Release();
  // Returns what Acquire() would, and claims nothing.
  absl::Status CheckFree(ClusterControl& control) const;
  // This member's change. Its description is empty if there is none.
  RunningChange own() const;

 private:
  mutable absl::Mutex mutex_;
  RunningChange own_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_SERVICE_LAYOUT_CLAIM_H_

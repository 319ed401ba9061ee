// The thread that performs the writes of a DiskQueue, and watches their disk.
//
// Thread-safe.
#ifndef SLOTMESH_NODE_CLUSTER_DRIVER_DISK_WRITER_H_
#define SLOTMESH_NODE_CLUSTER_DRIVER_DISK_WRITER_H_

#include <functional>
#include <string>
#include <thread>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "node/cluster/control/control_io.h"
#include "node/cluster/control/disk_backlog.h"
#include "node/cluster/driver/disk_health.h"
#include "node/cluster/driver/disk_reserve.h"
#include "node/threads/lazy_thread.h"
#include "slots/base/clock.h"

namespace slotmesh::node {

class DiskWriter {
 public:
  // Between two retries, and between two inspections of the disk.
  static constexpr absl::Duration kPause = absl::Seconds(1);

  // Calls `report` on its own thread. Borrows `clock`. The reserve is in `folder`.
  DiskWriter(const std::string& folder, Clock& clock, std::function<void(Written)> report);
  // Performs the remaining writes, without retries.
  ~DiskWriter();

  // Neither waits for the disk.
  void Add(std::vector<DiskWrite> writes);
  DiskCondition condition() const;

 private:
  absl::Duration Now() const { return absl::Nanoseconds(clock_.MonotonicNanos()); }
  void Run();
  void Probe();
  // These release the mutex while they use the disk.
  void Write(const DiskWrite& write) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Inspect() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  Clock& clock_;
  const std::function<void(Written)> report_;
  DiskReserve reserve_;  // Only thread_ changes it.

  mutable absl::Mutex mutex_;
  DiskBacklog backlog_ ABSL_GUARDED_BY(mutex_);
  DiskHealth health_ ABSL_GUARDED_BY(mutex_);
  bool stopping_ ABSL_GUARDED_BY(mutex_) = false;
  bool probing_ ABSL_GUARDED_BY(mutex_) = false;
  LazyThread prober_{[this] { Probe(); }};  // Separate, so that no write waits for a probe.
  std::thread thread_{[this] { Run(); }};
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_DRIVER_DISK_WRITER_H_

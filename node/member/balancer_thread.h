// Runs the AutoBalancer (admin/operations/auto_balancer.h) while the directives ask for it.
//
// Its thread exists only meanwhile, and reaches the engine only through ClusterControl. Create, use
// and destroy the object on the engine thread.
#ifndef SLOTMESH_NODE_MEMBER_BALANCER_THREAD_H_
#define SLOTMESH_NODE_MEMBER_BALANCER_THREAD_H_

#include <optional>

#include "absl/synchronization/mutex.h"
#include "admin/operations/auto_balancer.h"
#include "node/config/config.h"
#include "node/threads/lazy_thread.h"
#include "slots/base/clock.h"
#include "slots/base/log.h"

namespace slotmesh::node {

// Absent unless cluster-auto-rebalance is memory or cpu.
std::optional<admin::BalancePolicy> BalancePolicyOf(const Config& config);

class BalancerThread {
 public:
  // Borrows all three. The thread uses them.
  BalancerThread(admin::ClusterControl& control, Clock& clock, Log& log)
      : control_(control), clock_(clock), log_(log) {}
  ~BalancerThread();
  BalancerThread(const BalancerThread&) = delete;
  BalancerThread& operator=(const BalancerThread&) = delete;

  // Takes up the directives. A change of them cancels the moves that are running.
  void Follow(const Config& config);

 private:
  void Run();
  // Returns true if the policy is no longer `followed`, at once or within `time`.
  bool AwaitChange(const admin::BalancePolicy& followed, absl::Duration time);

  admin::ClusterControl& control_;
  Clock& clock_;
  Log& log_;
  absl::Mutex mutex_;
  std::optional<admin::BalancePolicy> policy_ ABSL_GUARDED_BY(mutex_);
  LazyThread thread_{[this] { Run(); }};
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_BALANCER_THREAD_H_

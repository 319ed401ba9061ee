// Tells other threads whether the engine thread still makes progress, for the page /livez.
//
// The engine thread calls Beat(). Any thread may call IsAlive().
#ifndef SLOTMESH_NODE_PROCESS_ENGINE_PULSE_H_
#define SLOTMESH_NODE_PROCESS_ENGINE_PULSE_H_

#include <algorithm>
#include <atomic>
#include <cstdint>

#include "absl/time/time.h"
#include "node/config/config.h"
#include "slots/base/clock.h"

namespace slotmesh::node {

// How long the engine thread may be silent before it counts as stuck. A script shows progress only
// after it has run for busy-reply-threshold, so the result exceeds that.
inline absl::Duration EngineSilenceMax(const Config& config) {
  constexpr int kTimeouts = 5;
  const absl::Duration timeout = absl::Milliseconds(config.cluster_node_timeout);
  const absl::Duration script =
      absl::Milliseconds(std::max<int64_t>(config.busy_reply_threshold, 0));
  return std::max(kTimeouts * timeout, script + timeout);
}

class EnginePulse {
 public:
  explicit EnginePulse(Clock& clock) : clock_(clock) {}

  void Beat(const Config& config) {
    const absl::Duration now = absl::Nanoseconds(clock_.MonotonicNanos());
    due_ns_ = absl::ToInt64Nanoseconds(now + std::max(kSilenceMin, EngineSilenceMax(config)));
  }
  // True until the first beat, because a node that starts may run its modules' code for long.
  bool IsAlive() const { return clock_.MonotonicNanos() < due_ns_; }

 private:
  // The engine's timer may tick as rarely as once a second.
  static constexpr absl::Duration kSilenceMin = absl::Seconds(2);

  Clock& clock_;
  std::atomic<int64_t> due_ns_ = INT64_MAX;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PROCESS_ENGINE_PULSE_H_

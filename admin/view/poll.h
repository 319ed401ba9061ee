// Paces a loop that waits for something, and ends it at a deadline:
//
//   for (Poll poll(environment, kTimeout, kInterval); poll.Next();) {
//     if (IsReady()) return absl::OkStatus();
//   }
//   return absl::DeadlineExceededError("...");
//
// The body runs at least once, and once more after the deadline has passed. Thread-compatible.
#ifndef SLOTMESH_ADMIN_VIEW_POLL_H_
#define SLOTMESH_ADMIN_VIEW_POLL_H_

#include <functional>
#include <utility>

#include "absl/time/time.h"

namespace slotmesh::admin {

class Poll {
 public:
  // `environment` has the functions `now` and `sleep`. `timeout` may be infinite.
  template <typename Environment>
  Poll(const Environment& environment, absl::Duration timeout, absl::Duration interval)
      : now_(environment.now), sleep_(environment.sleep), timeout_(timeout), interval_(interval) {}

  // The first call returns true at once. A later one sleeps for the interval and returns true, or
  // returns false if the deadline has passed.
  bool Next() {
    if (std::exchange(is_first_, false)) return true;
    if (now_() >= deadline_) return false;
    sleep_(interval_);
    return true;
  }

  // Grants the whole timeout again, for a wait that has seen progress.
  void ExtendDeadline() { deadline_ = now_() + timeout_; }

  // True once in each `period`, so that a long wait can explain itself.
  bool ReportIsDue(absl::Duration period) {
    if (now_() - reported_ < period) return false;
    reported_ = now_();
    return true;
  }

 private:
  const std::function<absl::Time()> now_;
  const std::function<void(absl::Duration)> sleep_;
  const absl::Duration timeout_;
  const absl::Duration interval_;
  absl::Time reported_ = now_();
  absl::Time deadline_ = reported_ + timeout_;
  bool is_first_ = true;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_VIEW_POLL_H_

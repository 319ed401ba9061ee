// The time of one slice of work (node/search/local/scheduler.h).
//
// Reading the clock for each document would cost as much as the work. A job therefore reports
// estimates of its work, and the budget reads the clock only when they add up to an interval. The
// numbers that are passed to Spend() are rough nanoseconds, and affect only how soon the end of a
// slice is noticed.
//
// A job's method that takes a budget makes some progress, and returns true once the job is done.
// Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_INDEXES_BUDGET_H_
#define SLOTMESH_NODE_SEARCH_INDEXES_BUDGET_H_

#include <cstdint>

#include "absl/functional/function_ref.h"

namespace slotmesh::node::search {

class Budget {
 public:
  // Borrows the function. Tests pass an interval of 0 to end a slice at each chance.
  explicit Budget(absl::FunctionRef<bool()> is_over, int64_t check_interval_ns = 20'000)
      : is_over_(is_over), interval_ns_(check_interval_ns) {}

  // Records work of about this duration. Returns false once the slice has ended.
  bool Spend(int64_t nanos) {
    unchecked_ns_ += nanos;
    if (unchecked_ns_ >= interval_ns_ && !ended_) {
      unchecked_ns_ = 0;
      ended_ = is_over_();
    }
    return !ended_;
  }
  bool ended() const { return ended_; }

 private:
  absl::FunctionRef<bool()> is_over_;
  const int64_t interval_ns_;
  int64_t unchecked_ns_ = 0;
  bool ended_ = false;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_INDEXES_BUDGET_H_

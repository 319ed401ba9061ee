// Sizes the slices of a background job, so that the job keeps its share of the engine's time.
//
// A slice is short while the engine returns to the job promptly. After long turns it grows in
// proportion to the job's wait, which clients have had too. Thread-compatible. Times are monotonic.
#ifndef SLOTMESH_NODE_ENGINE_SLICE_BUDGET_H_
#define SLOTMESH_NODE_ENGINE_SLICE_BUDGET_H_

#include <algorithm>
#include <cstdint>
#include <utility>

namespace slotmesh::node {

class SliceBudget {
 public:
  static constexpr int64_t kSliceNanosMax = 100'000'000;

  // The job gets a nanosecond for each `wait_per_work` nanoseconds that it has waited.
  explicit SliceBudget(int64_t wait_per_work) : wait_per_work_(wait_per_work) {}

  // Returns the length of the slice that begins now, at least `usual_ns`.
  int64_t Begin(int64_t now_ns, int64_t usual_ns) {
    const int64_t waited = now_ns - std::min(now_ns, std::exchange(due_ns_, kNever));
    return std::clamp(waited / wait_per_work_, usual_ns, kSliceNanosMax);
  }
  // The job has work left, and waits only for the engine from this time on.
  void ResumeAt(int64_t due_ns) { due_ns_ = due_ns; }
  // The job waits for something other than the engine, so its next slice is a usual one.
  void Pause() { due_ns_ = kNever; }

 private:
  static constexpr int64_t kNever = INT64_MAX;

  const int64_t wait_per_work_;
  int64_t due_ns_ = kNever;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ENGINE_SLICE_BUDGET_H_

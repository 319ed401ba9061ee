// Decides how long an I/O thread lets requests gather in the kernel before it polls again.
//
// A wake-up costs the engine as much as twenty short requests. A thread that hands over each
// request at once therefore spends most of the node's time on wake-ups, unless the node is
// saturated. With many busy clients, the thread instead polls at intervals, like a network card
// that moderates its interrupts. It does so only if an interval gathers several requests, and if
// the interval is short beside the time between two requests of its busiest client. So a few
// clients never wait.
//
// The load of one window decides the interval of the next. Thread-compatible. Times are monotonic.
#ifndef SLOTMESH_NODE_NET_POLL_PACER_H_
#define SLOTMESH_NODE_NET_POLL_PACER_H_

#include <algorithm>
#include <cstdint>

namespace slotmesh::node {

class PollPacer {
 public:
  static constexpr int64_t kWindowNanos = 10'000'000;
  static constexpr int64_t kIntervalNanosMax = 200'000;
  // The busiest client sends at most one request in so many intervals.
  static constexpr int64_t kIntervalsPerRequest = 3;
  // An interval that would gather fewer reads is not worth its timer.
  static constexpr int64_t kGatheredMin = 5;

  // One socket's reads in a window. The socket owns it.
  struct Tally {
    uint32_t window = 0;
    uint32_t reads = 0;
  };

  void OnRead(Tally& tally) {
    if (tally.window != window_) tally = {.window = window_};
    busiest_reads_ = std::max(busiest_reads_, ++tally.reads);
    ++reads_;
  }
  void OnPoll(int64_t now_ns) {
    if (now_ns - window_begin_ns_ >= kWindowNanos) EndWindow(now_ns);
    polled_ns_ = now_ns;
  }

  // 0 while the thread should poll whenever it has nothing else to do.
  int64_t interval_ns() const { return interval_ns_; }
  int64_t next_poll_ns() const { return polled_ns_ + interval_ns_; }

 private:
  void EndWindow(int64_t now_ns) {
    const int64_t length_ns = now_ns - window_begin_ns_;
    const int64_t interval_ns =
        std::min(kIntervalNanosMax, length_ns / busiest_reads_ / kIntervalsPerRequest);
    interval_ns_ = reads_ * interval_ns / length_ns >= kGatheredMin ? interval_ns : 0;
    window_begin_ns_ = now_ns;
    ++window_;
    reads_ = 0;
    busiest_reads_ = 1;
  }

  uint32_t window_ = 0;
  uint32_t busiest_reads_ = 1;  // At least 1, because it is a divisor.
  int64_t reads_ = 0;
  int64_t window_begin_ns_ = 0;
  int64_t polled_ns_ = 0;
  int64_t interval_ns_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_POLL_PACER_H_

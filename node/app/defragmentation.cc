#include "node/app/defragmentation.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "slots/base/time_units.h"

namespace slotmesh::node {

void Defragmentation::Tick() {
  if (!mover_.able()) return;
  const int64_t percent =
      policy_.Step(engine_.config, gauge_.last_reading(), engine_.turn_ns / kNanosPerMilli);
  if (percent == 0) return;  // If the mode has just become `no`, the next slice ends the round.
  if (std::exchange(engine_.stats.defrag.running_percent, percent) == 0) BeginRound();
}

void Defragmentation::BeginRound() {
  engine_.stats.defrag.running_since_ms = engine_.now_ms;
  mode_ = engine_.config.activedefrag;
  keys_done_ = false;
  worked_micros_ = 0;
  if (mode_ == ActiveDefrag::kYes) modules_.OnRound(/*begin=*/true, mover_);
  Arm(0);
}

void Defragmentation::Arm(int64_t micros) {
  timer_.expires_after(std::chrono::microseconds(micros));
  timer_.async_wait([this](const boost::system::error_code& error) {
    if (!error) Slice();
  });
}

void Defragmentation::Slice() {
  constexpr int64_t kWaitMicros = 100'000;
  const int64_t begin = engine_.clock.MonotonicNanos();
  const int64_t usual = std::min(engine_.config.active_defrag_cycle_us, kSliceMicrosMax);
  const int64_t deadline = begin + budget_.Begin(begin, usual * 1000);
  if (engine_.config.activedefrag != mode_) return EndRound();
  if (must_wait_()) return Arm(kWaitMicros);
  const bool done = Work(deadline);
  const int64_t micros = (engine_.clock.MonotonicNanos() - begin) / 1000 + 1;
  const int64_t threshold = engine_.config.latency_monitor_threshold;
  if (threshold != 0 && micros / 1000 >= threshold && engine_.latency_monitor != nullptr) {
    engine_.latency_monitor->Add("active-defrag-cycle", engine_.now_ms / 1000, micros / 1000);
  }
  if (done) return EndRound();
  const int64_t percent = engine_.stats.defrag.running_percent;
  worked_micros_ += micros * 100 / percent;
  budget_.ResumeAt(begin + micros * 1000 * 100 / percent);
  Arm(micros * (100 - percent) / percent);
}

bool Defragmentation::Work(int64_t deadline) {
  DefragStats& stats = engine_.stats.defrag;
  const DefragStats before = {.moved = mover_.moved(),
                              .stayed = mover_.stayed(),
                              .keys_moved = relocator_.keys_moved(),
                              .keys_stayed = relocator_.keys_stayed()};
  const bool done = keys_done_ && modules_.Step(mover_);
  if (!keys_done_) {
    const AllocatorMover::Uncached uncached;
    keys_done_ =
        relocator_.Step(mover_, [&] { return engine_.clock.MonotonicNanos() >= deadline; });
  }
  stats.moved += mover_.moved() - before.moved;
  stats.stayed += mover_.stayed() - before.stayed;
  stats.keys_moved += relocator_.keys_moved() - before.keys_moved;
  stats.keys_stayed += relocator_.keys_stayed() - before.keys_stayed;
  return done;
}

void Defragmentation::EndRound() {
  if (mode_ == ActiveDefrag::kYes) modules_.OnRound(/*begin=*/false, mover_);
  DefragStats& stats = engine_.stats.defrag;
  const int64_t millis = std::max<int64_t>(engine_.now_ms - stats.running_since_ms, 1);
  stats.total_ms += millis;
  stats.running_percent = 0;
  gauge_.Refresh();
  policy_.EndRound(gauge_.last_reading(), engine_.turn_ns / kNanosPerMilli,
                   worked_micros_ / kMicrosPerMilli);
  Tick();
}

}  // namespace slotmesh::node

#include "node/app/defragmentation.h"

#include <algorithm>
#include <chrono>

namespace slotmesh::node {

int64_t DefragmentationPercent(const Config& config, const MemoryUse& use) {
  const uint64_t free = use.active_bytes - std::min(use.active_bytes, use.allocated_bytes);
  if (free < config.active_defrag_ignore_bytes || use.allocated_bytes == 0) return 0;
  const double percent = 100 * static_cast<double>(free) / static_cast<double>(use.allocated_bytes);
  const auto lower = static_cast<double>(config.active_defrag_threshold_lower);
  const auto upper = static_cast<double>(config.active_defrag_threshold_upper);
  if (percent < lower) return 0;
  const int64_t least = config.active_defrag_cycle_min;
  const int64_t most = std::max(config.active_defrag_cycle_max, least);
  if (percent >= upper) return most;
  return least + static_cast<int64_t>(static_cast<double>(most - least) * (percent - lower) /
                                      (upper - lower));
}

void Defragmentation::Tick() {
  if (!engine_.config.activedefrag) {
    next_look_ms_ = 0;
    fruitless_ = false;
  } else if (engine_.now_ms >= next_look_ms_) {
    Look();
  }
}

void Defragmentation::Look() {
  DefragStats& stats = engine_.stats.defrag;
  next_look_ms_ = engine_.now_ms + kLookMillis;
  int64_t percent = DefragmentationPercent(engine_.config, ReadMemoryUse());
  if (fruitless_) percent = std::min(percent, engine_.config.active_defrag_cycle_min);
  if (stats.running_percent != 0) {
    // What has begun is brought to its end.
    stats.running_percent = std::max(percent, engine_.config.active_defrag_cycle_min);
  } else if (percent > 0) {
    stats.running_percent = percent;
    stats.running_since_ms = engine_.now_ms;
    moved_before_ = mover_.moved();
    stayed_before_ = mover_.stayed();
    // The system would fill holes that are given back, to make huge pages of what lies around them.
    AvoidHugePages(true);
    keys_done_ = false;
    modules_.OnRound(/*begin=*/true, mover_);
    Arm(0);
  }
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
  if (!engine_.config.activedefrag) return EndRound();
  if (engine_.loading.active || engine_.keyspace.walking()) return Arm(kWaitMicros);
  const bool done = Work(deadline);
  const int64_t micros = (engine_.clock.MonotonicNanos() - begin) / 1000 + 1;
  const int64_t threshold = engine_.config.latency_monitor_threshold;
  if (threshold != 0 && micros / 1000 >= threshold && engine_.latency_monitor != nullptr) {
    engine_.latency_monitor->Add("active-defrag-cycle", engine_.now_ms / 1000, micros / 1000);
  }
  if (done) return EndRound();
  const int64_t percent = engine_.stats.defrag.running_percent;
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
  modules_.OnRound(/*begin=*/false, mover_);
  DefragStats& stats = engine_.stats.defrag;
  const int64_t millis = std::max<int64_t>(engine_.now_ms - stats.running_since_ms, 1);
  stats.total_ms += millis;
  stats.running_percent = 0;
  const uint64_t moved = mover_.moved() - moved_before_;
  const uint64_t stayed = mover_.stayed() - stayed_before_;
  fruitless_ = moved * kFruitful <= moved + stayed;
  if (fruitless_) {
    next_look_ms_ = std::max(next_look_ms_, engine_.now_ms + kPauseRounds * millis);
  } else if (engine_.config.activedefrag) {
    Look();
  }
}

}  // namespace slotmesh::node

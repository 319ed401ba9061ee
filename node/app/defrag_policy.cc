#include "node/app/defrag_policy.h"

#include <algorithm>
#include <utility>

namespace slotmesh::node {
namespace {

// Deletes during one round can hide its gain, so only the second fruitless round causes a pause.
constexpr int kFruitlessBeforePause = 2;
constexpr int kPauseDoublingsMax = 20;

uint64_t WasteOf(const MemoryUse& use) {
  return use.active_bytes - std::min(use.active_bytes, use.allocated_bytes);
}

int64_t ConfiguredPercent(const Config& config, const MemoryUse& use) {
  const uint64_t waste = WasteOf(use);
  if (waste < config.active_defrag_ignore_bytes || use.allocated_bytes == 0) return 0;
  const double percent =
      100 * static_cast<double>(waste) / static_cast<double>(use.allocated_bytes);
  const auto lower = static_cast<double>(config.active_defrag_threshold_lower);
  const auto upper = static_cast<double>(config.active_defrag_threshold_upper);
  if (percent < lower) return 0;
  const int64_t least = config.active_defrag_cycle_min;
  const int64_t most = std::max(config.active_defrag_cycle_max, least);
  if (percent >= upper) return most;
  return least + static_cast<int64_t>(static_cast<double>(most - least) * (percent - lower) /
                                      (upper - lower));
}

}  // namespace

int64_t DefragPolicy::Step(const Config& config, const MemoryUse& use, int64_t now_ms) {
  const bool mode_changed = std::exchange(mode_, config.activedefrag) != config.activedefrag;
  const uint64_t waste = WasteOf(use);
  if (mode_changed || waste > waste_at_begin_ + waste_at_begin_ / 4) {
    fruitless_rounds_ = 0;
    pause_ends_ms_ = 0;
  }
  const int64_t percent = now_ms < pause_ends_ms_ ? 0 : WantedPercent(config, use);
  if (!running_) waste_at_begin_ = percent > 0 ? waste : std::min(waste_at_begin_, waste);
  running_ = percent > 0;
  continues_ = false;
  return percent;
}

int64_t DefragPolicy::WantedPercent(const Config& config, const MemoryUse& use) const {
  switch (mode_) {
    case ActiveDefrag::kNo:
      break;
    case ActiveDefrag::kYes: {
      const int64_t percent = ConfiguredPercent(config, use);
      if (percent > 0 && fruitless_rounds_ < kFruitlessBeforePause) return percent;
      return percent > 0 || running_ ? config.active_defrag_cycle_min : 0;
    }
    case ActiveDefrag::kAuto: {
      const uint64_t threshold =
          std::max(kAutoWasteBytes, use.allocated_bytes / 100 * kAutoWastePercent);
      const bool wasteful = WasteOf(use) >= threshold / (continues_ ? kAutoHysteresis : 1);
      return running_ || wasteful ? kAutoTimePercent : 0;
    }
  }
  return 0;
}

void DefragPolicy::EndRound(const MemoryUse& use, int64_t now_ms, int64_t worked_ms) {
  running_ = false;
  continues_ = WasteOf(use) < waste_at_begin_ - waste_at_begin_ / 16;
  fruitless_rounds_ = continues_ ? 0 : fruitless_rounds_ + 1;
  if (fruitless_rounds_ < kFruitlessBeforePause) return;
  const int doublings = std::min(fruitless_rounds_ - kFruitlessBeforePause, kPauseDoublingsMax);
  const int64_t first_ms = kPauseRounds * std::max<int64_t>(worked_ms, 1);
  pause_ends_ms_ = now_ms + std::min(first_ms << doublings, kPauseMillisMax);
}

}  // namespace slotmesh::node

#include "node/stats/load_meter.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "absl/random/uniform_int_distribution.h"

namespace slotmesh::node {
namespace {

constexpr double kGrowthMax = 1000;
// A slot's earlier requests would have less than 1% of the weight after this time.
constexpr auto kArrivalMillis = static_cast<int64_t>(5000 * LoadMeter::kMeanAgeSeconds);
constexpr size_t kArrivalsMax = 64;

}  // namespace

void LoadMeter::Draw() {
  counted_ = requests();
  drawn_ = countdown_ = mode_ == Mode::kOff
                            ? kNever
                            : absl::uniform_int_distribution<int64_t>(1, 2 * period_ - 1)(random_);
}

uint64_t LoadMeter::Add(int slot, uint64_t ticks) {
  const int64_t stands_for = IsSlow(ticks) ? 1 : period_;
  if (countdown_ <= 0) {
    // A burst must not be sampled at the pace of a quiet moment until the next tick.
    const bool burst = ++samples_since_tick_ % (kSamplesPerSecond / 4) == 0;
    if (burst && mode_ == Mode::kSample) period_ *= 2;
    Draw();
  }
  const double weight = growth_ * static_cast<double>(stands_for);
  const double micros = weight * static_cast<double>(ticks) * micros_per_tick_;
  request_sum_ += weight;
  sample_sum_ += growth_;
  Sums added{.requests = static_cast<float>(weight)};
  Sums& timed = IsSlow(ticks) ? slow_by_slot_[slot] : added;
  timed.micros += static_cast<float>(micros);
  timed.squared_micros += static_cast<float>(micros * micros);
  quick_micros_ += added.micros;
  AddToSlot(slot, added);
  return stands_for;
}

void LoadMeter::AddToSlot(int slot, const Sums& added) {
  overhead_sum_ -= added.micros;
  if (slot < 0 || slot >= slots::kAllSlotCount) return;
  std::unique_ptr<Block>& block = blocks_[slot / kBlockSlots];
  if (block == nullptr) block = std::make_unique<Block>();
  Sums& sums = (*block)[slot % kBlockSlots];
  sums.requests += added.requests;
  sums.micros += added.micros;
  sums.squared_micros += added.squared_micros;
}

double LoadMeter::SettleSlowRequests(double cpu_micros) {
  const double available = std::max(0.0, cpu_micros - std::exchange(quick_micros_, 0));
  double slow_micros = 0;
  for (const auto& [slot, sums] : slow_by_slot_) slow_micros += sums.micros;
  const auto factor = static_cast<float>(slow_micros > available ? available / slow_micros : 1);
  for (const auto& [slot, sums] : std::exchange(slow_by_slot_, {}))
    AddToSlot(slot, {0, sums.micros * factor, sums.squared_micros * factor * factor});
  return factor;
}

double LoadMeter::Tick(int64_t now_ms, int64_t cpu_micros) {
  const double seconds = static_cast<double>(now_ms - now_ms_) / 1000;
  if (seconds <= 0) return 1;
  const double rate = static_cast<double>(requests() - requests_at_tick_) / seconds;
  const double used_micros = growth_ * static_cast<double>(cpu_micros - cpu_micros_);
  overhead_sum_ += used_micros;
  const double factor = SettleSlowRequests(used_micros);
  now_ms_ = now_ms;
  cpu_micros_ = cpu_micros;
  requests_at_tick_ = requests();
  samples_since_tick_ = 0;
  growth_ *= std::exp(std::min(seconds / kMeanAgeSeconds, 50.0));
  if (growth_ > kGrowthMax) Rescale();
  while (!arrivals_.empty() && now_ms - arrivals_.back().ms > kArrivalMillis) arrivals_.pop_back();
  const int64_t period = std::max<int64_t>(1, std::llround(rate / kSamplesPerSecond));
  if (mode_ == Mode::kSample && std::exchange(period_, period) != period) Draw();
  return factor;
}

void LoadMeter::Rescale() {
  const auto factor = static_cast<float>(1 / std::exchange(growth_, 1));
  for (double* const sum : {&request_sum_, &sample_sum_, &overhead_sum_}) *sum *= factor;
  for (std::unique_ptr<Block>& block : blocks_) {
    if (block == nullptr) continue;
    float requests = 0;
    for (Sums& sums : *block) {
      sums = {sums.requests * factor, sums.micros * factor, sums.squared_micros * factor * factor};
      requests += sums.requests;
    }
    if (requests < 1 / kGrowthMax) block.reset();
  }
}

void LoadMeter::SetMode(Mode mode) {
  if (mode == mode_) return;
  if (mode_ == Mode::kOff || mode == Mode::kOff) {
    blocks_ = {};
    arrivals_.clear();
    slow_by_slot_.clear();
    request_sum_ = sample_sum_ = overhead_sum_ = 0;
    started_ms_ = now_ms_;
  }
  mode_ = mode;
  period_ = 1;
  slow_ticks_ =
      mode == Mode::kOff ? UINT64_MAX : static_cast<uint64_t>(kSlowMicros / micros_per_tick_);
  Draw();
}

void LoadMeter::Restart(const slots::SlotSet& slots) {
  if (slots.empty()) return;
  slots.ForEach([this](slots::Slot slot) {
    if (const auto& block = blocks_[slot / kBlockSlots]) (*block)[slot % kBlockSlots] = {};
  });
  if (arrivals_.size() == kArrivalsMax) arrivals_.pop_back();
  arrivals_.push_front({slots, now_ms_});
}

double LoadMeter::DivisorSince(int64_t ms) const {
  const double seconds = std::max(1.0, static_cast<double>(now_ms_ - ms) / 1000);
  return growth_ * kMeanAgeSeconds * -std::expm1(-seconds / kMeanAgeSeconds);
}

LoadMeter::Rate LoadMeter::RateOf(slots::Slot slot) const {
  const Block* const block = blocks_[slot / kBlockSlots].get();
  const Sums sums = block == nullptr ? Sums() : (*block)[slot % kBlockSlots];
  if (sums.requests == 0) return {};
  const auto arrival = std::ranges::find_if(
      arrivals_, [slot](const Arrival& one) { return one.slots.Contains(slot); });
  const double divisor = DivisorSince(arrival == arrivals_.end() ? started_ms_ : arrival->ms);
  return {sums.requests / divisor, sums.micros / divisor, std::sqrt(sums.squared_micros) / divisor};
}

LoadMeter::Totals LoadMeter::totals() const {
  const double divisor = DivisorSince(started_ms_);
  return {request_sum_ / divisor, std::max(0.0, overhead_sum_) / divisor, sample_sum_ / growth_};
}

}  // namespace slotmesh::node

// Estimates the requests and the CPU time of each slot from a sample of the requests.
//
// The meter picks about kSamplesPerSecond requests at random, and every slow one. Its rates are
// exponentially weighted moving averages. Instead of letting all sums decay, it lets the weight of
// new samples grow ("forward decay", Cormode et al., 2009).
//
// Requests are timed by the wall clock, so a slow one may have waited for a core or a disk. The
// meter holds back the times of slow requests until the next tick. It then scales them down to the
// CPU time that the thread has used besides the quick ones.
//
// Engine thread only. A request that is not picked costs a decrement and two comparisons. Memory:
// 12 bytes for each slot, allocated in blocks when a slot is first used.
#ifndef SLOTMESH_NODE_STATS_LOAD_METER_H_
#define SLOTMESH_NODE_STATS_LOAD_METER_H_

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>

#include "absl/random/bit_gen_ref.h"
#include "slots/slot_set.h"

namespace slotmesh::node {

class LoadMeter {
 public:
  static constexpr int64_t kSamplesPerSecond = 5000;
  static constexpr double kMeanAgeSeconds = 20;  // Of the requests that a rate reflects.
  static constexpr double kSlowMicros = 100;

  enum class Mode : uint8_t { kOff, kSample, kEveryRequest };

  // Per second.
  struct Rate {
    double requests = 0;
    double micros = 0;        // In commands.
    double error_micros = 0;  // The standard error of `micros`.
  };
  struct Totals {
    double requests = 0;         // Per second.
    double overhead_micros = 0;  // Per second: the CPU time outside commands.
    double samples = 0;          // The number of requests on which the rates are based.
  };

  // The meter starts in Mode::kOff.
  LoadMeter(absl::BitGenRef random, double micros_per_tick)
      : random_(random), micros_per_tick_(micros_per_tick) {}

  // Call for each request, with its run time. If the result is true, call Add() next.
  bool Picks(uint64_t ticks) { return --countdown_ <= 0 || IsSlow(ticks); }
  bool IsSlow(uint64_t ticks) const { return ticks >= slow_ticks_; }
  // A negative `slot` means none. Returns the number of requests that this one stands for.
  uint64_t Add(int slot, uint64_t ticks);

  // Call several times a second, with the monotonic time and the thread's CPU time so far.
  // Returns the factor, at most 1, by which it has scaled the slow requests since the last call.
  double Tick(int64_t now_ms, int64_t cpu_micros);
  void SetMode(Mode mode);
  // The rates of these slots start again, because their earlier requests went to another node.
  void Restart(const slots::SlotSet& slots);

  Mode mode() const { return mode_; }
  // All requests so far, exactly and in every mode.
  uint64_t requests() const { return counted_ + static_cast<uint64_t>(drawn_ - countdown_); }
  Rate RateOf(slots::Slot slot) const;
  Totals totals() const;

 private:
  static constexpr int64_t kNever = INT64_MAX;
  static constexpr size_t kBlockSlots = 128;

  struct Sums {
    float requests = 0;
    float micros = 0;
    float squared_micros = 0;
  };
  using Block = std::array<Sums, kBlockSlots>;
  struct Arrival {
    slots::SlotSet slots;
    int64_t ms = 0;
  };

  // A negative `slot` means none.
  void AddToSlot(int slot, const Sums& added);
  double SettleSlowRequests(double cpu_micros);
  void Draw();
  void Rescale();
  // Divides a sum that began at that time into a rate.
  double DivisorSince(int64_t ms) const;

  int64_t countdown_ = kNever;  // Requests until the next sample.
  uint64_t slow_ticks_ = UINT64_MAX;
  int64_t drawn_ = kNever;  // The value at which `countdown_` began.
  uint64_t counted_ = 0;    // The requests before that.
  int64_t period_ = 1;      // The mean of `drawn_`.
  Mode mode_ = Mode::kOff;
  absl::BitGenRef random_;
  const double micros_per_tick_;

  double growth_ = 1;  // The weight of a sample now.
  std::array<std::unique_ptr<Block>, slots::kAllSlotCount / kBlockSlots> blocks_;
  double request_sum_ = 0;
  double sample_sum_ = 0;
  double overhead_sum_ = 0;
  int64_t started_ms_ = 0;
  std::deque<Arrival> arrivals_;  // Recent ones, newest first.

  // As of the last Tick().
  int64_t now_ms_ = 0;
  int64_t cpu_micros_ = 0;
  uint64_t requests_at_tick_ = 0;
  int64_t samples_since_tick_ = 0;

  // The weighted times of the requests since then.
  double quick_micros_ = 0;
  std::map<int, Sums> slow_by_slot_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_STATS_LOAD_METER_H_

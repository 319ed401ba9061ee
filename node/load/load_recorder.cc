#include "node/load/load_recorder.h"

#include <algorithm>
#include <cmath>

#include "slots/base/time_units.h"

namespace slotmesh::node {
namespace {

void AddLatency(const Command& command, LatencyHistogram* all) {
  if (command.stats().latency != nullptr) all->Add(*command.stats().latency);
  for (const auto& sub : command.subcommands()) AddLatency(*sub, all);
}

}  // namespace

LoadRecorder::Counters LoadRecorder::Read(const Work& work) const {
  Counters now{.monotonic_ns = engine_.turn_ns,
               .unix_seconds = engine_.now_ms / kMillisPerSecond,
               .sums = {.requests = work.requests,
                        .hits = engine_.keyspace.stats().hits,
                        .misses = engine_.keyspace.stats().misses,
                        .bytes_in = engine_.stats.net_input_bytes,
                        .bytes_out = engine_.stats.net_output_bytes,
                        .cpu_micros = work.cpu_micros}};
  if (work.requests == second_.sums.requests) {
    now.latency = second_.latency;  // An idle node saves the walk over all commands.
  } else {
    for (const auto& command : engine_.registry.commands()) AddLatency(*command, &now.latency);
  }
  return now;
}

admin::NodeLoad LoadRecorder::RatesBetween(const Counters& before, const Counters& now) {
  using admin::NodeLoad;
  const double seconds =
      static_cast<double>(now.monotonic_ns - before.monotonic_ns) / kNanosPerSecond;
  const LatencyHistogram latency = now.latency.Since(before.latency);
  NodeLoad load{.unix_seconds = static_cast<uint64_t>(now.unix_seconds),
                .p50_micros = latency.PercentileMicros(50),
                .p99_micros = latency.PercentileMicros(99)};
  for (const auto field : {&NodeLoad::requests, &NodeLoad::hits, &NodeLoad::misses,
                           &NodeLoad::bytes_in, &NodeLoad::bytes_out, &NodeLoad::cpu_micros}) {
    // CONFIG RESETSTAT sets a counter back to 0.
    const uint64_t base = now.sums.*field < before.sums.*field ? 0 : before.sums.*field;
    load.*field = std::llround(static_cast<double>(now.sums.*field - base) / seconds);
  }
  return load;
}

admin::NodeLoad LoadRecorder::WithSizes(admin::NodeLoad load) const {
  load.primary = !engine_.replication.is_replica;
  load.memory_bytes = engine_.used_memory_bytes;
  load.maxmemory_bytes = engine_.config.maxmemory;
  load.keys = engine_.keyspace.size();
  load.clients = clients_.size();
  return load;
}

// Steps end at multiples of their length on the wall clock, so that those of all nodes add up.
void LoadRecorder::Tick(const Work& work) {
  constexpr int64_t kStep = admin::LoadHistory::kStepSeconds;
  if (second_.monotonic_ns == 0) second_ = step_ = Read(work);
  if (engine_.turn_ns - second_.monotonic_ns < kNanosPerSecond) return;
  const Counters now = Read(work);
  last_second_ = RatesBetween(second_, now);
  second_ = now;
  if (now.unix_seconds / kStep == step_.unix_seconds / kStep) return;
  if (steps_.size() == admin::LoadHistory::kStepsMax) steps_.pop_front();
  steps_.emplace_back(WithSizes(RatesBetween(step_, now))).unix_seconds -= now.unix_seconds % kStep;
  step_ = now;
}

admin::LoadHistory LoadRecorder::History(size_t steps) const {
  const auto count = static_cast<ptrdiff_t>(std::min(steps, steps_.size()));
  return {{steps_.end() - count, steps_.end()}};
}

}  // namespace slotmesh::node

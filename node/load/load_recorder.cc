#include "node/load/load_recorder.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "admin/load/totals.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {
namespace {

void AddLatency(const Command& command, LatencyHistogram* all) {
  if (command.stats().latency != nullptr) all->Add(*command.stats().latency);
  for (const auto& sub : command.subcommands()) AddLatency(*sub, all);
}

// Redirects are a normal part of a cluster's traffic.
uint64_t ErrorsBesideRedirects(const ServerStats& stats) {
  uint64_t errors = 0;
  for (const auto& [code, count] : stats.errors) {
    if (code != "MOVED" && code != "ASK" && code != "REDIRECT") errors += count;
  }
  return errors;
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
                        .cpu_micros = work.cpu_micros,
                        .millierrors = 1000 * ErrorsBesideRedirects(engine_.stats),
                        .millievictions = 1000 * engine_.keyspace.stats().evicted}};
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
                .p99_micros = latency.PercentileMicros(99),
                .lag_bytes = before.sums.lag_bytes,
                .lag_seconds = before.sums.lag_seconds};
  const auto rate = [seconds](uint64_t from, uint64_t to) {
    // CONFIG RESETSTAT sets a counter back to 0.
    return std::llround(static_cast<double>(to < from ? to : to - from) / seconds);
  };
  for (const auto field : {&NodeLoad::requests, &NodeLoad::hits, &NodeLoad::misses,
                           &NodeLoad::bytes_in, &NodeLoad::bytes_out, &NodeLoad::cpu_micros}) {
    load.*field = rate(before.sums.*field, now.sums.*field);
  }
  for (const auto field : {&NodeLoad::millierrors, &NodeLoad::millievictions})
    load.*field = rate((before.sums.*field).value_or(0), (now.sums.*field).value_or(0));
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
  for (admin::NodeLoad* const worst : {&second_.sums, &step_.sums}) {
    worst->lag_bytes = std::max(worst->lag_bytes, work.lag_bytes);
    worst->lag_seconds = std::max(worst->lag_seconds, work.lag_seconds);
  }
  if (engine_.turn_ns - second_.monotonic_ns < kNanosPerSecond) return;
  const Counters now = Read(work);
  last_second_ = RatesBetween(second_, now);
  second_ = now;
  if (now.unix_seconds / kStep == step_.unix_seconds / kStep) return;
  admin::NodeLoad step = WithSizes(RatesBetween(step_, now));
  step.unix_seconds -= now.unix_seconds % kStep;
  step_ = now;
  Record({{step}});
}

// A step lies in the future after the clock was set back.
void LoadRecorder::Record(const admin::LoadHistory& steps) {
  admin::MergeHistory(steps, &history_);
  admin::DropStepsUntil(StartOfLast(admin::LoadHistory::kStepsMax), &history_);
  std::erase_if(history_.steps, [this](const admin::NodeLoad& step) {
    return std::cmp_greater(step.unix_seconds, step_.unix_seconds) ||
           step.unix_seconds % admin::LoadHistory::kStepSeconds != 0;
  });
}

int64_t LoadRecorder::StartOfLast(uint32_t steps) const {
  return step_.unix_seconds - steps * admin::LoadHistory::kStepSeconds;
}

admin::LoadHistory LoadRecorder::History(uint32_t steps) const {
  admin::LoadHistory last = history_;
  admin::DropStepsUntil(StartOfLast(steps), &last);
  return last;
}

}  // namespace slotmesh::node

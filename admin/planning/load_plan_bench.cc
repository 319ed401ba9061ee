// The time for a plan by load. The arguments are the shards, and 1 for CPU or 0 for memory.
#include <benchmark/benchmark.h>

#include "admin/planning/load_plan.h"
#include "admin/planning/testing/skewed_shards.h"

namespace slotmesh::admin {
namespace {

void PlanSkewedShards(benchmark::State& state) {
  const auto shards = SkewedShards(static_cast<int>(state.range(0)), /*seed=*/1, /*shape=*/1.5);
  const LoadGoal goal{state.range(1) == 1 ? LoadMetric::kCpu : LoadMetric::kMemory, 5, 2.5};
  while (state.KeepRunning()) benchmark::DoNotOptimize(PlanByLoad(shards, goal));
}
BENCHMARK(PlanSkewedShards)->ArgsProduct({{4, 50, 500}, {0, 1}})->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace slotmesh::admin

BENCHMARK_MAIN();

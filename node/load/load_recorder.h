// Keeps a node's numbers of the last second and of the last hour.
//
// Engine thread only. Memory: about 90 kB after an hour.
#ifndef SLOTMESH_NODE_LOAD_LOAD_RECORDER_H_
#define SLOTMESH_NODE_LOAD_LOAD_RECORDER_H_

#include <cstdint>
#include <optional>

#include "admin/load/reports.h"
#include "node/clients/client_table.h"
#include "node/engine/engine.h"
#include "node/stats/latency_histogram.h"

namespace slotmesh::node {

class LoadRecorder {
 public:
  // The numbers that the engine does not have.
  struct Work {
    uint64_t requests = 0;
    uint64_t cpu_micros = 0;
    std::optional<uint64_t> lag_bytes;  // Both are of this moment.
    std::optional<uint64_t> lag_seconds;
  };

  // Borrows both.
  LoadRecorder(const Engine& engine, const ClientTable& clients)
      : engine_(engine), clients_(clients) {}

  // Call at least once a second.
  void Tick(const Work& work);

  // The rates of the last whole second, with the sizes of this moment.
  admin::NodeLoad Now() const { return WithSizes(last_second_); }
  // The Unix time at which the step before the last `steps` ones ended, or a little later.
  int64_t StartOfLast(uint32_t steps) const;
  admin::LoadHistory History(uint32_t steps) const;
  // Adds the steps of the last hour that are missing, such as those of an earlier process.
  void Record(const admin::LoadHistory& steps);

 private:
  struct Counters {
    int64_t monotonic_ns = 0;
    int64_t unix_seconds = 0;
    admin::NodeLoad sums;  // In place of its rates. Its lags are the greatest since then.
    LatencyHistogram latency;
  };

  Counters Read(const Work& work) const;
  static admin::NodeLoad RatesBetween(const Counters& before, const Counters& now);
  admin::NodeLoad WithSizes(admin::NodeLoad load) const;

  const Engine& engine_;
  const ClientTable& clients_;
  Counters second_;  // When the running second began, and the running step.
  Counters step_;
  admin::NodeLoad last_second_;
  admin::LoadHistory history_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_LOAD_LOAD_RECORDER_H_

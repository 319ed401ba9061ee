// Gathers the condition of a node outside cluster mode, and notes when its findings began.
//
// Engine thread only.
#ifndef SLOTMESH_NODE_APP_STANDALONE_SOURCE_H_
#define SLOTMESH_NODE_APP_STANDALONE_SOURCE_H_

#include <cstdint>
#include <utility>

#include "admin/diagnosis/standalone_state.h"
#include "node/app/metrics_source.h"
#include "node/commands/server/info_text.h"

namespace slotmesh::node {

class StandaloneObserver {
 public:
  static constexpr int64_t kDiagnoseEveryNanos = 1'000'000'000;

  explicit StandaloneObserver(MetricsSources sources) : sources_(std::move(sources)) {}

  admin::StandaloneState Gather();
  // Call several times a second.
  void Tick();
  // Adds a field for each finding of the last diagnosis, from which the tool learns its start.
  void WriteInfo(InfoText& text) const;

 private:
  const MetricsSources sources_;
  admin::FindingStarts starts_;
  int64_t diagnose_at_ns_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_APP_STANDALONE_SOURCE_H_

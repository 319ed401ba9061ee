#include "node/dispatch/lookahead.h"

#include <algorithm>

namespace slotmesh::node {

PlannedRequests Lookahead::Add(int database, const RequestBatch& batch, size_t first) {
  const size_t begin = plans_.size();
  const size_t end = std::min(batch.size(), first + kRequestsMax - begin);
  const Database& db = engine_.keyspace.database(database);
  for (size_t i = first; i < end; ++i) {
    const Args args = batch.args(i);
    const RequestPlan& plan =
        plans_.emplace_back(engine_.keyspace, engine_.registry.Resolve(args), args);
    if (!plan.has_key) continue;
    keys_.Add(db, plan.key, plan.command->works_on_objects());
    ++key_count_;
  }
  return {absl::MakeConstSpan(plans_).subspan(begin), engine_.registry.version()};
}

void Lookahead::Prefetch() {
  if (plans_.size() < 2) return;
  keys_.Run();
  ++engine_.stats.prefetch_batches;
  engine_.stats.prefetch_entries += key_count_;
}

}  // namespace slotmesh::node

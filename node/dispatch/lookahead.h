// Lookahead: plans the next requests of one or more clients, and prefetches their keys together.
//
// The more keys are fetched together, the less each costs, because their cache misses overlap.
// Planning changes no data. A request looks its keys up when it runs.
//
// Engine thread only. Borrows the batches' words. It does not allocate.
#ifndef SLOTMESH_NODE_DISPATCH_LOOKAHEAD_H_
#define SLOTMESH_NODE_DISPATCH_LOOKAHEAD_H_

#include <cstddef>
#include <cstdint>

#include "absl/container/inlined_vector.h"
#include "absl/types/span.h"
#include "node/dispatch/request_plan.h"
#include "node/engine/engine.h"
#include "node/keyspace/key_prefetch.h"
#include "node/resp/parser.h"

namespace slotmesh::node {

// The plans of consecutive requests of one client. Borrows from a Lookahead.
struct PlannedRequests {
  absl::Span<const RequestPlan> plans;
  uint64_t registry_version = 0;
};

class Lookahead {
 public:
  static constexpr size_t kRequestsMax = KeyPrefetch::kKeysMax;

  explicit Lookahead(const Engine& engine) : engine_(engine) {}
  Lookahead(const Lookahead&) = delete;
  Lookahead& operator=(const Lookahead&) = delete;

  // Plans the batch's requests from `first` on, as far as there is room.
  PlannedRequests Add(int database, const RequestBatch& batch, size_t first);
  // REQUIRES: no request has run since the first Add().
  void Prefetch();

 private:
  const Engine& engine_;
  absl::InlinedVector<RequestPlan, kRequestsMax> plans_;
  KeyPrefetch keys_;
  size_t key_count_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DISPATCH_LOOKAHEAD_H_

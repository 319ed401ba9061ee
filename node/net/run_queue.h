// The connections whose requests have been parsed, in the order in which they will run.
//
// Prefetching pays most for many keys at once (Lookahead). So short batches wait here until they
// have kRequestsEnough requests together, prefetch-batch-max-size of them have come, or the turn
// has no further ones. Engine thread only. RunAll() is re-entrant, because a long script lets the
// server serve other clients.
#ifndef SLOTMESH_NODE_NET_RUN_QUEUE_H_
#define SLOTMESH_NODE_NET_RUN_QUEUE_H_

#include <cstddef>
#include <vector>

#include "node/dispatch/lookahead.h"
#include "node/engine/engine.h"
#include "node/net/connection.h"

namespace slotmesh::node {

class RunQueue {
 public:
  // The other half of a Lookahead is for the batch that passes this bound.
  static constexpr size_t kRequestsEnough = Lookahead::kRequestsMax / 2;

  explicit RunQueue(const Engine& engine) : engine_(engine) {}

  // May run the queue. REQUIRES: connection.queued().
  void Add(Connection& connection);
  void RunAll();

 private:
  struct Waiting {
    Connection* connection;
    PlannedRequests planned;  // Borrows from the stack of the RunAll() that has set it.
  };

  const Engine& engine_;
  std::vector<Waiting> waiting_;
  size_t next_ = 0;      // The connections before this index have run.
  size_t requests_ = 0;  // Of the connections that came since RunAll() last began.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_RUN_QUEUE_H_

// The connections whose requests have been parsed, in the order in which they will run.
//
// A client that sends one request at a time leaves nothing to prefetch, but several such clients
// do (FetchAhead). So short batches wait here until prefetch-batch-max-size of them have come, or
// until the turn has no further ones. Engine thread only. RunAll() is re-entrant, because a long
// script lets the server serve other clients.
#ifndef SLOTMESH_NODE_NET_RUN_QUEUE_H_
#define SLOTMESH_NODE_NET_RUN_QUEUE_H_

#include <cstddef>
#include <vector>

#include "node/command/engine.h"
#include "node/command/fetch_ahead.h"
#include "node/net/connection.h"

namespace slotmesh::node {

class RunQueue {
 public:
  explicit RunQueue(const Engine& engine) : engine_(engine) {}

  // May run the queue. REQUIRES: connection.queued().
  void Add(Connection& connection);
  void RunAll();

 private:
  const Engine& engine_;
  std::vector<Connection*> connections_;
  size_t next_ = 0;                        // The connections before this index have run.
  std::vector<UpcomingRequest> upcoming_;  // Requests that have yet to be prefetched.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_RUN_QUEUE_H_

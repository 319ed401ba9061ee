#include "node/net/run_queue.h"

#include "node/command/dispatcher.h"

namespace slotmesh::node {

void RunQueue::Add(Connection& connection) {
  connections_.push_back(&connection);
  // The dispatcher prefetches for a long batch itself.
  if (connection.request_count() >= Dispatcher::kPrefetchFrom) return RunAll();
  if (connection.request_count() > 0) upcoming_.push_back(connection.first_request());
  const auto most = static_cast<size_t>(engine_.config.prefetch_batch_max_size);
  if (connections_.size() - next_ >= most) RunAll();
}

void RunQueue::RunAll() {
  if (upcoming_.size() > 1) FetchAhead(engine_, upcoming_);
  upcoming_.clear();
  while (next_ < connections_.size()) connections_[next_++]->Run();
  connections_.clear();
  next_ = 0;
}

}  // namespace slotmesh::node

#include "node/net/run_queue.h"

namespace slotmesh::node {

void RunQueue::Add(Connection& connection) {
  waiting_.push_back({.connection = &connection});
  requests_ += connection.request_count();
  const auto most = static_cast<size_t>(engine_.config.prefetch_batch_max_size);
  if (requests_ >= kRequestsEnough || waiting_.size() - next_ >= most) RunAll();
}

// A nested call plans the remaining connections again, and leaves the queue empty.
void RunQueue::RunAll() {
  if (waiting_.empty()) return;
  requests_ = 0;
  Lookahead ahead(engine_);
  for (size_t i = next_; i < waiting_.size(); ++i) {
    waiting_[i].planned = waiting_[i].connection->Plan(ahead);
  }
  ahead.Prefetch();
  while (next_ < waiting_.size()) {
    const Waiting one = waiting_[next_++];
    one.connection->Run(one.planned);
  }
  waiting_.clear();
  next_ = 0;
}

}  // namespace slotmesh::node

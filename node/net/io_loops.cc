#include "node/net/io_loops.h"

#include <algorithm>
#include <utility>

#include "slots/base/status_macros.h"

namespace slotmesh::node {

absl::Status IoLoops::SetThreads(size_t count, absl::Span<SocketLink* const> links) {
  if (count == threads_.size()) return absl::OkStatus();
  Threads threads;
  while (threads.size() < count) {
    ASSIGN_OR_RETURN(std::unique_ptr<IoThread> thread, IoThread::Create(env_));
    threads.push_back(std::move(thread));
  }
  Replace(std::move(threads), links);
  for (size_t i = 0; i < count; ++i) {
    absl::Status status = threads_[i]->Start(i + 1);
    if (status.ok()) continue;
    Replace({}, links);
    return status;
  }
  return absl::OkStatus();
}

void IoLoops::Replace(Threads threads, absl::Span<SocketLink* const> links) {
  const Threads old = std::exchange(threads_, std::move(threads));
  for (const auto& thread : old) thread->Stop(inbox());
  own_.state().ready.clear();
  own_.state().handshakes.clear();
  for (SocketLink* link : links) link->MoveTo(LeastUsed());
  env_.wake_engine();
}

bool IoLoops::has_events() {
  return !inbox().empty() || std::any_of(threads_.begin(), threads_.end(),
                                         [](const auto& thread) { return thread->has_events(); });
}

IoLoop& IoLoops::LeastUsed() {
  if (threads_.empty()) return own_;
  return **std::min_element(threads_.begin(), threads_.end(), [](const auto& a, const auto& b) {
    return a->socket_count() < b->socket_count();
  });
}

}  // namespace slotmesh::node

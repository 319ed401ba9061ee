// The threads that serve the clients' sockets, as `io-threads` sets them.
//
// Engine thread only. The engine has a SocketLoop of its own, which has clients only while there is
// no I/O thread. The event list of that loop is the inbox for the events of all loops.
#ifndef SLOTMESH_NODE_NET_IO_LOOPS_H_
#define SLOTMESH_NODE_NET_IO_LOOPS_H_

#include <cstddef>
#include <deque>
#include <memory>
#include <vector>

#include "absl/status/status.h"
#include "absl/types/span.h"
#include "node/net/io_loop.h"
#include "node/net/io_thread.h"
#include "node/net/socket_loop.h"
#include "node/net/socket_messages.h"

namespace slotmesh::node {

class IoLoops {
 public:
  explicit IoLoops(const IoThread::Environment& environment)
      : env_(environment), own_(environment.settings, environment.clock) {}

  // Replaces the I/O threads and spreads the sockets over the new ones. `links` are all that exist.
  // After an error the sockets are served by the old threads or by the engine.
  // REQUIRES: a call with `count` 0 precedes the destruction.
  absl::Status SetThreads(size_t count, absl::Span<SocketLink* const> links);

  // The loop for a new socket.
  IoLoop& LeastUsed();
  SocketLoop& own() { return own_; }
  std::deque<SocketEvent>& inbox() { return own_.events(); }

  // True if CollectEvents() would find one, or the inbox has one.
  bool has_events();
  void CollectEvents() {
    for (const auto& thread : threads_) thread->CollectEvents(inbox());
  }
  void PublishMessages() {
    for (const auto& thread : threads_) thread->PublishMessages();
  }

 private:
  using Threads = std::vector<std::unique_ptr<IoThread>>;

  // Leaves the new threads stopped.
  void Replace(Threads threads, absl::Span<SocketLink* const> links);

  const IoThread::Environment env_;
  SocketLoop own_;
  Threads threads_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_IO_LOOPS_H_

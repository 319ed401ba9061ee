// A thread that runs a SocketLoop, with one queue for the engine's messages and one for its events.
//
// All public methods are for the engine thread. The I/O thread sleeps in epoll while it has no
// work, and the engine makes a system call to wake it only then. While its events do not fit into
// their queue, the I/O thread reads no further requests. With many busy clients it pauses between
// its polls (poll_pacer.h), and handles messages meanwhile.
#ifndef SLOTMESH_NODE_NET_IO_THREAD_H_
#define SLOTMESH_NODE_NET_IO_THREAD_H_

#include <pthread.h>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/net/io_loop.h"
#include "node/net/loop_state.h"
#include "node/net/socket_loop.h"
#include "node/net/socket_messages.h"
#include "node/net/spsc_queue.h"
#include "node/net/waker.h"
#include "node/stats/memory.h"
#include "slots/base/clock.h"

namespace slotmesh::node {

class IoThread final : public IoLoop {
 public:
  // Everything here outlives the thread.
  struct Environment {
    const IoSettings& settings;
    Clock& clock;
    AllocatorGauge& gauge;
    std::function<void()> wake_engine;  // Called on the I/O thread.
  };

  // The thread is stopped at first. Fails if the process has no two free descriptors.
  static absl::StatusOr<std::unique_ptr<IoThread>> Create(const Environment& environment);
  // REQUIRES: the thread is stopped.
  ~IoThread() override = default;
  IoThread(const IoThread&) = delete;
  IoThread& operator=(const IoThread&) = delete;

  // `number` becomes a part of the thread's name. The thread inherits the caller's processors.
  absl::Status Start(size_t number);
  // Joins the thread, handles the remaining messages, and appends the remaining events to `inbox`.
  void Stop(std::deque<SocketEvent>& inbox);

  void Post(const SocketMessage& message) override { waiting_messages_.push_back(message); }
  LoopState& state() override { return loop_.state(); }
  bool threaded() const override { return true; }

  // Hands the messages since the last call to the thread.
  void PublishMessages();
  bool has_events() const { return !events_.empty(); }
  void CollectEvents(std::deque<SocketEvent>& inbox);

 private:
  // After so many reads the thread hands over their requests, so that both threads work at once.
  static constexpr size_t kReadsAtOnceMax = 32;

  explicit IoThread(const Environment& environment);

  // These run on the I/O thread.
  void Run();
  void HandleMessages();
  // The time until the next poll is due. At most 0 if it is due now.
  int64_t PauseNanos();
  void ReadSome(bool polled);
  // Returns false if some events did not fit.
  bool PublishEvents();

  const Environment env_;
  std::optional<pthread_t> thread_;
  std::deque<SocketMessage> waiting_messages_;

  SpscQueue<SocketMessage> messages_;
  SpscQueue<SocketEvent> events_;
  std::atomic<bool> stops_{false};
  Waker waker_;

  alignas(64) SocketLoop loop_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_IO_THREAD_H_

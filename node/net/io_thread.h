// A thread that runs a SocketLoop, with one queue for the engine's orders and one for its reports.
//
// All public methods are for the engine thread. The I/O thread sleeps in epoll while it has no
// work, and the engine makes a system call to wake it only then. While its reports do not fit into
// their queue, the I/O thread reads no further requests. With many busy clients it pauses between
// its polls (poll_pacer.h), and obeys orders meanwhile.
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
#include "node/net/doorbell.h"
#include "node/net/lane.h"
#include "node/net/message_queue.h"
#include "node/net/socket_home.h"
#include "node/net/socket_loop.h"
#include "node/net/socket_messages.h"
#include "node/stats/clock.h"
#include "node/stats/memory.h"

namespace slotmesh::node {

class IoThread final : public Lane {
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
  // Joins the thread, obeys the remaining orders, and appends the remaining reports to `inbox`.
  void Stop(std::deque<Report>& inbox);

  void Give(const Order& order) override { waiting_orders_.push_back(order); }
  SocketHome& home() override { return loop_.home(); }
  bool threaded() const override { return true; }

  // Hands the orders since the last call to the thread.
  void PublishOrders();
  bool has_reports() const { return !reports_.empty(); }
  void CollectReports(std::deque<Report>& inbox);

 private:
  // After so many reads the thread hands over their requests, so that both threads work at once.
  static constexpr size_t kReadsAtOnceMax = 32;

  explicit IoThread(const Environment& environment);

  // These run on the I/O thread.
  void Run();
  void ObeyOrders();
  // The time until the next poll is due. At most 0 if it is due now.
  int64_t PauseNanos();
  void ReadSome(bool polled);
  // Returns false if some reports did not fit.
  bool PublishReports();

  const Environment env_;
  std::optional<pthread_t> thread_;
  std::deque<Order> waiting_orders_;

  MessageQueue<Order> orders_;
  MessageQueue<Report> reports_;
  std::atomic<bool> stops_{false};
  Doorbell doorbell_;

  alignas(64) SocketLoop loop_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_IO_THREAD_H_

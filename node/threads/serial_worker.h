// Runs tasks in order on a thread of its own, which starts on demand.
//
// One thread uses a worker, and bounds its queue. Declare it after all that its tasks use.
#ifndef SLOTMESH_NODE_THREADS_SERIAL_WORKER_H_
#define SLOTMESH_NODE_THREADS_SERIAL_WORKER_H_

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <deque>
#include <functional>
#include <mutex>

#include "node/threads/lazy_thread.h"

namespace slotmesh::node {

class SerialWorker {
 public:
  // The thread ends when it has had no task for `linger`.
  explicit SerialWorker(std::chrono::seconds linger) : linger_(linger) {}
  // Waits for the remaining tasks.
  ~SerialWorker();

  // Runs the task at once if the system refuses a thread.
  void Post(std::function<void()> task);
  size_t pending() const;  // Includes the running task.
  void WaitUntilIdle();

 private:
  void Run();

  const std::chrono::seconds linger_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<std::function<void()>> tasks_;  // The first is null while it runs.
  bool stopping_ = false;
  LazyThread thread_{[this] { Run(); }};
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_THREADS_SERIAL_WORKER_H_

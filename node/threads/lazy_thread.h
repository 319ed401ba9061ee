// A background thread that exists only while its body runs, so that an idle node has few threads.
//
// The thread runs on the processors of the thread that constructed this object, whoever starts it.
// Thread-safe.
#ifndef SLOTMESH_NODE_THREADS_LAZY_THREAD_H_
#define SLOTMESH_NODE_THREADS_LAZY_THREAD_H_

#include <sched.h>

#include <atomic>
#include <functional>
#include <mutex>
#include <optional>
#include <thread>

namespace slotmesh::node {

class LazyThread {
 public:
  explicit LazyThread(std::function<void()> body);
  ~LazyThread() { Join(); }
  LazyThread(const LazyThread&) = delete;
  LazyThread& operator=(const LazyThread&) = delete;

  // Starts the body. If it is running, it runs once more after it returns. Returns false if the
  // system refuses another thread.
  bool Start();
  // For a body that runs until its owner ends. Starts it unless an earlier call has. Returns false
  // if the system refuses another thread, and the next call then tries again.
  bool StartOnce();
  // Waits until the body has returned. REQUIRES: no call of Start() is concurrent.
  void Join();

 private:
  void Run();

  const std::function<void()> body_;
  std::optional<cpu_set_t> processors_;
  std::mutex mutex_;
  bool running_ = false;
  bool requested_ = false;  // Start() has been called since the body last began.
  std::atomic<bool> started_once_ = false;
  std::thread thread_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_THREADS_LAZY_THREAD_H_

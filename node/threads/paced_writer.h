// Saves the newest state of something on a thread of its own, so that a slow disk delays nobody.
//
// The writer saves at once if it is idle. After each save it pauses, and then saves only the newest
// state. It retries a save that has failed. Thread-safe.
#ifndef SLOTMESH_NODE_THREADS_PACED_WRITER_H_
#define SLOTMESH_NODE_THREADS_PACED_WRITER_H_

#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>

#include "node/threads/lazy_thread.h"

namespace slotmesh::node {

class PacedWriter {
 public:
  using Save = std::function<bool()>;  // Owns the state. Returns false if it has failed.

  explicit PacedWriter(std::chrono::milliseconds pause) : pause_(pause) {}
  // Runs the save that is still pending.
  ~PacedWriter();
  PacedWriter(const PacedWriter&) = delete;
  PacedWriter& operator=(const PacedWriter&) = delete;

  // Replaces the pending save. Never blocks on the disk.
  void Store(Save save);

 private:
  void Run();

  const std::chrono::milliseconds pause_;
  std::mutex mutex_;
  std::condition_variable stopped_;
  Save pending_;
  bool stopping_ = false;
  LazyThread thread_{[this] { Run(); }};
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_THREADS_PACED_WRITER_H_

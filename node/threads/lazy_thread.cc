#include "node/threads/lazy_thread.h"

#include <system_error>
#include <utility>

#include "node/threads/pinning.h"

namespace slotmesh::node {

LazyThread::LazyThread(std::function<void()> body) : body_(std::move(body)) {
  cpu_set_t processors;
  if (sched_getaffinity(0, sizeof(processors), &processors) == 0) processors_ = processors;
}

bool LazyThread::Start() {
  const std::lock_guard lock(mutex_);
  requested_ = true;
  if (running_) return true;
  Join();
  try {
    thread_ = std::thread([this] { Run(); });
  } catch (const std::system_error&) {
    return false;
  }
  running_ = true;
  return true;
}

bool LazyThread::StartOnce() {
  if (started_once_.load() || started_once_.exchange(true)) return true;
  const bool started = Start();
  started_once_ = started;
  return started;
}

void LazyThread::Join() {
  if (thread_.joinable()) thread_.join();
}

void LazyThread::Run() {
  if (processors_.has_value() && HasPinnedThreads()) PinThisThread(*processors_);
  std::unique_lock lock(mutex_);
  while (std::exchange(requested_, false)) {
    lock.unlock();
    body_();
    lock.lock();
  }
  running_ = false;
}

}  // namespace slotmesh::node

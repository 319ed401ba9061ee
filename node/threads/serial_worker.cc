#include "node/threads/serial_worker.h"

#include <utility>

namespace slotmesh::node {

SerialWorker::~SerialWorker() {
  const std::lock_guard lock(mutex_);
  stopping_ = true;
  changed_.notify_one();
}

void SerialWorker::Post(std::function<void()> task) {
  std::unique_lock lock(mutex_);
  if (!thread_.Start()) return task();
  tasks_.push_back(std::move(task));
  lock.unlock();
  changed_.notify_one();
}

size_t SerialWorker::pending() const {
  const std::lock_guard lock(mutex_);
  return tasks_.size();
}

void SerialWorker::WaitUntilIdle() {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return tasks_.empty(); });
}

void SerialWorker::Run() {
  std::unique_lock lock(mutex_);
  while (!tasks_.empty()) {
    std::function<void()> task = std::exchange(tasks_.front(), nullptr);
    lock.unlock();
    std::exchange(task, nullptr)();  // Also frees the captures outside the lock.
    lock.lock();
    tasks_.pop_front();
    changed_.notify_one();
    changed_.wait_for(lock, linger_, [this] { return stopping_ || !tasks_.empty(); });
  }
}

}  // namespace slotmesh::node

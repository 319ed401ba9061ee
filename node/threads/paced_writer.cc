#include "node/threads/paced_writer.h"

#include <utility>

namespace slotmesh::node {

PacedWriter::~PacedWriter() {
  {
    const std::lock_guard<std::mutex> lock(mutex_);
    stopping_ = true;
  }
  stopped_.notify_one();
  thread_.Join();
  Run();
}

void PacedWriter::Store(Save save) {
  {
    const std::lock_guard<std::mutex> lock(mutex_);
    pending_.swap(save);
  }
  thread_.Start();  // If that fails, the next call or the destructor saves.
}

void PacedWriter::Run() {
  std::unique_lock<std::mutex> lock(mutex_);
  while (pending_ != nullptr) {
    Save save = std::exchange(pending_, nullptr);
    lock.unlock();
    const bool saved = save();
    lock.lock();
    if (!saved && pending_ == nullptr) pending_ = std::move(save);
    if (stopped_.wait_for(lock, pause_, [this] { return stopping_; })) return;
  }
}

}  // namespace slotmesh::node

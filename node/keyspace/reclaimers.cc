#include "node/keyspace/reclaimers.h"

#include <utility>

namespace slotmesh::node {

BackgroundReclaimer::BackgroundReclaimer(std::function<void()> on_start)
    : thread_([this, on_start = std::move(on_start)] { Run(on_start); }) {}

BackgroundReclaimer::~BackgroundReclaimer() {
  {
    const std::lock_guard<std::mutex> lock(mutex_);
    stop_ = true;
  }
  wake_.notify_one();
}

void BackgroundReclaimer::TakeTable(std::unique_ptr<SlotTable> table) {
  Take({.table = std::move(table)});
}

void BackgroundReclaimer::TakeEntry(Entry* entry) { Take({.table = nullptr, .entry = entry}); }

void BackgroundReclaimer::TakeOther(std::shared_ptr<void> garbage) {
  Take({.other = std::move(garbage)});
}

void BackgroundReclaimer::Take(Garbage garbage) {
  const bool has_thread = thread_.StartOnce();
  {
    const std::lock_guard<std::mutex> lock(mutex_);
    pending_ += garbage.keys();
    if (has_thread) queue_.push_back(std::exchange(garbage, {}));
  }
  if (has_thread) return wake_.notify_one();
  Free({&garbage, 1});
}

void BackgroundReclaimer::Run(const std::function<void()>& on_start) {
  if (on_start) on_start();
  std::vector<Garbage> batch;
  for (;;) {
    {
      std::unique_lock<std::mutex> lock(mutex_);
      wake_.wait(lock, [this] { return stop_ || !queue_.empty(); });
      if (queue_.empty()) return;
      batch.swap(queue_);
    }
    Free(batch);
    batch.clear();
  }
}

void BackgroundReclaimer::Free(std::span<Garbage> batch) {
  uint64_t keys = 0;
  for (Garbage& garbage : batch) {
    keys += garbage.keys();
    Entry::Free(garbage.entry);
    garbage.table.reset();
    garbage.other.reset();
  }
  const std::lock_guard<std::mutex> lock(mutex_);
  pending_ -= keys;
  freed_ += keys;
}

uint64_t BackgroundReclaimer::pending() const {
  const std::lock_guard<std::mutex> lock(mutex_);
  return pending_;
}

uint64_t BackgroundReclaimer::freed() const {
  const std::lock_guard<std::mutex> lock(mutex_);
  return freed_;
}

}  // namespace slotmesh::node

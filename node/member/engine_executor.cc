#include "node/member/engine_executor.h"

#include <algorithm>

#include "boost/asio/post.hpp"

namespace slotmesh::node {

void EngineExecutor::Post(Task task) {
  boost::asio::post(io_, [this, task = std::move(task)] {
    refresh_clock_();
    task();
  });
  waker_.Wake();
}

void EngineExecutor::PostUrgent(Task task) {
  const std::lock_guard<std::mutex> lock(mutex_);
  if (urgent_.empty()) Post([this] { RunUrgent(); });
  if (urgent_.size() < kUrgentTasksMax) urgent_.push_back(std::move(task));
}

void EngineExecutor::RunUrgent() {
  std::unique_lock<std::mutex> lock(mutex_);
  const std::vector<Task> tasks = std::exchange(urgent_, {});
  lock.unlock();
  for (const Task& task : tasks) task();
}

void EngineExecutor::Stop() {
  const std::lock_guard<std::mutex> lock(mutex_);
  stopped_ = true;
  changed_.notify_all();
}

absl::Status EngineExecutor::PostAndWait(Task task, const EngineCallOptions& options,
                                         absl::FunctionRef<bool()> is_done) {
  // The deadline of an infinite timeout would overflow the clock.
  constexpr absl::Duration kTimeoutMax = absl::Hours(24 * 365);
  options.urgent ? PostUrgent(std::move(task)) : Post(std::move(task));
  std::unique_lock<std::mutex> lock(mutex_);
  changed_.wait_for(lock, absl::ToChronoNanoseconds(std::min(options.timeout, kTimeoutMax)),
                    [&] { return is_done() || stopped_; });
  if (is_done()) return absl::OkStatus();
  return stopped_ ? absl::UnavailableError("the node is stopping")
                  : absl::DeadlineExceededError(options.timeout_message);
}

}  // namespace slotmesh::node

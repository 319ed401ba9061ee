// Runs tasks on the engine thread, and lets other threads wait for their results.
//
// An ordinary task runs between commands, after the engine's clock has been refreshed. An urgent
// task also runs in the middle of a busy script or module, so it must not change keys, roles or the
// picture. Thread-safe. The event loop must not run after this object is gone.
#ifndef SLOTMESH_NODE_MEMBER_ENGINE_EXECUTOR_H_
#define SLOTMESH_NODE_MEMBER_ENGINE_EXECUTOR_H_

#include <condition_variable>
#include <cstddef>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/time/time.h"
#include "boost/asio/io_context.hpp"
#include "node/net/waker.h"
#include "slots/base/posted_tasks.h"

namespace slotmesh::node {

struct EngineCallOptions {
  absl::Duration timeout = absl::Seconds(10);
  const char* timeout_message = "the node's engine is busy and did not answer in time";
  bool urgent = false;
};

class EngineExecutor {
 public:
  using Task = std::function<void()>;
  // Further urgent tasks are dropped, so their callers time out.
  static constexpr size_t kUrgentTasksMax = 1024;

  EngineExecutor(boost::asio::io_context& io, Task refresh_clock)
      : io_(io), refresh_clock_(std::move(refresh_clock)) {}

  void Post(Task task);
  TaskPoster poster() { return std::bind_front(&EngineExecutor::Post, this); }
  void PostUrgent(Task task);
  // The engine thread calls this while a command keeps it from its event loop.
  void RunUrgent();
  // Each post wakes it, for an engine that waits outside Asio.
  Waker& waker() { return waker_; }

  // Runs `begin` on the engine thread, and blocks until the callback that it gets has been called.
  // `Result` is a Status or StatusOr. Returns UNAVAILABLE after Stop(), and DEADLINE_EXCEEDED after
  // the timeout. `begin` then still runs later, so it must own what it captures.
  template <typename Result>
  Result Await(std::function<void(std::function<void(Result)>)> begin,
               const EngineCallOptions& options = {}) {
    const auto result = std::make_shared<std::optional<Result>>();
    const auto done = [this, result](Result value) {
      const std::lock_guard<std::mutex> lock(mutex_);
      if (!result->has_value()) *result = std::move(value);
      changed_.notify_all();
    };
    const absl::Status waited = PostAndWait(std::bind_front(std::move(begin), done), options,
                                            [&] { return result->has_value(); });
    return waited.ok() ? std::move(**result) : Result(waited);
  }
  // As Await(), for a function that returns its result.
  template <typename Result>
  Result Call(std::function<Result()> call, const EngineCallOptions& options = {}) {
    return Await<Result>([call = std::move(call)](const auto& done) { done(call()); }, options);
  }

  // Makes running and later calls fail without waiting for the engine, which has stopped.
  void Stop();

 private:
  absl::Status PostAndWait(Task task, const EngineCallOptions& options,
                           absl::FunctionRef<bool()> is_done);

  boost::asio::io_context& io_;
  const Task refresh_clock_;
  Waker waker_;
  std::mutex mutex_;  // Guards the fields below, and the results of all calls.
  std::condition_variable changed_;
  std::vector<Task> urgent_;
  bool stopped_ = false;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_ENGINE_EXECUTOR_H_

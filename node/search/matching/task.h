// Lets nested loops pause when a slice ends, and resume in the next one.
//
// A function that returns a Task is a coroutine. It awaits other tasks as it would call them, and
// awaits SliceRunner::Spend() in its loops. Destroying a paused task destroys its local variables.
// Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_MATCHING_TASK_H_
#define SLOTMESH_NODE_SEARCH_MATCHING_TASK_H_

#include <coroutine>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <utility>

#include "node/search/indexes/budget.h"

namespace slotmesh::node::search {

// A task starts when it is awaited. Its end resumes the caller by symmetric transfer.
class [[nodiscard]] Task : public std::suspend_always {
 public:
  struct promise_type {
    struct ResumeCaller : std::suspend_always {
      std::coroutine_handle<> await_suspend(std::coroutine_handle<>) noexcept { return caller; }
      std::coroutine_handle<> caller;
    };

    Task get_return_object() { return Task(Handle::from_promise(*this)); }
    std::suspend_always initial_suspend() { return {}; }
    ResumeCaller final_suspend() noexcept { return {{}, caller}; }
    void return_void() {}
    void unhandled_exception() { std::abort(); }

    std::coroutine_handle<> caller = std::noop_coroutine();
  };

  Task(Task&& other) noexcept : handle_(std::exchange(other.handle_, nullptr)) {}
  ~Task() {
    if (handle_) handle_.destroy();
  }

  std::coroutine_handle<> await_suspend(std::coroutine_handle<> caller) {
    handle_.promise().caller = caller;
    return handle_;
  }

 private:
  friend class SliceRunner;
  using Handle = std::coroutine_handle<promise_type>;

  explicit Task(Handle handle) : handle_(handle) {}

  Handle handle_;
};

// Runs one outermost task at a time, and remembers the innermost one that has paused.
class SliceRunner {
 public:
  struct Pause : std::suspend_always {
    bool await_ready() const { return has_time; }
    void await_suspend(std::coroutine_handle<> task) const { runner.paused_ = task; }

    SliceRunner& runner;
    bool has_time;
  };

  // Resumes the paused task, or else begins the one that `start` returns. True if it has ended.
  template <typename Start>
  bool Run(Budget& budget, Start start) {
    budget_ = &budget;
    if (!task_.has_value()) paused_ = task_.emplace(start()).handle_;
    paused_.resume();
    if (task_->handle_.done()) task_.reset();
    return !task_.has_value();
  }

  // For the running task. Awaiting Spend() pauses it if the slice has ended.
  Budget& budget() { return *budget_; }
  [[nodiscard]] Pause Spend(int64_t nanos) { return {{}, *this, budget_->Spend(nanos)}; }

 private:
  Budget* budget_ = nullptr;
  std::optional<Task> task_;
  std::coroutine_handle<> paused_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_MATCHING_TASK_H_

// Tasks for the engine thread that also run while a script or a module keeps it busy.
//
// Such a task runs in the middle of a command, so it must not change keys, roles or the picture.
// Any thread may call Post(). At most kWaitingMax tasks wait. Further ones are dropped, so a caller
// needs a timeout.
#ifndef SLOTMESH_NODE_MEMBER_URGENT_TASKS_H_
#define SLOTMESH_NODE_MEMBER_URGENT_TASKS_H_

#include <cstddef>
#include <functional>
#include <mutex>
#include <utility>
#include <vector>

namespace slotmesh::node {

class UrgentTasks {
 public:
  using Task = std::function<void()>;
  static constexpr size_t kWaitingMax = 1024;

  // `post` passes a task to the engine's event loop, which must not run after this object is gone.
  explicit UrgentTasks(std::function<void(Task)> post) : post_(std::move(post)) {}

  void Post(Task task) {
    const std::lock_guard<std::mutex> lock(mutex_);
    if (waiting_.size() == kWaitingMax) return;
    if (waiting_.empty()) post_([this] { Run(); });
    waiting_.push_back(std::move(task));
  }

  // Runs the waiting tasks in order. Engine thread only.
  void Run() {
    std::unique_lock<std::mutex> lock(mutex_);
    const std::vector<Task> tasks = std::exchange(waiting_, {});
    lock.unlock();
    for (const Task& task : tasks) task();
  }

 private:
  const std::function<void(Task)> post_;
  std::mutex mutex_;
  std::vector<Task> waiting_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_URGENT_TASKS_H_

// Tasks that run later, and may outlive the object that has posted them.
#ifndef SLOTMESH_SLOTS_BASE_POSTED_TASKS_H_
#define SLOTMESH_SLOTS_BASE_POSTED_TASKS_H_

#include <functional>
#include <memory>
#include <utility>

namespace slotmesh {

// Queues a task for a thread's event loop. Each holder documents which thread that is.
using TaskPoster = std::function<void(std::function<void()>)>;

// Cancels an object's callbacks when the object is destroyed. The object has it as a member.
//
// Any thread may create or copy a guarded callback. Only the thread that destroys the object may
// call one.
class Lifetime {
 public:
  Lifetime() = default;
  Lifetime(const Lifetime&) = delete;
  Lifetime& operator=(const Lifetime&) = delete;

  // Returns a function that calls `callback` while this object exists, and does nothing afterwards.
  template <typename Callback>
  auto Guard(Callback callback) const {
    return [alive = std::weak_ptr<bool>(alive_), callback = std::move(callback)](auto&&... values) {
      if (!alive.expired()) callback(std::forward<decltype(values)>(values)...);
    };
  }

 private:
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace slotmesh

#endif  // SLOTMESH_SLOTS_BASE_POSTED_TASKS_H_

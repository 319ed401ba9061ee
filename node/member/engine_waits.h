// Lets other threads wait for results that the engine thread produces, and ends all these waits
// when the engine stops.
//
// Thread-safe. A callback may outlive its wait and this object.
#ifndef SLOTMESH_NODE_MEMBER_ENGINE_WAITS_H_
#define SLOTMESH_NODE_MEMBER_ENGINE_WAITS_H_

#include <algorithm>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/time/time.h"

namespace slotmesh::node {

class EngineWaits {
 public:
  template <typename T>
  using Callback = std::function<void(T)>;

  // Passes a callback to `start`, and blocks until any thread calls it. Returns the callback's
  // argument, or nothing if `timeout` passes or Stop() is called first.
  template <typename T>
  std::optional<T> Await(absl::FunctionRef<void(Callback<T>)> start, absl::Duration timeout) {
    const auto result = std::make_shared<std::optional<T>>();
    start([shared = shared_, result](T value) {
      const std::lock_guard<std::mutex> lock(shared->mutex);
      *result = std::move(value);
      shared->changed.notify_all();
    });
    std::unique_lock<std::mutex> lock(shared_->mutex);
    shared_->changed.wait_for(lock, absl::ToChronoNanoseconds(std::min(timeout, kTimeoutMax)),
                              [&] { return result->has_value() || shared_->stopped; });
    return std::move(*result);
  }

  // Ends all running waits. Later calls of Await() do not block.
  void Stop() {
    const std::lock_guard<std::mutex> lock(shared_->mutex);
    shared_->stopped = true;
    shared_->changed.notify_all();
  }
  bool stopped() const {
    const std::lock_guard<std::mutex> lock(shared_->mutex);
    return shared_->stopped;
  }

 private:
  // The deadline of an infinite timeout would overflow the clock.
  static constexpr absl::Duration kTimeoutMax = absl::Hours(24 * 365);

  struct Shared {
    std::mutex mutex;  // Guards `stopped` and the results of all waits.
    std::condition_variable changed;
    bool stopped = false;
  };

  const std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_ENGINE_WAITS_H_

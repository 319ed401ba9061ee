#include "gossip/bus/grpc_tasks.h"

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <map>
#include <mutex>
#include <thread>
#include <utility>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"

#ifdef SLOTMESH_HAS_TASK_ENGINE

namespace slotmesh::bus {
namespace {

namespace events = grpc_event_engine::experimental;

// The part of an engine that its thread shares, and may keep alive.
class TaskQueue {
 public:
  using Task = absl::AnyInvocable<void()>;
  using Duration = events::EventEngine::Duration;
  // The due time in nanoseconds of the steady clock, and a serial number.
  using Key = std::pair<int64_t, int64_t>;

  Key Add(Duration delay, Task task) {
    const std::lock_guard lock(mutex_);
    const Key key(NowNanos() + std::clamp(delay, Duration(0), kDelayMax).count(), ++serial_);
    tasks_.emplace(key, std::move(task));
    changed_.notify_one();
    return key;
  }

  // Returns the task, or null if it has already started.
  Task Remove(const Key& key) {
    const std::lock_guard lock(mutex_);
    auto removed = tasks_.extract(key);
    return removed.empty() ? nullptr : std::move(removed.mapped());
  }

  // Runs tasks until Stop() has been called and none is due.
  void Run() {
    std::unique_lock lock(mutex_);
    for (;;) {
      const Duration left =
          tasks_.empty() ? kDelayMax : Duration(tasks_.begin()->first.first - NowNanos());
      if (left > Duration(0)) {
        if (stopping_) return;
        changed_.wait_for(lock, left);
        continue;
      }
      Task task = std::move(tasks_.extract(tasks_.begin()).mapped());
      lock.unlock();
      std::exchange(task, nullptr)();
      lock.lock();
    }
  }

  void Stop() {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    changed_.notify_one();
  }

 private:
  // gRPC passes the largest duration for "never", which would overflow a due time.
  static constexpr Duration kDelayMax = std::chrono::years(100);

  static int64_t NowNanos() {
    return Duration(std::chrono::steady_clock::now().time_since_epoch()).count();
  }

  std::mutex mutex_;
  std::condition_variable changed_;
  std::map<Key, Task> tasks_;
  int64_t serial_ = 0;
  bool stopping_ = false;
};

class TaskEngine final : public events::EventEngine {
 public:
  ~TaskEngine() override {
    queue_->Stop();
    if (IsWorkerThread()) {
      thread_.detach();
    } else {
      thread_.join();
    }
  }

  void Run(Closure* closure) override { RunAfter(Duration(0), closure); }
  void Run(TaskQueue::Task task) override { RunAfter(Duration(0), std::move(task)); }
  TaskHandle RunAfter(Duration delay, Closure* closure) override {
    return RunAfter(delay, [closure] { closure->Run(); });
  }
  TaskHandle RunAfter(Duration delay, TaskQueue::Task task) override {
    const TaskQueue::Key key = queue_->Add(delay, std::move(task));
    return {{key.first, key.second}};
  }
  bool Cancel(TaskHandle handle) override {
    return queue_->Remove({handle.keys[0], handle.keys[1]}) != nullptr;
  }
  bool IsWorkerThread() override { return thread_.get_id() == std::this_thread::get_id(); }

  absl::StatusOr<std::unique_ptr<Listener>> CreateListener(
      Listener::AcceptCallback, absl::AnyInvocable<void(absl::Status)>,
      const events::EndpointConfig&, std::unique_ptr<events::MemoryAllocatorFactory>) override {
    return NoSockets();
  }
  ConnectionHandle Connect(OnConnectCallback on_connect, const ResolvedAddress&,
                           const events::EndpointConfig&, events::MemoryAllocator,
                           Duration) override {
    Run([on_connect = std::move(on_connect)]() mutable { on_connect(NoSockets()); });
    return {};
  }
  bool CancelConnect(ConnectionHandle) override { return false; }
  std::unique_ptr<DNSResolver> GetDNSResolver(const DNSResolver::ResolverOptions&) override {
    return nullptr;
  }

 private:
  static absl::Status NoSockets() {
    return absl::UnimplementedError("slotmesh does not support gRPC's EventEngine experiments");
  }

  const std::shared_ptr<TaskQueue> queue_ = std::make_shared<TaskQueue>();
  std::thread thread_{[queue = queue_] { queue->Run(); }};
};

}  // namespace

std::unique_ptr<events::EventEngine> MakeTaskEngine() { return std::make_unique<TaskEngine>(); }

}  // namespace slotmesh::bus

#endif  // SLOTMESH_HAS_TASK_ENGINE

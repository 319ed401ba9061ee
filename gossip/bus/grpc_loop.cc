#include "gossip/bus/grpc_loop.h"

#include <utility>

namespace slotmesh::bus {

gpr_timespec DeadlineAfter(absl::Duration timeout) {
  // gRPC rounds a deadline up to the next millisecond, so "now" would still wait.
  if (timeout <= absl::ZeroDuration()) return gpr_inf_past(GPR_CLOCK_MONOTONIC);
  return gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC),
                      gpr_time_from_micros(absl::ToInt64Microseconds(timeout), GPR_TIMESPAN));
}

GrpcLoop::GrpcLoop(std::unique_ptr<grpc::ServerCompletionQueue> queue) : queue_(std::move(queue)) {}

GrpcLoop::~GrpcLoop() {
  Close();
  queue_->Shutdown();
  void* tag = nullptr;
  bool ok = false;
  while (queue_->Next(&tag, &ok)) static_cast<Completion*>(tag)->OnCompleted(ok);
}

void GrpcLoop::Post(std::function<void()> task) {
  const absl::MutexLock lock(&mutex_);
  if (closed_) return;
  tasks_.push_back(std::move(task));
  if (waiting_ && !std::exchange(alarm_set_, true)) {
    alarm_.Set(queue_.get(), DeadlineAfter(absl::ZeroDuration()), tag());
  }
}

void GrpcLoop::OnCompleted(bool) {
  const absl::MutexLock lock(&mutex_);
  alarm_set_ = false;
}

void GrpcLoop::RunOnce(absl::Duration timeout) {
  {
    const absl::MutexLock lock(&mutex_);
    waiting_ = tasks_.empty();
    if (!waiting_) timeout = absl::ZeroDuration();
  }
  void* completed = nullptr;
  bool ok = false;
  const auto status = queue_->AsyncNext(&completed, &ok, DeadlineAfter(timeout));
  {
    const absl::MutexLock lock(&mutex_);
    waiting_ = false;
  }
  if (status == grpc::CompletionQueue::GOT_EVENT) {
    static_cast<Completion*>(completed)->OnCompleted(ok);
  }
  std::vector<std::function<void()>> due;
  {
    const absl::MutexLock lock(&mutex_);
    due.swap(tasks_);
  }
  for (std::function<void()>& task : due) std::exchange(task, nullptr)();
}

void GrpcLoop::Close() {
  std::vector<std::function<void()>> discarded;  // Their destructors run without the lock.
  const absl::MutexLock lock(&mutex_);
  closed_ = true;
  discarded.swap(tasks_);
}

}  // namespace slotmesh::bus

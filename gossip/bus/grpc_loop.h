// An event loop on a gRPC completion queue. The thread that runs it also reads and writes gRPC's
// sockets, so a frame reaches its handler without waking a second thread.
//
// One thread at a time calls RunOnce(). Post() and queue() are thread-safe. The callers of Post()
// bound the number of waiting tasks.
#ifndef SLOTMESH_GOSSIP_BUS_GRPC_LOOP_H_
#define SLOTMESH_GOSSIP_BUS_GRPC_LOOP_H_

#include <grpcpp/alarm.h>
#include <grpcpp/completion_queue.h>

#include <functional>
#include <memory>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "absl/time/time.h"

namespace slotmesh::bus {

// The tag of an operation on the loop's queue.
class Completion {
 public:
  // Runs on the loop's thread when the operation has ended. It may delete this object.
  virtual void OnCompleted(bool ok) = 0;
  void* tag() { return this; }

 protected:
  ~Completion() = default;
};

// The deadline that lies `timeout` ahead, in gRPC's form.
gpr_timespec DeadlineAfter(absl::Duration timeout);

class GrpcLoop final : private Completion {
 public:
  explicit GrpcLoop(std::unique_ptr<grpc::ServerCompletionQueue> queue);
  // Closes the loop, and delivers the completions that are still due.
  // REQUIRES: the queue's server has shut down, and no completion starts another operation.
  ~GrpcLoop();
  GrpcLoop(const GrpcLoop&) = delete;
  GrpcLoop& operator=(const GrpcLoop&) = delete;

  grpc::ServerCompletionQueue* queue() { return queue_.get(); }
  // Queues a task. Tasks run in order, and never inside Post().
  void Post(std::function<void()> task);
  // Waits at most `timeout` for a completion or a task. Delivers one completion, and then runs the
  // tasks that were queued until then.
  void RunOnce(absl::Duration timeout);
  // Discards the queued tasks and all later ones. RunOnce() still delivers completions.
  void Close();

 private:
  // The alarm has ended the wait.
  void OnCompleted(bool ok) override;

  const std::unique_ptr<grpc::ServerCompletionQueue> queue_;
  absl::Mutex mutex_;
  std::vector<std::function<void()>> tasks_ ABSL_GUARDED_BY(mutex_);
  grpc::Alarm alarm_ ABSL_GUARDED_BY(mutex_);
  bool alarm_set_ ABSL_GUARDED_BY(mutex_) = false;
  bool waiting_ ABSL_GUARDED_BY(mutex_) = false;  // Only the alarm makes RunOnce() see a new task.
  bool closed_ ABSL_GUARDED_BY(mutex_) = false;
};

}  // namespace slotmesh::bus

#endif  // SLOTMESH_GOSSIP_BUS_GRPC_LOOP_H_

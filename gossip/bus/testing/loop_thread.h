// A thread that runs a transport's loop, for tests. The transport must outlive it. Thread-safe.
#ifndef SLOTMESH_GOSSIP_BUS_TESTING_LOOP_THREAD_H_
#define SLOTMESH_GOSSIP_BUS_TESTING_LOOP_THREAD_H_

#include <thread>

#include "absl/time/time.h"
#include "gossip/bus/grpc_transport.h"

namespace slotmesh::bus {

class LoopThread {
 public:
  explicit LoopThread(GrpcTransport& transport)
      : transport_(transport), thread_([this] {
          while (!stopped_) transport_.RunOnce(absl::InfiniteDuration());
        }) {}
  ~LoopThread() {
    transport_.Post([this] { stopped_ = true; });
    thread_.join();
  }
  LoopThread(const LoopThread&) = delete;
  LoopThread& operator=(const LoopThread&) = delete;

 private:
  GrpcTransport& transport_;
  bool stopped_ = false;  // Only thread_ uses it.
  std::thread thread_;
};

}  // namespace slotmesh::bus

#endif  // SLOTMESH_GOSSIP_BUS_TESTING_LOOP_THREAD_H_

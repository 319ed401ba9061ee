// One node's work for one call, which ends with an Answer. A ShardPass reads a search index, and a
// LabelPass (node/search/labels) reads time series. Engine thread only.
#ifndef SLOTMESH_NODE_SEARCH_CLUSTER_PASS_H_
#define SLOTMESH_NODE_SEARCH_CLUSTER_PASS_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "node/engine/shard_role.h"
#include "node/search/cluster/messages.h"
#include "node/search/local/scheduler.h"

namespace slotmesh::node::search {

class Pass {
 public:
  virtual ~Pass() = default;
  Pass(const Pass&) = delete;
  Pass& operator=(const Pass&) = delete;

  // Returns true once answer() is complete.
  virtual bool Run(Budget& budget) = 0;
  Answer& answer() { return answer_; }
  // Says why the pass is not done.
  virtual std::string_view DescribeWait() const = 0;
  virtual size_t MemoryUsage() const = 0;

 protected:
  static constexpr char kNotServing[] = "it lacks the slot or its lease";
  static constexpr char kKeysMoved[] = "its keys were moving";
  static constexpr char kTakesTooLong[] = "the query takes too long";
  static constexpr char kReplicasBehind[] = "the replicas have not acknowledged the data";

  // The task is woken when Run() can continue. It is null if the caller runs the pass once, within
  // a command.
  explicit Pass(ScheduledTask* task) : task_(task) {}

  // True if a synced client must not see the answer before the replicas have its data, which the
  // next failover could otherwise lose (SAFETY 11). Without a task, the dispatcher holds the
  // command's reply. Only a primary can wait for its in-sync set.
  bool MustAwaitReplicas(const QueryCall& query_call, const Assignment& assignment) const {
    return query_call.synced && task_ != nullptr && assignment.kind != CallKind::kReplica;
  }
  // Returns false while the answer must wait. If the lease has ended, it becomes a refusal.
  bool AwaitReplicas(ShardRole& role, uint64_t offset) {
    if (role.MayAcknowledge())
      return !role.HoldsReply(offset) || role.IsSafe(offset) || RetrySoon();
    answer_ = {.outcome = CallOutcome::kRefused, .reason = kNotServing};
    return true;
  }
  // For waits whose end notifies no task: a pause, MIGRATE, and the replicas' acknowledgements.
  // Returns false.
  bool RetrySoon() const {
    constexpr int64_t kPollNanos = 500'000;
    if (task_ != nullptr) task_->WakeAt(task_->now_ns() + kPollNanos);
    return false;
  }

  ScheduledTask* const task_;
  Answer answer_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_CLUSTER_PASS_H_

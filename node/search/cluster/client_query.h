// A client's query on the node that coordinates it: its task, its memory and its time limit.
//
// A Coordinator queries a search index, and a LabelCoordinator (node/search/labels) time series.
// Engine thread only.
#ifndef SLOTMESH_NODE_SEARCH_CLUSTER_CLIENT_QUERY_H_
#define SLOTMESH_NODE_SEARCH_CLUSTER_CLIENT_QUERY_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "node/resp/errors.h"
#include "node/resp/output_buffer.h"
#include "node/resp/reply.h"
#include "node/search/cluster/shard_service.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node::search {

class ClientQuery {
 public:
  static constexpr int64_t kTimeoutMillisMax = 600'000;
  // The limit in a transaction or script, where a request stalls all other clients.
  static constexpr int64_t kUnslicedMillisMax = 2000;

  virtual ~ClientQuery() = default;

  // Returns true once the request has ended. Without a task, the first call ends the request, so
  // its budget should last until deadline_ns().
  bool Run(Budget& budget) {
    if (memory_.is_revoked()) status_ = context_.query_memory.Error();
    if (!status_.ok() || Advance(budget)) return true;
    // Without a task there is no next slice.
    timed_out_ = task_ == nullptr || task_->now_ns() >= deadline_ns_;
    if (timed_out_) {
      status_ = WireStatus(StrCat("-Timeout limit was reached: ", DescribeWait()));
      return true;
    }
    memory_.Set(MemoryUsage());
    task_->WakeAt(deadline_ns_);
    return false;
  }
  int64_t deadline_ns() const { return deadline_ns_; }
  const absl::Status& status() const { return status_; }
  bool has_timed_out() const { return timed_out_; }
  // The reply after a success.
  OutputBuffer& output() { return output_; }

 protected:
  static constexpr char kMergesTooLong[] = "the result takes too long to merge";

  // `task` is woken when Run() can continue. It is null if the request cannot wait. A query that is
  // not `revocable` is exempt from the limit of memory.
  ClientQuery(const SearchContext& context, ScheduledTask* task, Protocol protocol, bool revocable)
      : context_(context),
        task_(task),
        memory_(context.query_memory, revocable ? task : nullptr),
        begin_ns_(context.scheduler.now_ns()),
        reply_(&output_, protocol) {}

  // A timeout of 0 asks for the longest time.
  void SetDeadline(int64_t from_ns, int64_t timeout_ms) {
    const int64_t most_ms = task_ == nullptr ? kUnslicedMillisMax : kTimeoutMillisMax;
    deadline_ns_ =
        from_ns + (timeout_ms > 0 ? std::min(timeout_ms, most_ms) : most_ms) * kNanosPerMilli;
  }
  static absl::Status NeedsOtherNodes() {
    return absl::FailedPreconditionError(
        "This request needs other nodes, so it cannot run in a transaction, a script or a module");
  }

  const SearchContext context_;
  ScheduledTask* const task_;
  QueryMemory::Account memory_;
  const int64_t begin_ns_;
  OutputBuffer output_;
  Reply reply_;
  absl::Status status_;

 private:
  // Returns false if it must pause.
  virtual bool Advance(Budget& budget) = 0;
  virtual std::string DescribeWait() const = 0;
  virtual size_t MemoryUsage() const = 0;

  int64_t deadline_ns_ = 0;
  bool timed_out_ = false;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_CLUSTER_CLIENT_QUERY_H_

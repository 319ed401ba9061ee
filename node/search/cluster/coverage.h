// Decides which node is called for which slots, and collects the answers until every slot has been
// served exactly once (SAFETY 57 and 58).
//
// Asking each primary for "its" documents would lose or double those of a slot that moves
// meanwhile. Each call therefore names its slots, and each answer says which of them it has served.
// The others are routed again with the current map.
//
// A *subquery* is a set of slots that goes to one node. Invariant: each slot is in exactly one
// subquery, or in one accepted result. A subquery is unrouted during its backoff, then routed to a
// node, and then called. Every call has a new number, so a late answer to an earlier one is
// ignored.
//
// A step machine with monotonic times, which Round (call_router.h) drives. The caller enforces the
// time limit.
#ifndef SLOTMESH_NODE_SEARCH_CLUSTER_COVERAGE_H_
#define SLOTMESH_NODE_SEARCH_CLUSTER_COVERAGE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "node/cluster/link/control_link.h"
#include "node/search/cluster/messages.h"
#include "node/search/execution/shard_result.h"

namespace slotmesh::node::search {

class Coverage {
 public:
  // The wait before a retry doubles from the first of these to the second.
  static constexpr int64_t kBackoffNanosMin = 1'000'000;
  static constexpr int64_t kBackoffNanosMax = 64'000'000;
  // An unanswered call is probed at this interval, which detects a lost frame.
  static constexpr int64_t kProbeNanos = 250'000'000;
  // An interrupted subquery is split in two while there are fewer than this many. A smaller one is
  // more likely to finish between two moves.
  static constexpr size_t kSplitSubqueriesMax = 64;

  struct Options {
    slots::NodeId self;
    bool prefers_replicas = false;
    uint64_t replica_choice = 0;  // Chooses among the replicas of a shard.
  };
  struct Output {
    enum class Type : uint8_t { kCall, kProbe, kCancel };

    Type type;
    uint64_t call;
    slots::NodeId node;
    Assignment assignment = {};  // For kCall.
  };

  // For FT.PROFILE: a call that has returned a result.
  struct ServedCall {
    slots::NodeId node;
    int64_t nanos;  // From the call to its answer.
  };

  Coverage(const slots::SlotSet& slots, const Options& options);

  // Call at the start, after each answer, and at next_step_ns().
  std::vector<Output> Advance(int64_t now_ns, const ClusterPicture& picture);
  void OnPart(uint64_t call, PartFrame part);
  void OnAnswer(int64_t now_ns, uint64_t call, AnswerFrame frame);
  // Cancels all calls.
  std::vector<Output> Abandon();

  bool done() const { return subqueries_.empty() || !status_.ok(); }
  const absl::Status& status() const { return status_; }
  int64_t next_step_ns() const;
  // The memory of the results so far, and of the windows that are on their way.
  size_t held_bytes() const { return held_bytes_; }
  // Says why a slot is not served yet. REQUIRES: !done().
  std::string DescribeWait(const slots::SlotMap& map) const;
  // REQUIRES: done(), and status() is OK.
  std::vector<ShardResult> TakeResults() { return std::move(results_); }
  const std::vector<ServedCall>& served_calls() const { return served_calls_; }

 private:
  struct Subquery {
    enum class State : uint8_t { kUnrouted, kRouted, kCalled };

    State state = State::kUnrouted;
    Assignment assignment = {};
    slots::NodeId node = {};  // While unrouted, the node that was called last.
    int64_t due_ns = 0;       // The end of the backoff, or the time of the next probe.
    int64_t backoff_ns = 0;   // The wait before this attempt. 0 for the first attempt.
    int64_t called_ns = 0;
    bool expects_window = false;                      // `held_bytes_` includes one.
    std::string wait_reason = "it has not answered";  // For the error after a timeout.
    ShardResult received = {};                        // The parts of this call so far.
    ShardResult first_result = {};  // In the second of two calls (CallKind), that of the first.
  };

  void Add(Subquery subquery) { subqueries_.emplace(++last_call_, std::move(subquery)); }
  // Adds a routed subquery for each node that must serve some of the unrouted one's slots.
  void Route(const Subquery& subquery, const ClusterPicture& picture);
  slots::NodeId ChooseReplica(const slots::ShardInfo& shard, const ClusterPicture& picture) const;
  void EndWindows(Subquery& subquery);
  void Accept(int64_t now_ns, Subquery subquery, Answer answer);
  // Discards what the subquery has received, and adds an unrouted one for `slots`.
  void Retry(int64_t now_ns, Subquery& subquery, const slots::SlotSet& slots,
             std::string wait_reason);

  const Options options_;
  std::map<uint64_t, Subquery> subqueries_;  // By the number of the call.
  uint64_t last_call_ = 0;
  std::vector<ShardResult> results_;
  std::vector<ServedCall> served_calls_;
  size_t held_bytes_ = 0;
  absl::Status status_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_CLUSTER_COVERAGE_H_

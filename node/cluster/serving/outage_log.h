// Decides the log lines about the start and the end of the times in which this node answers
// CLUSTERDOWN: while cluster_state is fail, and while it is a primary without a lease.
//
// A step machine of the engine thread, without clock and I/O.
#ifndef SLOTMESH_NODE_CLUSTER_SERVING_OUTAGE_LOG_H_
#define SLOTMESH_NODE_CLUSTER_SERVING_OUTAGE_LOG_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace slotmesh::node {

class OutageLog {
 public:
  // A node that has just started normally serves within this time, so it logs no outage before.
  static constexpr int64_t kStartMillis = 3000;
  // A new primary normally has its lease within this time.
  static constexpr int64_t kLeaseMillis = 1000;
  // The shortest time between two lines about one outage.
  static constexpr int64_t kNextReasonMillis = 5000;

  struct Input {
    std::string_view down_reason;  // Empty if cluster_state is ok.
    bool lacks_lease = false;      // This node is the primary of slots, and has no lease.
    bool preparing = false;        // It loads its files, or waits for its cluster to be formed.
    int64_t now_ms = 0;            // Monotonic.
  };
  struct Output {
    std::string warning;  // Each is a log line, or empty.
    std::string notice;
  };
  // Call for each picture, and several times a second.
  Output Step(const Input& input);

 private:
  void StepState(const Input& input, Output* out);
  void StepLease(const Input& input, Output* out);

  bool was_ok_ = false;  // cluster_state has been ok in this process.
  std::optional<int64_t> down_since_ms_;
  std::string logged_reason_;  // Empty if this outage has no line yet.
  int64_t logged_ms_ = 0;
  std::optional<int64_t> no_lease_since_ms_;
  bool lease_logged_ = false;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_SERVING_OUTAGE_LOG_H_

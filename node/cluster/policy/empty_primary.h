// Decides what a primary does that has restarted without the data of its slots (SAFETY 14).
//
// If such a primary serves, its replicas discard their data for its empty copy. It therefore serves
// only when no replica can hold a key. A replica that reports an offset is promoted by the ledger's
// leader. A replica that holds older keys, such as those of its own files, gets the shard from the
// primary.
//
// Thread-compatible. No I/O, no clock and no randomness. A call costs one look-up for each replica.
#ifndef SLOTMESH_NODE_CLUSTER_POLICY_EMPTY_PRIMARY_H_
#define SLOTMESH_NODE_CLUSTER_POLICY_EMPTY_PRIMARY_H_

#include <cstdint>
#include <optional>
#include <string>

#include "node/cluster/link/control_link.h"
#include "slots/ledger/entry.h"

namespace slotmesh::node {

// A shard's replicas, by the data that they hold. Each field names one such replica, or is zero.
struct ReplicaCopies {
  // It is alive and reports an offset. The ledger's leader promotes it or a better one.
  slots::NodeId current;
  // It is alive and may be promoted, but it holds keys without an offset. A member of the last
  // in-sync set is preferred, and then the one with the most keys.
  slots::NodeId older;
  // It is alive and holds data, but only an operator may promote it (SAFETY 13, or
  // cluster-replica-no-failover).
  slots::NodeId barred;
  // It is down, loads data, or has not reported since it started.
  slots::NodeId unknown;
};
ReplicaCopies SurveyReplicas(const ClusterPicture& picture, const slots::ShardInfo& shard);

// The step machine of a node that keeps no data files. A node that keeps files does not run it,
// because its missing files may still be restored.
class EmptyPrimary {
 public:
  // Pause between two proposals to hand the shard over.
  static constexpr int64_t kRetryMillis = 1000;
  // The machine logs which replica it waits for after this time.
  static constexpr int64_t kNoteWaitMillis = 3000;

  struct Output {
    bool serve = false;                               // The caller calls ControlLink::AcceptData.
    std::optional<ledger::PrimaryChanged> hand_over;  // The caller proposes it.
    std::string note;                                 // A log line, or empty.
  };
  // Call repeatedly. REQUIRES: this process has looked for data files and has found none.
  Output Step(const ClusterPicture& picture, const ledger::NodeBoot& self, int64_t now_ms);

 private:
  std::string NoteWait(const slots::SlotMap& map, const ReplicaCopies& copies, int64_t now_ms);

  bool serves_ = false;
  int64_t retry_at_ms_ = 0;
  slots::NodeId awaited_;
  std::optional<int64_t> note_at_ms_;  // Absent once the wait for `awaited_` is logged.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_POLICY_EMPTY_PRIMARY_H_

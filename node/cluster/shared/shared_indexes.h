// The search indexes in the shared configuration: applying their records, and planning changes.
//
// A record's name has the database's index in the keyspace, and the namespace and number of a whole
// database. A later database in the same slot therefore inherits no index.
//
// Some cluster clients send a command to every node. For kRepeatedEditMillis after another node's
// change of an ordinary database, the same edit therefore succeeds once on this node.
//
// Engine thread only. Following a change of an index decodes all records.
#ifndef SLOTMESH_NODE_CLUSTER_SHARED_SHARED_INDEXES_H_
#define SLOTMESH_NODE_CLUSTER_SHARED_SHARED_INDEXES_H_

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/cluster/link/control_link.h"
#include "node/cluster/shared/change_planner.h"
#include "node/keyspace/index_records.h"

namespace slotmesh::node {

class SharedIndexes {
 public:
  static constexpr size_t kRecentChangesMax = 8;
  // For all databases of one user, so that a tenant cannot use up the cluster's room.
  static constexpr size_t kUserBytesMax = 256 << 10;

  // Borrows `records`.
  explicit SharedIndexes(IndexRecords& records) : records_(records) {}

  // Makes the node's records agree with the picture. Times are monotonic.
  void Follow(const ClusterPicture& picture, int64_t now_ns);
  // REQUIRES: Follow() has had the current state of the cluster.
  absl::StatusOr<PlannedChange> Plan(int database, const IndexEdit& edit);
  // True if `edit` is what a recent change has done. Each change counts once. Call it for this
  // node's own changes too, so that they count for no other request.
  bool TakeRepetition(int database, const IndexEdit& edit);
  // True while records of deleted databases remain. Each planned change erases them.
  bool has_orphans() const { return !orphans_.empty(); }

 private:
  struct RecentChange {
    int database = 0;
    std::map<std::string, std::optional<IndexRecord>> before;  // Of the indexes that differ.
    int64_t until_ns = 0;
  };

  // Null unless the cluster has this whole database.
  const slots::WholeDatabase* FindWhole(int database) const;
  ConfigKey KeyOf(int database, const std::string& name) const;
  // Also finds the orphans.
  std::map<int, DatabaseIndexes> ReadRecords();
  absl::Status CheckUserBytes(int database, const DatabaseIndexes& edited) const;

  IndexRecords& records_;
  std::shared_ptr<const SharedConfig> config_;  // Null before Follow().
  std::shared_ptr<const ledger::View> view_;    // Null while the node has no map.
  std::vector<ConfigKey> orphans_;
  std::deque<RecentChange> recent_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_SHARED_SHARED_INDEXES_H_

// How commands change the cluster's search indexes, and its users and settings
// (cluster-wide-changes).
//
// Implemented in node/cluster/shared/. Engine thread only.
#ifndef SLOTMESH_NODE_ENGINE_SHARED_CHANGES_H_
#define SLOTMESH_NODE_ENGINE_SHARED_CHANGES_H_

#include <functional>
#include <vector>

#include "absl/status/statusor.h"
#include "node/config/shared_edit.h"
#include "node/engine/command_context.h"
#include "node/keyspace/index_records.h"

namespace slotmesh::node {

class SharedChanges {
 public:
  using Done = std::function<void(const absl::StatusOr<SharedOutcome>&)>;

  virtual ~SharedChanges() = default;

  // Makes all of the edits or none. Calls `done` once, when the live members have applied them or
  // have had their time. That may be within this call. After UNAVAILABLE, the change may still
  // happen if the message says so.
  virtual void Submit(std::vector<SharedEdit> edits, Done done) = 0;
  // The same for the search indexes of a database of the keyspace.
  virtual void EditIndexes(int database, IndexEdit edit, Done done) = 0;
};

// True if the running command is to change the cluster. `changes` is null outside cluster mode. A
// module's call and the request of another node always concern this node alone.
bool IsClusterWide(CommandContext& ctx, const SharedChanges* changes);

// Submits the edits, and lets the client wait. The reply is OK, or the number of deleted users.
// REQUIRES: IsClusterWide(), and `edits` is not empty.
void ChangeCluster(CommandContext& ctx, SharedChanges& changes, std::vector<SharedEdit> edits);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ENGINE_SHARED_CHANGES_H_

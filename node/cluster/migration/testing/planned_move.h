// A move of the slot of the tag "a" that the ledger has planned from node 1 to node 2. Neither node
// has a MigrationManager, so a test drives one part of the move by itself. Not thread-safe.
#ifndef SLOTMESH_NODE_CLUSTER_MIGRATION_TESTING_PLANNED_MOVE_H_
#define SLOTMESH_NODE_CLUSTER_MIGRATION_TESTING_PLANNED_MOVE_H_

#include <string>
#include <string_view>
#include <vector>

#include "node/cluster/migration/testing/move_world.h"
#include "slots/ledger/view.h"
#include "slots/slot_map.h"

namespace slotmesh::node {

class PlannedMove {
 public:
  PlannedMove();

  MoveNode& source() { return world_.node(1); }
  MoveNode& target() { return world_.node(2); }
  const ledger::MovePlan& plan() const { return plan_; }
  // The ledger's current map. The nodes get it with Settle.
  const slots::SlotMap& map() { return *world_.control().state().map(); }

  // Adds the move's running record to the history of `node`.
  void BeginRecord(MoveNode& node);
  void Commit();
  void Abort();
  // Installs the newest picture on both nodes, and runs the clients that were resumed.
  void Settle() { world_.Settle(); }

 private:
  MoveWorld world_{/*seed=*/1};
  ledger::MovePlan plan_;
};

// Records that set `key` to "value" in database 0. With `last`, the stream ends after them.
std::string RecordsOfKey(std::string_view key, bool last);

// The verbs of the CLUSTER STAGED commands in `copy`, such as "BEGIN".
std::vector<std::string> StagedVerbsOf(const KeptCopy& copy);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_MIGRATION_TESTING_PLANNED_MOVE_H_

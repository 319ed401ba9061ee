// Checks an operator's change of a whole database, and proposes it to the ledger.
//
// Engine thread only. `done` gets OK once every live member knows the change, so that a client
// which connects afterwards finds the same databases on all nodes.
#ifndef SLOTMESH_NODE_MEMBER_DATABASE_CHANGES_H_
#define SLOTMESH_NODE_MEMBER_DATABASE_CHANGES_H_

#include "node/cluster/link/control_link.h"
#include "node/cluster/serving/cluster_state.h"
#include "node/engine/engine.h"
#include "slots/ledger/entry.h"

namespace slotmesh::node {

// Makes the checks that the ledger does not make. A new database with a zero shard gets the shard
// with the least load.
absl::StatusOr<ledger::Change> PrepareDatabaseChange(const Engine& engine,
                                                     const ClusterState& state,
                                                     ledger::Change change);
void ChangeDatabase(Engine& engine, ClusterState& state, ledger::Change change,
                    ControlLink::Done done);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_DATABASE_CHANGES_H_

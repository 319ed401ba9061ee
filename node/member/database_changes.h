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

// A zero `change.shard` stands for the shard with the least load.
void ChangeDatabase(Engine& engine, ClusterState& state, ledger::DatabaseCreated change,
                    ControlLink::Done done);
void ChangeDatabase(Engine& engine, ClusterState& state, ledger::DatabaseLimited change,
                    ControlLink::Done done);
void ChangeDatabase(Engine& engine, ClusterState& state, ledger::DatabaseDeleted change,
                    ControlLink::Done done);
void ChangeDatabase(Engine& engine, ClusterState& state, ledger::NamespaceChanged change,
                    ControlLink::Done done);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_DATABASE_CHANGES_H_

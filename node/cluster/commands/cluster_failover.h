// A replica becomes its shard's primary because somebody asked for it (CLUSTER FAILOVER, slotmesh
// failover). What happens when a primary fails stands in control/.
//
// Engine thread only.
#ifndef SLOTMESH_NODE_CLUSTER_COMMANDS_CLUSTER_FAILOVER_H_
#define SLOTMESH_NODE_CLUSTER_COMMANDS_CLUSTER_FAILOVER_H_

#include "absl/status/status.h"
#include "node/cluster/commands/cluster_family.h"
#include "node/cluster/link/control_link.h"

namespace slotmesh::node {

struct FailoverWish {
  // Without the primary's help: what it wrote last may be lost, as with any failover.
  bool force = false;
  // Also when this replica is not in sync in a shard of synced writes (SAFETY 17).
  bool accept_data_loss = false;
};

// OK if this node may take over, as far as it can tell. Errors' messages, here and of
// BeginFailover, are ready for clients.
absl::Status CheckFailover(const ClusterFamily& family, const FailoverWish& wish);

// `done` gets OK when the ledger has made this node the primary; where nothing is forced, already
// when its primary has been asked to make way. REQUIRES: CheckFailover() is OK.
void BeginFailover(const ClusterFamily& family, const FailoverWish& wish, ControlLink::Done done);

// See ClusterFamily::discard_copy.
void DiscardCopy(const ClusterFamily& family, Engine& engine, ControlLink::Done done);
// Makes this replica the primary of the new, empty shard `fresh`, and then calls DiscardCopy().
void DetachReplica(const ClusterFamily& family, Engine& engine, const slots::ShardId& fresh,
                   ControlLink::Done done);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_COMMANDS_CLUSTER_FAILOVER_H_

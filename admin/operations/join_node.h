// Brings a node into the cluster of `control`. The functions run on an operation's thread.
#ifndef SLOTMESH_ADMIN_OPERATIONS_JOIN_NODE_H_
#define SLOTMESH_ADMIN_OPERATIONS_JOIN_NODE_H_

#include "absl/status/status.h"
#include "admin/operations/operation.h"
#include "admin/operations/operations.h"
#include "admin/view/cluster_control.h"

namespace slotmesh::admin {

// True if the host is the node's IP or host name, and the port is its plain or its TLS port.
bool HasAddress(const slots::NodeInfo& node, const NodeAddress& address);

// Returns when the node is a member. An error names the node.
absl::Status JoinNode(ClusterControl& control, const OperationEnvironment& environment,
                      const NodeAddress& node);
// Neither waits for the outcome nor reports a failure.
void BeginJoin(ClusterControl& control, const NodeAddress& node);

// Reports the join to a formed cluster, performs it, and waits until the node has a role. For a
// member that counts as failed, it waits until the member is back.
absl::StatusOr<slots::NodeInfo> AdmitNode(ClusterControl& control,
                                          const OperationEnvironment& environment,
                                          const NodeAddress& node);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_OPERATIONS_JOIN_NODE_H_

// Inspects a joining node through its bus, because it admits the tool only once it has the
// cluster's shared users. The call blocks.
#ifndef SLOTMESH_ADMIN_CLI_CHANGE_LOCKED_JOINER_H_
#define SLOTMESH_ADMIN_CLI_CHANGE_LOCKED_JOINER_H_

#include <string>

#include "absl/status/statusor.h"
#include "admin/cli/invocation.h"
#include "admin/rpc/admin.pb.h"

namespace slotmesh::admin {

// Returns the address of `node` if it is empty, or is a member of `cluster` already. `refusal` is
// the error of its client port. It stands if the cluster does not share the tool's user, if the
// tool cannot use the bus, or if the node's bus is not at the default port.
absl::StatusOr<wire::Address> LocateLockedJoiner(const Invocation& cli,
                                                 const wire::ClusterStatus& cluster,
                                                 const std::string& node,
                                                 const absl::Status& refusal);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_CHANGE_LOCKED_JOINER_H_

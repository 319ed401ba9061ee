// The shared configuration in the Admin service's messages. Pure functions.
#ifndef SLOTMESH_ADMIN_RPC_WIRE_CONFIG_H_
#define SLOTMESH_ADMIN_RPC_WIRE_CONFIG_H_

#include <vector>

#include "absl/status/statusor.h"
#include "admin/rpc/admin.pb.h"
#include "admin/view/config_control.h"

namespace slotmesh::admin {

wire::ConfigReply ToWire(const ConfigReport& report);
wire::ChangeConfigReply ToWire(const node::SharedOutcome& outcome);
// INVALID_ARGUMENT if there is no edit, or one of an unknown kind.
absl::StatusOr<std::vector<node::SharedEdit>> FromWire(const wire::ChangeConfigRequest& request);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RPC_WIRE_CONFIG_H_

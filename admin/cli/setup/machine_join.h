// Makes the new nodes of a machine members, with roles and slots.
//
// Nodes on loopback form their own cluster. Those of a bundle join their cluster if it has formed,
// and otherwise wait for `slotmesh create`. The call blocks, prints its progress, and can be
// repeated.
#ifndef SLOTMESH_ADMIN_CLI_SETUP_MACHINE_JOIN_H_
#define SLOTMESH_ADMIN_CLI_SETUP_MACHINE_JOIN_H_

#include "absl/status/status.h"
#include "admin/session/session.h"
#include "admin/setup/setup.pb.h"

namespace slotmesh::admin {

// `connect` is from LocalNodes::Connection(). REQUIRES: the nodes answer.
absl::Status JoinMachine(const setup::Installation& installation, ConnectOptions connect,
                         const CliEnvironment& environment);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_SETUP_MACHINE_JOIN_H_

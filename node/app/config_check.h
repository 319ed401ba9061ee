// The parts of `slotmesh-node --check-config` that stand in for steps with side effects.
//
// They create no file and take no configured port. An error's message is for the user.
#ifndef SLOTMESH_NODE_APP_CONFIG_CHECK_H_
#define SLOTMESH_NODE_APP_CONFIG_CHECK_H_

#include "absl/status/status.h"
#include "node/config/config.h"

namespace slotmesh::node {

// Stands in for ClusterNode::Start(). OK outside cluster mode.
absl::Status CheckClusterSettings(const Config& config);
// Stands in for the start of the HTTP port, which only a malformed address prevents.
absl::Status CheckHttpAddresses(const Config& config);
// Stands in for the creation of the log, the Unix socket and the folder of the append-only files. A
// file that root created here would lock the node's user out.
absl::Status CheckPaths(const Config& config);
// Fails if two listeners have the same port, or if a module is loaded twice.
absl::Status CheckRepetitions(const Config& config);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_APP_CONFIG_CHECK_H_

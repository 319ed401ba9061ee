// SERVERLOG, with which `slotmesh logs` reads the log of a node that has no cluster bus.
#ifndef SLOTMESH_NODE_APP_SERVER_LOG_H_
#define SLOTMESH_NODE_APP_SERVER_LOG_H_

#include "absl/types/span.h"
#include "node/registry/command_spec.h"

namespace slotmesh::node {

// The handler expects a LogRing as its family's state.
absl::Span<const CommandSpec> ServerLogCommands();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_APP_SERVER_LOG_H_

// Runs the commands of CommandPlace::kEveryNode, such as CONFIG SET, on all running nodes.
//
// The client's node checks the rights and runs the command first. A node that is down misses it,
// and a restarted node goes by its own files. Engine thread only.
#ifndef SLOTMESH_NODE_DISPATCH_EVERY_NODE_H_
#define SLOTMESH_NODE_DISPATCH_EVERY_NODE_H_

#include "node/dispatch/dispatcher.h"
#include "node/engine/command_context.h"

namespace slotmesh::node {

// For CommandSpec::on_single_port. The client gets the reply of its own node once the others have
// answered, or the error of one that has refused.
void RunOnEveryNode(CommandContext& ctx, Args args);

// Runs the commands that other nodes send. REQUIRES: cluster mode.
void ServeCommandsToNodes(Engine& engine, Dispatcher& dispatcher);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DISPATCH_EVERY_NODE_H_

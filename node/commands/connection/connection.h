// PING, ECHO, SELECT, QUIT, RESET, HELLO, AUTH, and the cluster modes of a connection.
#ifndef SLOTMESH_NODE_COMMANDS_CONNECTION_CONNECTION_H_
#define SLOTMESH_NODE_COMMANDS_CONNECTION_CONNECTION_H_

#include <functional>
#include <string_view>

#include "absl/types/span.h"
#include "node/dispatch/dispatcher.h"
#include "node/registry/command_spec.h"
#include "node/resp/reply.h"

namespace slotmesh::node {

struct ConnectionFamily {
  Dispatcher& dispatcher;
  // Writes the array of modules in the reply to HELLO.
  std::function<void(Reply&)> list_modules = [](Reply& reply) { reply.EmptyArray(); };
};

// Handlers expect a ConnectionFamily as their family's state.
absl::Span<const CommandSpec> ConnectionCommands();

// A name that CLIENT SETNAME, SETINFO and HELLO SETNAME accept: printable, without spaces.
bool IsClientName(std::string_view name);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_CONNECTION_CONNECTION_H_

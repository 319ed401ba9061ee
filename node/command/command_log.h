// Adds a finished command to the logs of SLOWLOG and COMMANDLOG.
//
// This is the only way into the logs, so that no secret and no command with the flag
// kSkipCommandLog gets there. Engine thread only.
#ifndef SLOTMESH_NODE_COMMAND_COMMAND_LOG_H_
#define SLOTMESH_NODE_COMMAND_COMMAND_LOG_H_

#include <cstddef>
#include <cstdint>

#include "absl/functional/function_ref.h"
#include "node/command/client.h"
#include "node/command/engine.h"

namespace slotmesh::node {

// Borrows everything for one call.
struct LoggedCommand {
  const Command& command;
  Args args;
  const Client& client;
  absl::FunctionRef<bool(size_t word)> is_redacted;
};

// REQUIRES: log.Wants(amount).
void AddToCommandLog(const Engine& engine, SlowLog& log, const LoggedCommand& logged,
                     int64_t amount);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMAND_COMMAND_LOG_H_

// Tests on the commands that a request runs: its own, and for EXEC the queued ones.
//
// Engine thread only.
#ifndef SLOTMESH_NODE_DISPATCH_ANY_COMMAND_H_
#define SLOTMESH_NODE_DISPATCH_ANY_COMMAND_H_

#include <algorithm>
#include <vector>

#include "node/dispatch/request_checks.h"

namespace slotmesh::node {

// True if `test` holds for the command. For EXEC, also if it holds for any queued command.
template <typename Test>
[[gnu::always_inline]] inline bool AnyCommand(const Request& r, Test test) {
  if (test(*r.command, r.args)) return true;
  if (!Has(r.command->flags(), Flag::kRunsTransaction)) return false;
  const std::vector<QueuedCommand>& queued = r.client.transaction.queued;
  return std::any_of(queued.begin(), queued.end(),
                     [&](const QueuedCommand& one) { return test(*one.command, one.args.view()); });
}

[[gnu::noinline]] inline bool AnyHas(const Request& r, Flag flag) {
  return AnyCommand(r, [flag](const Command& command, Args) { return Has(command.flags(), flag); });
}

[[gnu::noinline]] inline bool AnyLacks(const Request& r, Flag flag) {
  return AnyCommand(r, [&](const Command& command, Args args) {
    return !Has(FlagsOf(r.client, command, args), flag);
  });
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DISPATCH_ANY_COMMAND_H_

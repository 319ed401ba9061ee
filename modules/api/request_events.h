// Valkey's server events about clients' requests: logins and the results of commands.
#ifndef SLOTMESH_MODULES_API_REQUEST_EVENTS_H_
#define SLOTMESH_MODULES_API_REQUEST_EVENTS_H_

#include <string_view>

#include "modules/modules.h"
#include "modules/sdk/abi.h"
#include "node/engine/server_observer.h"

namespace slotmesh::modules {

// `decider` is null unless a module's callback decided.
void FireLogin(Modules& modules, const node::Client& client, std::string_view user,
               const Module* decider, bool granted);

bool WantsResults(const Modules& modules);
void FireResult(Modules& modules, const node::CommandResult& result);

RedisModuleACLLogEntryReason ReasonOf(node::AclDenial denial);

}  // namespace slotmesh::modules

#endif  // SLOTMESH_MODULES_API_REQUEST_EVENTS_H_

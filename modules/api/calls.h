// Runs a command for a module. RM_Call and VM_CallArgv share this.
//
// Engine thread, or whoever holds the module lock.
#ifndef SLOTMESH_MODULES_API_CALLS_H_
#define SLOTMESH_MODULES_API_CALLS_H_

#include <memory>

#include "modules/call_reply.h"
#include "modules/context.h"
#include "modules/words.h"
#include "node/resp/args.h"

namespace slotmesh::modules {

// Returns the reply or a promise. A refusal sets errno, and returns null unless `marks` asks for
// errors as replies. A dry run that passes returns null too. REQUIRES: `words` is not empty.
std::unique_ptr<RedisModuleCallReply> RunCall(RedisModuleCtx* ctx, node::Args words,
                                              const Marks& marks);
// Frees a result of RunCall, and returns its client to the pool.
void ReleaseCallReply(std::unique_ptr<RedisModuleCallReply> reply);

}  // namespace slotmesh::modules

#endif  // SLOTMESH_MODULES_API_CALLS_H_

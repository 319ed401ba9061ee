// Checks whether the running command may use an index. Engine thread only.
#ifndef SLOTMESH_NODE_SEARCH_COMMANDS_INDEX_CHECKS_H_
#define SLOTMESH_NODE_SEARCH_COMMANDS_INDEX_CHECKS_H_

#include "node/acl/request.h"
#include "node/engine/command_context.h"
#include "node/search/parser/definition.h"

namespace slotmesh::node::search {

// True if the user has this access to all keys that the index may cover. Leaving out forbidden keys
// would still reveal them through counts and scores.
bool MayUseIndex(CommandContext& ctx, const Definition& definition, AclAccess access);
// The same, but a denial is logged and gets its reply.
bool MayUseIndexOrReply(CommandContext& ctx, const Definition& definition, AclAccess access);

// For TEMPORARY. Replies with an error unless the user may drop the index with its documents.
bool MayExpireIndexOrReply(CommandContext& ctx, const Definition& definition);

// Replies with an error for an index of JSON, unless this node has the built-in JSON.
bool CanReadDocumentsOrReply(CommandContext& ctx, const Definition& definition);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_COMMANDS_INDEX_CHECKS_H_

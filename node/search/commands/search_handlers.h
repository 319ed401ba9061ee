// The handlers of the FT commands that read an index. search.h describes the route of a query from
// here to the shards and back. Engine thread only.
#ifndef SLOTMESH_NODE_SEARCH_COMMANDS_SEARCH_HANDLERS_H_
#define SLOTMESH_NODE_SEARCH_COMMANDS_SEARCH_HANDLERS_H_

#include <functional>
#include <memory>

#include "node/engine/command_context.h"
#include "node/search/parser/definition.h"

namespace slotmesh::node::search {

void FtSearch(CommandContext& ctx, Args args);
void FtAggregate(CommandContext& ctx, Args args);
void FtHybrid(CommandContext& ctx, Args args);
void FtTagValues(CommandContext& ctx, Args args);
void FtInfo(CommandContext& ctx, Args args);
void FtProfile(CommandContext& ctx, Args args);
void FtCursor(CommandContext& ctx, Args args);
void FtExplain(CommandContext& ctx, Args args);
void FtExplainCli(CommandContext& ctx, Args args);
void FtConfig(CommandContext& ctx, Args args);
// For the commands of RediSearch that the built-in search lacks.
void FtUnsupported(CommandContext& ctx, Args args);

// Deletes the documents of an index of the selected database on all shards, if the user may write
// them. Replies with an error, or calls `then`, which may be after the handler has returned.
void DeleteDocuments(CommandContext& ctx, const std::shared_ptr<const Definition>& definition,
                     std::function<void(Client&)> then);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_COMMANDS_SEARCH_HANDLERS_H_

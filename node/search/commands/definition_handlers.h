// The handlers of the FT commands that change or list indexes and aliases.
//
// A standalone node journals a change. A cluster member lets the client wait until the live members
// have applied it. The user must be allowed to read each affected index. Engine thread only.
#ifndef SLOTMESH_NODE_SEARCH_COMMANDS_DEFINITION_HANDLERS_H_
#define SLOTMESH_NODE_SEARCH_COMMANDS_DEFINITION_HANDLERS_H_

#include <string_view>

#include "node/engine/command_context.h"
#include "node/registry/command_spec.h"

namespace slotmesh::node::search {

void FtCreate(CommandContext& ctx, Args args);
void FtAlter(CommandContext& ctx, Args args);
void FtDropIndex(CommandContext& ctx, Args args);
void FtDrop(CommandContext& ctx, Args args);
void FtAliasAdd(CommandContext& ctx, Args args);
void FtAliasUpdate(CommandContext& ctx, Args args);
void FtAliasDel(CommandContext& ctx, Args args);
void FtAliasList(CommandContext& ctx, Args args);
void FtList(CommandContext& ctx, Args args);

// Journals a standalone node's drop of an index while no command runs.
void JournalDrop(Engine& engine, int database, std::string_view name);

// For the rows that change indexes. In a cluster they write nothing here, so replicas take them.
Flag DefinitionFlags(void* family, const Client& client, Flag row, Args args);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_COMMANDS_DEFINITION_HANDLERS_H_

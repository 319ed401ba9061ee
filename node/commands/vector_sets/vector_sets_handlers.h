// Handlers of the vector set commands, for vector_sets_table.cc. See Handler in command_spec.h.
#ifndef SLOTMESH_NODE_COMMANDS_VECTOR_SETS_VECTOR_SETS_HANDLERS_H_
#define SLOTMESH_NODE_COMMANDS_VECTOR_SETS_VECTOR_SETS_HANDLERS_H_

#include "node/engine/command_context.h"

namespace slotmesh::node {

// vector_sets_change.cc
void VAdd(CommandContext& ctx, Args args);
void VRem(CommandContext& ctx, Args args);
void VSetAttr(CommandContext& ctx, Args args);

// vector_sets_read.cc
void VCard(CommandContext& ctx, Args args);
void VDim(CommandContext& ctx, Args args);
void VEmb(CommandContext& ctx, Args args);
void VGetAttr(CommandContext& ctx, Args args);
void VInfo(CommandContext& ctx, Args args);
void VIsMember(CommandContext& ctx, Args args);
void VLinks(CommandContext& ctx, Args args);
void VRandMember(CommandContext& ctx, Args args);
void VRange(CommandContext& ctx, Args args);

// vector_sets_search.cc
void VSim(CommandContext& ctx, Args args);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_VECTOR_SETS_VECTOR_SETS_HANDLERS_H_

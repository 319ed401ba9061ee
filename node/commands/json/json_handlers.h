// The handlers of the JSON commands, for their table.
#ifndef SLOTMESH_NODE_COMMANDS_JSON_JSON_HANDLERS_H_
#define SLOTMESH_NODE_COMMANDS_JSON_JSON_HANDLERS_H_

#include "node/engine/command_context.h"
#include "node/resp/args.h"

namespace slotmesh::node::json {

// json_get.cc
void Get(CommandContext& ctx, Args args);
void MGet(CommandContext& ctx, Args args);

// json_read.cc
void TypeOf(CommandContext& ctx, Args args);
void StrLen(CommandContext& ctx, Args args);
void ArrLen(CommandContext& ctx, Args args);
void ArrIndex(CommandContext& ctx, Args args);
void ObjLen(CommandContext& ctx, Args args);
void ObjKeys(CommandContext& ctx, Args args);
void Resp(CommandContext& ctx, Args args);
void DebugMemory(CommandContext& ctx, Args args);
void DebugHelp(CommandContext& ctx, Args args);

// json_set.cc
void Set(CommandContext& ctx, Args args);
void MSet(CommandContext& ctx, Args args);
void MergePatch(CommandContext& ctx, Args args);

// json_delete.cc
void Del(CommandContext& ctx, Args args);
void Clear(CommandContext& ctx, Args args);

// json_scalars.cc
void NumIncrBy(CommandContext& ctx, Args args);
void NumMultBy(CommandContext& ctx, Args args);
void NumPowBy(CommandContext& ctx, Args args);
void StrAppend(CommandContext& ctx, Args args);
void Toggle(CommandContext& ctx, Args args);

// json_arrays.cc
void ArrAppend(CommandContext& ctx, Args args);
void ArrInsert(CommandContext& ctx, Args args);
void ArrPop(CommandContext& ctx, Args args);
void ArrTrim(CommandContext& ctx, Args args);

}  // namespace slotmesh::node::json

#endif  // SLOTMESH_NODE_COMMANDS_JSON_JSON_HANDLERS_H_

// The handlers of the TS. commands. Engine thread only.
#ifndef SLOTMESH_NODE_COMMANDS_TIMESERIES_TIMESERIES_HANDLERS_H_
#define SLOTMESH_NODE_COMMANDS_TIMESERIES_TIMESERIES_HANDLERS_H_

#include "absl/status/statusor.h"
#include "node/engine/command_context.h"
#include "node/timeseries/series.h"

namespace slotmesh::node::timeseries {

void TsCreate(CommandContext& ctx, Args args);
void TsAlter(CommandContext& ctx, Args args);
void TsCreateRule(CommandContext& ctx, Args args);
void TsDeleteRule(CommandContext& ctx, Args args);

// For a write that finds no key: creates the series with the options among `words`, and with the
// rules of ts-compaction-policy. It journals their creation.
absl::StatusOr<Series*> CreateForWrite(CommandContext& ctx, const HashedKey& key, Args words);

void TsAdd(CommandContext& ctx, Args args);
void TsMAdd(CommandContext& ctx, Args args);
void TsIncrBy(CommandContext& ctx, Args args);
void TsDecrBy(CommandContext& ctx, Args args);
void TsDel(CommandContext& ctx, Args args);

void TsGet(CommandContext& ctx, Args args);
void TsRange(CommandContext& ctx, Args args);
void TsRevRange(CommandContext& ctx, Args args);
void TsNRange(CommandContext& ctx, Args args);
void TsNRevRange(CommandContext& ctx, Args args);
void TsRead(CommandContext& ctx, Args args);
void TsInfo(CommandContext& ctx, Args args);

}  // namespace slotmesh::node::timeseries

#endif  // SLOTMESH_NODE_COMMANDS_TIMESERIES_TIMESERIES_HANDLERS_H_

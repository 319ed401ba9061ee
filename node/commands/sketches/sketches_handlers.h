// The handlers of the sketches' commands. Their rows give the syntax. Engine thread only.
#ifndef SLOTMESH_NODE_COMMANDS_SKETCHES_SKETCHES_HANDLERS_H_
#define SLOTMESH_NODE_COMMANDS_SKETCHES_SKETCHES_HANDLERS_H_

#include "node/engine/command_context.h"
#include "node/resp/args.h"

namespace slotmesh::node {

void BfAdd(CommandContext& ctx, Args args);
void BfCard(CommandContext& ctx, Args args);
void BfDebug(CommandContext& ctx, Args args);
void BfExists(CommandContext& ctx, Args args);
void BfInfo(CommandContext& ctx, Args args);
void BfInsert(CommandContext& ctx, Args args);
void BfLoad(CommandContext& ctx, Args args);
void BfLoadChunk(CommandContext& ctx, Args args);
void BfMAdd(CommandContext& ctx, Args args);
void BfMExists(CommandContext& ctx, Args args);
void BfReserve(CommandContext& ctx, Args args);
void BfScanDump(CommandContext& ctx, Args args);

void CfAdd(CommandContext& ctx, Args args);
void CfAddNx(CommandContext& ctx, Args args);
void CfCompact(CommandContext& ctx, Args args);
void CfCount(CommandContext& ctx, Args args);
void CfDebug(CommandContext& ctx, Args args);
void CfDel(CommandContext& ctx, Args args);
void CfExists(CommandContext& ctx, Args args);
void CfInfo(CommandContext& ctx, Args args);
void CfInsert(CommandContext& ctx, Args args);
void CfInsertNx(CommandContext& ctx, Args args);
void CfLoadChunk(CommandContext& ctx, Args args);
void CfMExists(CommandContext& ctx, Args args);
void CfReserve(CommandContext& ctx, Args args);
void CfScanDump(CommandContext& ctx, Args args);

void CmsIncrBy(CommandContext& ctx, Args args);
void CmsInfo(CommandContext& ctx, Args args);
void CmsInitByDim(CommandContext& ctx, Args args);
void CmsInitByProb(CommandContext& ctx, Args args);
void CmsMerge(CommandContext& ctx, Args args);
void CmsQuery(CommandContext& ctx, Args args);

void TopKAdd(CommandContext& ctx, Args args);
void TopKCount(CommandContext& ctx, Args args);
void TopKIncrBy(CommandContext& ctx, Args args);
void TopKInfo(CommandContext& ctx, Args args);
void TopKList(CommandContext& ctx, Args args);
void TopKQuery(CommandContext& ctx, Args args);
void TopKReserve(CommandContext& ctx, Args args);

void TDigestAdd(CommandContext& ctx, Args args);
void TDigestByRank(CommandContext& ctx, Args args);
void TDigestByRevRank(CommandContext& ctx, Args args);
void TDigestCdf(CommandContext& ctx, Args args);
void TDigestCreate(CommandContext& ctx, Args args);
void TDigestInfo(CommandContext& ctx, Args args);
void TDigestMax(CommandContext& ctx, Args args);
void TDigestMerge(CommandContext& ctx, Args args);
void TDigestMin(CommandContext& ctx, Args args);
void TDigestQuantile(CommandContext& ctx, Args args);
void TDigestRank(CommandContext& ctx, Args args);
void TDigestReset(CommandContext& ctx, Args args);
void TDigestRevRank(CommandContext& ctx, Args args);
void TDigestTrimmedMean(CommandContext& ctx, Args args);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_SKETCHES_SKETCHES_HANDLERS_H_

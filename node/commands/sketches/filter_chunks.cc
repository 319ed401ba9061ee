// The commands that copy a filter through a client: SCANDUMP, LOADCHUNK and Valkey's BF.LOAD.
//
// SCANDUMP begins and ends with the cursor 0. The header comes with the cursor 1, and each chunk
// with 1 plus the offset of its end.
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "node/commands/sketches/filter_requests.h"
#include "node/commands/sketches/sketches_handlers.h"
#include "node/sketches/bloom_format.h"
#include "node/sketches/cuckoo_format.h"
#include "node/sketches/valkey_bloom_format.h"

namespace slotmesh::node {
namespace {

constexpr int64_t kHeaderCursor = 1;
constexpr std::string_view kBadBloomData = "ERR received bad data";
constexpr std::string_view kBadCuckooCursor = "-Invalid position";
constexpr std::string_view kNoValkeyChunks =
    "ERR a filter in Valkey's format has no chunks: use DUMP and RESTORE";

void ReplyChunk(Reply& reply, uint64_t cursor, std::optional<std::string_view> bytes) {
  reply.Array(2);
  reply.Integer(static_cast<int64_t>(cursor));
  if (!bytes) return reply.Null();
  reply.Bulk(*bytes);
}

void ReplyChunkAfter(Reply& reply, const auto& filter, uint64_t cursor,
                     std::optional<std::string_view> at_end) {
  if (cursor == 0) return ReplyChunk(reply, kHeaderCursor, ChunkHeaderOf(filter));
  const std::string_view chunk = filter.ReadChunk(cursor - kHeaderCursor);
  if (chunk.empty()) return ReplyChunk(reply, 0, at_end);
  ReplyChunk(reply, cursor + chunk.size(), chunk);
}

// Replies only if the chunk fits.
ChunkFit LoadChunk(CommandContext& ctx, auto& filter, int64_t cursor, std::string_view chunk) {
  if (cursor <= std::ssize(chunk)) return ChunkFit::kBeyondFilter;
  const ChunkFit fit = filter.WriteChunk(cursor - kHeaderCursor - chunk.size(), chunk);
  if (fit == ChunkFit::kFits) {
    SketchChanged(ctx, ctx.Key(1));
    ctx.reply().Ok();
  }
  return fit;
}

}  // namespace

void BfScanDump(CommandContext& ctx, Args args) {
  const auto* filter = SketchToRead<BloomFilter>(ctx, ctx.Key(1), kFilterNotFound);
  if (filter == nullptr) return;
  if (filter->of_valkey()) return ctx.reply().Error(kNoValkeyChunks);
  const auto cursor = IntegerOrReply(ctx, args[2], "-Second argument must be numeric");
  if (cursor) ReplyChunkAfter(ctx.reply(), *filter, *cursor, "");
}

void CfScanDump(CommandContext& ctx, Args args) {
  const auto cursor = IntegerFromOrReply(ctx, args[2], 0, kBadCuckooCursor);
  if (!cursor) return;
  const auto* filter = SketchToRead<CuckooFilter>(ctx, ctx.Key(1), kFilterNotFound);
  if (filter == nullptr) return;
  if (filter->counts().items == 0) return ReplyChunk(ctx.reply(), 0, std::nullopt);
  ReplyChunkAfter(ctx.reply(), *filter, *cursor, std::nullopt);
}

void BfLoadChunk(CommandContext& ctx, Args args) {
  const auto cursor = IntegerOrReply(ctx, args[2], "ERR Second argument must be numeric");
  if (!cursor) return;
  const HashedKey key = ctx.Key(1);
  const std::string_view chunk = args[3];
  if (*cursor == kHeaderCursor) {
    if (!KeyIsFreeFor<BloomFilter>(ctx, key, kBadBloomData)) return;
    if (StoreSketch(ctx, key, BloomFromChunkHeader(chunk, AdmitFor(ctx)), kBadBloomData))
      ctx.reply().Ok();
    return;
  }
  auto* filter = SketchToWrite<BloomFilter>(ctx, key, kFilterNotFound);
  if (filter == nullptr) return;
  if (filter->of_valkey()) return ctx.reply().Error(kNoValkeyChunks);
  if (*cursor < std::ssize(chunk)) return ctx.reply().Error(kBadBloomData);
  const ChunkFit fit = LoadChunk(ctx, *filter, *cursor, chunk);
  if (fit == ChunkFit::kBeyondFilter) Refuse(ctx, "ERR invalid offset - no link found");
  if (fit == ChunkFit::kBeyondLayer) Refuse(ctx, "ERR invalid chunk - Too big for current filter");
}

void CfLoadChunk(CommandContext& ctx, Args args) {
  const int64_t cursor = ParseInt64(args[2]).value_or(0);
  if (cursor == 0) return ctx.reply().Error(kBadCuckooCursor);
  const HashedKey key = ctx.Key(1);
  const std::string_view chunk = args[3];
  if (cursor == kHeaderCursor) {
    if (!KeyIsFreeFor<CuckooFilter>(ctx, key, kFilterExists)) return;
    if (StoreSketch(ctx, key, CuckooFromChunkHeader(chunk, AdmitFor(ctx)), "-Invalid header"))
      ctx.reply().Ok();
    return;
  }
  auto* filter = SketchToWrite<CuckooFilter>(ctx, key, kFilterNotFound);
  if (filter == nullptr) return;
  if (chunk.empty() || LoadChunk(ctx, *filter, cursor, chunk) != ChunkFit::kFits) {
    Refuse(ctx, "-Couldn't load chunk!");
  }
}

void BfLoad(CommandContext& ctx, Args args) {
  const HashedKey key = ctx.Key(1);
  if (!KeyIsFreeFor<BloomFilter>(ctx, key, "BUSYKEY Target key name already exists.")) return;
  std::unique_ptr<BloomFilter> filter = BloomFromValkeyDump(args[2]);
  if (filter == nullptr) return ctx.reply().Error(kBadBloomData);
  if (StoreSketch<BloomFilter>(ctx, key, std::move(filter))) ctx.reply().Ok();
}

}  // namespace slotmesh::node

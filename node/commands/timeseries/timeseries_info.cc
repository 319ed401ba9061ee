// TS.INFO. Some clients read its fields by their positions.
#include <algorithm>
#include <optional>
#include <vector>

#include "absl/strings/ascii.h"
#include "node/commands/common/lookup.h"
#include "node/commands/timeseries/sample_replies.h"
#include "node/commands/timeseries/series_errors.h"
#include "node/commands/timeseries/series_lookup.h"
#include "node/commands/timeseries/timeseries_handlers.h"
#include "slots/base/strings.h"

namespace slotmesh::node::timeseries {
namespace {

void ReplyField(Reply& reply, std::string_view name, uint64_t value) {
  reply.Simple(name);
  reply.Integer(static_cast<int64_t>(value));
}

void ReplyExtent(Reply& reply, const Series& series) {
  const SampleStore& samples = series.samples;
  const Timestamp retained_from = series.View().retained_from;
  Sample first = {};
  if (!samples.empty()) {
    const Chunk& chunk = *samples.chunks()[samples.FirstChunkFrom(retained_from)];
    Chunk::Mark mark = chunk.Seek(retained_from);
    chunk.Read(&mark, {&first, 1});
  }
  ReplyField(reply, "totalSamples", samples.size() - samples.CountBefore(retained_from));
  ReplyField(reply, "memoryUsage", series.allocated_bytes());
  ReplyField(reply, "firstTimestamp", first.time);
  ReplyField(reply, "lastTimestamp", samples.empty() ? 0 : samples.last().time);
}

void ReplyRules(Reply& reply, const StoredSeries& stored) {
  std::vector<const Rule*> rules;
  for (const Rule& rule : stored.series.rules()) {
    if (stored.HasTarget(rule)) rules.push_back(&rule);
  }
  reply.resp3() ? reply.Map(rules.size()) : reply.Array(rules.size());
  for (const Rule* rule : rules) {
    if (!reply.resp3()) reply.Array(4);
    reply.Bulk(rule->target());
    if (reply.resp3()) reply.Array(3);
    reply.Integer(static_cast<int64_t>(rule->buckets.duration));
    reply.Simple(absl::AsciiStrToUpper(ToAbsl(NameOf(rule->aggregator()))));
    reply.Integer(static_cast<int64_t>(rule->buckets.alignment));
  }
}

// The size is that to which the chunk may grow.
void ReplyChunk(Reply& reply, const Chunk& chunk, const SeriesOptions& options) {
  const size_t bytes = std::max<size_t>(options.chunk_bytes, chunk.bytes().size());
  const bool is_empty = chunk.size() == 0;
  reply.Map(5);
  ReplyField(reply, "startTimestamp", is_empty ? UINT64_MAX : chunk.first().time);
  ReplyField(reply, "endTimestamp", is_empty ? UINT64_MAX : chunk.last().time);
  ReplyField(reply, "samples", chunk.size());
  ReplyField(reply, "size", bytes);
  reply.Simple("bytesPerSample");
  reply.Double(is_empty ? 0 : static_cast<float>(bytes) / static_cast<float>(chunk.size()));
}

}  // namespace

void TsInfo(CommandContext& ctx, Args args) {
  constexpr size_t kFields = 14;
  Reply& reply = ctx.reply();
  if (args.size() > 3) return reply.Error(ArityError(ctx.command().full_name()));
  const HashedKey key = ctx.Key(1);
  // As in Redis, a missing key causes no event.
  const Series* const series =
      SeriesOrError(ctx, ctx.db().FindRead(key, ctx.now_ms(), ClientLookup(ctx)));
  if (series == nullptr) return;
  const StoredSeries stored = {ctx.engine(), ctx.db(), key, *series};
  const SeriesOptions& options = series->options;
  const bool shows_chunks = args.size() == 3 && EqualsIgnoreCase(args[2], "DEBUG");
  // In Redis, an empty series has one empty chunk.
  const size_t chunk_count = std::max<size_t>(series->samples.chunks().size(), 1);
  reply.Map(kFields + (shows_chunks ? 2 : 0));
  ReplyExtent(reply, *series);
  ReplyField(reply, "retentionTime", options.retention);
  ReplyField(reply, "chunkCount", chunk_count);
  ReplyField(reply, "chunkSize", options.chunk_bytes);
  reply.Simple("chunkType");
  reply.Simple(options.compressed ? "compressed" : "uncompressed");
  reply.Simple("duplicatePolicy");
  options.duplicate_policy == DuplicatePolicy::kUnset
      ? reply.Null()
      : reply.Simple(kDuplicatePolicyNames[static_cast<size_t>(options.duplicate_policy)]);
  reply.Simple("labels");
  ReplyLabels(reply, series->labels);
  reply.Simple("sourceKey");
  stored.HasSource() ? reply.Bulk(*series->source()) : reply.Null();
  reply.Simple("rules");
  ReplyRules(reply, stored);
  ReplyField(reply, "ignoreMaxTimeDiff", options.ignore.time);
  reply.Simple("ignoreMaxValDiff");
  reply.Double(options.ignore.value);
  if (!shows_chunks) return;
  reply.Simple("keySelfName");
  reply.Bulk(key.bytes);
  reply.Simple("Chunks");
  reply.Array(chunk_count);
  if (series->samples.empty()) ReplyChunk(reply, Chunk(options.compressed), options);
  for (const Chunk* chunk : series->samples.chunks()) ReplyChunk(reply, *chunk, options);
}

}  // namespace slotmesh::node::timeseries

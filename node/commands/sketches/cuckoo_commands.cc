// The commands of cuckoo filters, apart from those in filter_chunks.cc.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "node/commands/sketches/filter_requests.h"
#include "node/commands/sketches/sketches_handlers.h"
#include "node/sketches/cuckoo_filter.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

struct CuckooRequest {
  explicit CuckooRequest(const Config& config)
      : capacity(std::max(config.cf_initial_size, 2 * config.cf_bucket_size)),
        bucket_size(config.cf_bucket_size),
        evictions(config.cf_max_iterations),
        expansion(config.cf_expansion_factor) {}

  uint64_t capacity;
  uint64_t bucket_size;
  uint64_t evictions;
  uint64_t expansion;
  FilterInsertion insertion;
};

struct CuckooOption {
  std::string_view name;
  uint64_t CuckooRequest::*field;
  int64_t least;
  int64_t most;
  NumberErrors texts;
};

constexpr CuckooOption kCuckooOptions[] = {
    {"BUCKETSIZE",
     &CuckooRequest::bucket_size,
     1,
     CuckooShape::kBucketSizeMax,
     {"-Couldn't parse BUCKETSIZE", "-BUCKETSIZE: value must be in the range [1, 255]"}},
    {"MAXITERATIONS",
     &CuckooRequest::evictions,
     1,
     CuckooShape::kEvictionsMax,
     {"-Couldn't parse MAXITERATIONS", "-MAXITERATIONS: value must be in the range [1, 65535]"}},
    {"EXPANSION",
     &CuckooRequest::expansion,
     0,
     CuckooShape::kExpansionMax,
     {"-Couldn't parse EXPANSION", "-EXPANSION: value must be in the range [0, 32768]"}},
};

// The primary has checked a journaled capacity against its own cf-bucket-size.
bool ParseCuckooCapacity(CommandContext& ctx, std::string_view word, std::string_view out_of_range,
                         CuckooRequest* request) {
  const auto least =
      static_cast<int64_t>(RunsClientRequest(ctx.engine()) ? 2 * request->bucket_size : 1);
  return ParseCount(ctx, word, least, kFilterCapacityMax, {kBadFilterCapacity, out_of_range},
                    &request->capacity);
}

// Like Redis, it ignores unknown options.
bool ParseCfReserve(CommandContext& ctx, Args args, CuckooRequest* request) {
  if (args.size() % 2 == 0) return Refuse(ctx, ArityError(ctx));
  if (!IntegerOrReply(ctx, args[2], kBadFilterCapacity)) return false;
  for (size_t at = 3; at < args.size(); at += 2) {
    for (const auto& [name, field, least, most, texts] : kCuckooOptions) {
      if (!EqualsIgnoreCase(args[at], name)) continue;
      if (!ParseCount(ctx, args[at + 1], least, most, texts, &(request->*field))) return false;
    }
  }
  return ParseCuckooCapacity(
      ctx, args[2], "-Capacity must be in the range [2 * BUCKETSIZE, 1073741824]", request);
}

bool ParseCfInsert(CommandContext& ctx, Args args, CuckooRequest* request) {
  constexpr std::string_view kOutOfRange =
      "-Capacity must be in the range [cf-bucket-size * 2, 1073741824]";
  for (size_t at = 2; at + 1 < args.size(); ++at) {
    if (Abbreviates(args[at], "ITEMS")) {
      request->insertion.first_item = at + 1;
      return true;
    }
    if (Abbreviates(args[at], "NOCREATE")) {
      request->insertion.may_create = false;
    } else if (!Abbreviates(args[at], "CAPACITY")) {
      return Refuse(ctx, kUnknownFilterOption);
    } else if (!ParseCuckooCapacity(ctx, args[++at], kOutOfRange, request)) {
      return false;
    }
  }
  return Refuse(ctx, ArityError(ctx));
}

bool CreateCuckoo(CommandContext& ctx, const HashedKey& key, const CuckooRequest& request) {
  const CuckooShape shape =
      CuckooShape::For(request.capacity, request.bucket_size, request.evictions, request.expansion);
  if (!StoreSketch(ctx, key, CuckooFilter::Create(shape, AdmitFor(ctx)))) return false;
  const auto word = [](uint64_t number) { return IntegerWord(static_cast<int64_t>(number)); };
  ctx.Effect({"CF.RESERVE", key.bytes, word(request.capacity), "BUCKETSIZE",
              word(shape.bucket_size), "MAXITERATIONS", word(shape.evictions), "EXPANSION",
              word(shape.expansion)});
  return true;
}

bool AnswerCfAdd(CommandContext& ctx, FilterAdd outcome) {
  if (outcome == FilterAdd::kFull) return Refuse(ctx, "-Filter is full");
  ctx.reply().Bool(outcome == FilterAdd::kAdded);
  return true;
}

bool AnswerCfInsertNx(CommandContext& ctx, FilterAdd outcome) {
  ctx.reply().Integer(outcome == FilterAdd::kFull ? -1 : outcome == FilterAdd::kAdded);
  return true;
}

bool AnswerCfInsert(CommandContext& ctx, FilterAdd outcome) {
  if (!ctx.reply().resp3()) return AnswerCfInsertNx(ctx, outcome);
  ctx.reply().Bool(outcome == FilterAdd::kAdded);
  return true;
}

enum class CuckooSyntax : uint8_t { kOneItem, kOptionsAndItems };

void InsertIntoCuckoo(CommandContext& ctx, Args args, CuckooSyntax syntax,
                      FilterAdd (CuckooFilter::*add)(CuckooFilter::Hash),
                      bool (*answer)(CommandContext&, FilterAdd)) {
  const Config& config = ctx.engine().config;
  CuckooRequest request(config);
  if (syntax == CuckooSyntax::kOneItem) {
    request.insertion.replies_array = false;
  } else if (!ParseCfInsert(ctx, args, &request)) {
    return;
  }
  const HashedKey key = ctx.Key(1);
  auto* filter = FindOrCreateFilter<CuckooFilter>(ctx, key, request.insertion,
                                                  [&] { return CreateCuckoo(ctx, key, request); });
  if (filter == nullptr) return;
  // As in Redis, the setting is checked between requests, so one request may exceed it.
  if (std::ssize(filter->layers()) >= config.cf_max_expansions && RunsClientRequest(ctx.engine())) {
    return ctx.reply().Error("-Maximum expansions reached");
  }
  InsertItems(ctx, args, key, request.insertion, *filter, add, answer);
}

// Replies `missing` for a key of another type too.
CuckooFilter* CuckooToShrink(CommandContext& ctx, const HashedKey& key, std::string_view missing) {
  const EntryRef ref = ctx.db().FindWrite(key, ctx.now_ms());
  if (ref && Holds<CuckooFilter>(*ref)) return static_cast<CuckooFilter*>(ref->object());
  ctx.reply().Error(missing);
  return nullptr;
}

}  // namespace

void CfReserve(CommandContext& ctx, Args args) {
  CuckooRequest request(ctx.engine().config);
  if (!ParseCfReserve(ctx, args, &request)) return;
  const HashedKey key = ctx.Key(1);
  if (!KeyIsFreeFor<CuckooFilter>(ctx, key, kFilterExists)) return;
  if (CreateCuckoo(ctx, key, request)) ctx.reply().Ok();
}

void CfAdd(CommandContext& ctx, Args args) {
  InsertIntoCuckoo(ctx, args, CuckooSyntax::kOneItem, &CuckooFilter::Add, AnswerCfAdd);
}

void CfAddNx(CommandContext& ctx, Args args) {
  InsertIntoCuckoo(ctx, args, CuckooSyntax::kOneItem, &CuckooFilter::AddIfAbsent, AnswerCfAdd);
}

void CfInsert(CommandContext& ctx, Args args) {
  InsertIntoCuckoo(ctx, args, CuckooSyntax::kOptionsAndItems, &CuckooFilter::Add, AnswerCfInsert);
}

void CfInsertNx(CommandContext& ctx, Args args) {
  InsertIntoCuckoo(ctx, args, CuckooSyntax::kOptionsAndItems, &CuckooFilter::AddIfAbsent,
                   AnswerCfInsertNx);
}

void CfExists(CommandContext& ctx, Args args) { ReplyContains<CuckooFilter>(ctx, args[2]); }

void CfMExists(CommandContext& ctx, Args args) {
  ReplyContainsEach<CuckooFilter>(ctx, args.subspan(2));
}

void CfCount(CommandContext& ctx, Args args) {
  const auto* filter = FilterIfAny<CuckooFilter>(ctx);
  const uint64_t count = filter == nullptr ? 0 : filter->Count(CuckooFilter::HashOf(args[2]));
  ctx.reply().Integer(static_cast<int64_t>(count));
}

void CfDel(CommandContext& ctx, Args args) {
  const HashedKey key = ctx.Key(1);
  CuckooFilter* filter = CuckooToShrink(ctx, key, "-Not found");
  if (filter == nullptr) return;
  const bool removed = filter->Remove(CuckooFilter::HashOf(args[2]));
  if (removed) SketchChanged(ctx, key);
  ctx.reply().Bool(removed);
}

void CfCompact(CommandContext& ctx, Args) {
  const HashedKey key = ctx.Key(1);
  CuckooFilter* filter = CuckooToShrink(ctx, key, "-Cuckoo filter was not found");
  if (filter == nullptr) return;
  filter->Compact();
  SketchChanged(ctx, key);
  ctx.reply().Ok();
}

void CfInfo(CommandContext& ctx, Args) {
  const auto* filter = SketchToRead<CuckooFilter>(ctx, ctx.Key(1), kFilterNotFound);
  if (filter == nullptr) return;
  const uint64_t bytes_in_redis = 40 + 16 * filter->layers().size() + filter->LayerBytes();
  ReplyInfo(ctx.reply(), {{"Size", bytes_in_redis},
                          {"Number of buckets", filter->shape().buckets},
                          {"Number of filters", filter->layers().size()},
                          {"Number of items inserted", filter->counts().items},
                          {"Number of items deleted", filter->counts().deletions},
                          {"Bucket size", filter->shape().bucket_size},
                          {"Expansion rate", filter->shape().expansion},
                          {"Max iterations", filter->shape().evictions}});
}

void CfDebug(CommandContext& ctx, Args) {
  const auto* filter = SketchToRead<CuckooFilter>(ctx, ctx.Key(1), kFilterNotFound);
  if (filter == nullptr) return;
  const CuckooShape& shape = filter->shape();
  ctx.reply().Bulk(StrCat(
      "bktsize:", shape.bucket_size, " buckets:", shape.buckets, " items:", filter->counts().items,
      " deletes:", filter->counts().deletions, " filters:", filter->layers().size(),
      " max_iterations:", shape.evictions, " expansion:", shape.expansion));
}

}  // namespace slotmesh::node

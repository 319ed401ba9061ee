// The commands of Bloom filters, apart from those in filter_chunks.cc.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "node/commands/sketches/filter_requests.h"
#include "node/commands/sketches/sketches_handlers.h"
#include "node/sketches/bloom_filter.h"
#include "node/sketches/packed.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr int64_t kRedisExpansionMax = 32768;
constexpr std::string_view kBadBloomExpansion = "-Bad expansion";

struct BloomRequest {
  explicit BloomRequest(const Config& config)
      : options{static_cast<uint64_t>(config.bf_initial_size),
                {static_cast<uint64_t>(config.bf_expansion_factor), config.bf_error_rate}} {}

  BloomOptions options;
  bool has_valkey_option = false;
  FilterInsertion insertion;
};

// Like Redis, it ignores unknown words.
bool ParseBfReserve(CommandContext& ctx, Args args, BloomOptions* options) {
  constexpr NumberErrors kError = {"ERR bad error rate",
                                   "ERR error rate must be in the range (0.000000, 1.000000)"};
  constexpr NumberErrors kCapacity = {"ERR bad capacity",
                                      "ERR capacity must be in the range [1, 1073741824]"};
  constexpr NumberErrors kExpansion = {"ERR bad expansion",
                                       "ERR expansion must be in the range [0, 32768]"};
  if (args.size() > 7) return Refuse(ctx, ArityError(ctx));
  if (!ParseReal(ctx, args[2], IsProperFraction, kError, &options->scaling.error)) return false;
  if (!ParseCount(ctx, args[3], 1, kFilterCapacityMax, kCapacity, &options->capacity)) return false;
  bool non_scaling = false;
  std::optional<uint64_t> expansion;
  for (size_t at = 4; at < args.size(); ++at) {
    if (EqualsIgnoreCase(args[at], "NONSCALING")) {
      non_scaling = true;
    } else if (EqualsIgnoreCase(args[at], "EXPANSION")) {
      if (++at == args.size()) return Refuse(ctx, "ERR no expansion");
      if (!ParseCount(ctx, args[at], 0, kRedisExpansionMax, kExpansion, &expansion.emplace()))
        return false;
    }
  }
  if (non_scaling && expansion > 0) return Refuse(ctx, "-Nonscaling filters cannot expand");
  options->scaling.expansion = non_scaling ? 0 : expansion.value_or(options->scaling.expansion);
  return true;
}

// Accepts Valkey's ranges, which are wider than Redis's.
bool ParseBfInsertOption(CommandContext& ctx, std::string_view name, std::string_view value,
                         BloomRequest* request) {
  auto& [capacity, scaling, seed] = request->options;
  if (Abbreviates(name, "CAPACITY")) {
    return ParseCount(ctx, value, 1, INT64_MAX, {kBadFilterCapacity}, &capacity);
  }
  if (Abbreviates(name, "EXPANSION")) {
    return ParseCount(ctx, value, 0, BloomFilter::kExpansionMax, {kBadBloomExpansion},
                      &scaling.expansion);
  }
  if (Abbreviates(name, "ERROR")) {
    return ParseReal(ctx, value, IsProperFraction, {"-Bad error rate"}, &scaling.error);
  }
  request->has_valkey_option = true;
  if (EqualsIgnoreCase(name, "TIGHTENING")) {
    return ParseReal(ctx, value, IsProperFraction, {"ERR bad tightening ratio"},
                     &scaling.tightening);
  }
  if (EqualsIgnoreCase(name, "SEED")) {
    return (TakePacked(&value, &seed.emplace()) && value.empty()) ||
           Refuse(ctx, "ERR the seed must have 32 bytes");
  }
  // A Valkey primary replicates this option after it has done the validation.
  if (EqualsIgnoreCase(name, "VALIDATESCALETO") && !RunsClientRequest(ctx.engine())) return true;
  return Refuse(ctx, kUnknownFilterOption);
}

bool ParseBfInsert(CommandContext& ctx, Args args, BloomRequest* request) {
  bool non_scaling = false;
  size_t at = 2;
  while (at < args.size()) {
    const std::string_view word = args[at++];
    if (Abbreviates(word, "ITEMS")) break;
    if (Abbreviates(word, "NONSCALING")) {
      non_scaling = true;
    } else if (Abbreviates(word, "NOCREATE")) {
      request->insertion.may_create = false;
    } else if (at == args.size()) {
      return Refuse(ctx, ArityError(ctx));
    } else if (!ParseBfInsertOption(ctx, word, args[at++], request)) {
      return false;
    }
  }
  request->insertion.first_item = at;
  BloomOptions& options = request->options;
  if (non_scaling) options.scaling.expansion = 0;
  if (request->has_valkey_option) return true;
  if (options.capacity > kFilterCapacityMax) return Refuse(ctx, kBadFilterCapacity);
  if (options.scaling.expansion > kRedisExpansionMax) return Refuse(ctx, kBadBloomExpansion);
  return at < args.size() || Refuse(ctx, ArityError(ctx));
}

// Uses the command that the module of the filter's kind understands.
void JournalNewBloom(CommandContext& ctx, std::string_view key, const BloomOptions& options) {
  if (!ctx.wants_effects()) return;
  const IntegerWord capacity(static_cast<int64_t>(options.capacity));
  const IntegerWord expansion(static_cast<int64_t>(options.scaling.expansion));
  const std::string error = DoubleText(options.scaling.error);
  if (!options.seed)
    return ctx.Effect({"BF.RESERVE", key, error, capacity, "EXPANSION", expansion});
  const auto insert = [&](const auto&... scaling) {
    ctx.Effect({"BF.INSERT", key, "CAPACITY", capacity, "ERROR", error, "TIGHTENING",
                DoubleText(options.scaling.tightening), "SEED", PackedBytes(*options.seed),
                scaling...});
  };
  if (options.scaling.expansion == 0) return insert("NONSCALING");
  insert("EXPANSION", expansion);
}

bool CreateBloom(CommandContext& ctx, const HashedKey& key, const BloomRequest& request) {
  BloomOptions options = request.options;
  // In a journal, a creation without a seed means Redis's kind.
  const bool prefers_valkey =
      ctx.engine().config.bf_format == BloomFormat::kValkey && RunsClientRequest(ctx.engine());
  if (!options.seed && (request.has_valkey_option || prefers_valkey)) {
    for (char& byte : options.seed.emplace()) byte = static_cast<char>(ctx.random()());
  }
  if (!StoreSketch(ctx, key, BloomFilter::Create(options, AdmitFor(ctx)))) return false;
  JournalNewBloom(ctx, key.bytes, options);
  return true;
}

bool AnswerBloomAdd(CommandContext& ctx, FilterAdd outcome) {
  if (outcome == FilterAdd::kFull) return Refuse(ctx, "ERR non scaling filter is full");
  ctx.reply().Bool(outcome == FilterAdd::kAdded);
  return true;
}

void InsertIntoBloom(CommandContext& ctx, Args args, const BloomRequest& request) {
  const HashedKey key = ctx.Key(1);
  auto* filter = FindOrCreateFilter<BloomFilter>(ctx, key, request.insertion,
                                                 [&] { return CreateBloom(ctx, key, request); });
  if (filter == nullptr) return;
  InsertItems(ctx, args, key, request.insertion, *filter, &BloomFilter::AddIfAbsent,
              AnswerBloomAdd);
}

}  // namespace

void BfReserve(CommandContext& ctx, Args args) {
  BloomRequest request(ctx.engine().config);
  if (!ParseBfReserve(ctx, args, &request.options)) return;
  const HashedKey key = ctx.Key(1);
  if (!KeyIsFreeFor<BloomFilter>(ctx, key, kFilterExists)) return;
  if (CreateBloom(ctx, key, request)) ctx.reply().Ok();
}

void BfAdd(CommandContext& ctx, Args args) {
  BloomRequest request(ctx.engine().config);
  request.insertion.replies_array = false;
  InsertIntoBloom(ctx, args, request);
}

void BfMAdd(CommandContext& ctx, Args args) {
  InsertIntoBloom(ctx, args, BloomRequest(ctx.engine().config));
}

void BfInsert(CommandContext& ctx, Args args) {
  BloomRequest request(ctx.engine().config);
  if (ParseBfInsert(ctx, args, &request)) InsertIntoBloom(ctx, args, request);
}

void BfExists(CommandContext& ctx, Args args) { ReplyContains<BloomFilter>(ctx, args[2]); }

void BfMExists(CommandContext& ctx, Args args) {
  ReplyContainsEach<BloomFilter>(ctx, args.subspan(2));
}

void BfCard(CommandContext& ctx, Args) {
  const BloomFilter* filter = nullptr;
  if (!FindObject(ctx, ctx.Key(1), &filter)) return;
  ctx.reply().Integer(filter == nullptr ? 0 : static_cast<int64_t>(filter->Items()));
}

void BfInfo(CommandContext& ctx, Args args) {
  if (args.size() > 3) return ctx.reply().Error(ArityError(ctx));
  const auto* filter = SketchToRead<BloomFilter>(ctx, ctx.Key(1), kFilterNotFound);
  if (filter == nullptr) return;
  const uint64_t bytes_in_redis = 32 + 64 * filter->layers().size() + filter->LayerBytes();
  constexpr std::string_view kSelectors[] = {"CAPACITY", "SIZE", "FILTERS", "ITEMS", "EXPANSION"};
  const InfoField fields[std::size(kSelectors)] = {
      {"Capacity", filter->Capacity()},
      {"Size", bytes_in_redis},
      {"Number of filters", filter->layers().size()},
      {"Number of items inserted", filter->Items()},
      {"Expansion rate",
       filter->scales() ? std::optional(filter->scaling().expansion) : std::nullopt},
  };
  Reply& reply = ctx.reply();
  if (args.size() == 2) return ReplyInfo(reply, fields);
  for (size_t i = 0; i < std::size(kSelectors); ++i) {
    if (!EqualsIgnoreCase(args[2], kSelectors[i])) continue;
    if (reply.resp3()) return ReplyInfo(reply, {fields[i]});
    reply.Array(1);
    return ReplyInfoValue(reply, fields[i].value);
  }
  reply.Error("-Invalid information value");
}

void BfDebug(CommandContext& ctx, Args) {
  const auto* filter = SketchToRead<BloomFilter>(ctx, ctx.Key(1), kFilterNotFound);
  if (filter == nullptr) return;
  ctx.reply().Array(1 + filter->layers().size());
  ctx.reply().Bulk(StrCat("size:", filter->Items()));
  for (const auto& [block, bits, info] : filter->layers()) {
    ctx.reply().Bulk(StrCat("bytes:", block.size(), " bits:", bits.divisor(),
                            " hashes:", info.hashes, " hashwidth:64 capacity:", info.capacity,
                            " size:", info.items, " ratio:", info.error));
  }
}

}  // namespace slotmesh::node

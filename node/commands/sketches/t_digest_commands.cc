// The commands of t-digests.
#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "node/commands/sketches/sketch_requests.h"
#include "node/commands/sketches/sketches_handlers.h"
#include "node/sketches/t_digest.h"
#include "node/sketches/t_digest_estimates.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kDigestMissing = "ERR T-Digest: key does not exist";
constexpr std::string_view kDigestKeyword = "ERR T-Digest: wrong keyword";
constexpr uint64_t kDefaultCompression = 100;
constexpr size_t kFirstDigestSource = 3;
constexpr double kNoEstimate = std::numeric_limits<double>::quiet_NaN();

enum class RankOrder : uint8_t { kAscending, kDescending };

bool IsQuantile(double value) { return value >= 0 && value <= 1; }
bool IsObservation(double value) { return std::isfinite(value); }
bool IsAnyNumber(double) { return true; }

bool ParseReals(CommandContext& ctx, Args words, bool (*in_range)(double),
                const NumberErrors& texts, ParsedWords<double>* reals) {
  for (const std::string_view word : words) {
    if (!ParseReal(ctx, word, in_range, texts, &reals->emplace_back())) return false;
  }
  return true;
}

// Parses `COMPRESSION n` at the start of the words.
bool ParseCompression(CommandContext& ctx, Args words, uint64_t* compression) {
  constexpr NumberErrors kTexts = {
      "ERR T-Digest: error parsing compression parameter",
      "ERR T-Digest: compression parameter needs to be a positive integer"};
  if (!EqualsIgnoreCase(words[0], "COMPRESSION")) return Refuse(ctx, kDigestKeyword);
  if (words.size() < 2) return Refuse(ctx, ArityError(ctx));
  return ParseCount(ctx, words[1], 1, INT64_MAX, kTexts, compression);
}

struct DigestMergeRequest {
  uint64_t sources = 0;
  std::optional<uint64_t> compression;
  bool overrides = false;
};

bool ParseDigestMerge(CommandContext& ctx, Args args, DigestMergeRequest* request) {
  constexpr NumberErrors kCount = {"ERR T-Digest: error parsing numkeys",
                                   "ERR T-Digest: numkeys needs to be a positive integer"};
  if (!ParseCount(ctx, args[2], 1, INT64_MAX, kCount, &request->sources)) return false;
  if (request->sources > args.size() - kFirstDigestSource) return Refuse(ctx, ArityError(ctx));
  for (size_t at = kFirstDigestSource + request->sources; at < args.size(); ++at) {
    if (EqualsIgnoreCase(args[at], "OVERRIDE")) {
      request->overrides = true;
    } else if (!ParseCompression(ctx, args.subspan(at++), &request->compression.emplace())) {
      return false;
    }
  }
  return true;
}

// Serves `COMMAND key number...` with one call of `answer` for each number.
void AnswerEachReal(CommandContext& ctx, Args args, bool (*in_range)(double),
                    const NumberErrors& texts,
                    absl::FunctionRef<void(const TDigest&, double)> answer) {
  const auto* digest = SketchToRead<TDigest>(ctx, ctx.Key(1), kDigestMissing);
  ParsedWords<double> reals;
  if (digest == nullptr || !ParseReals(ctx, args.subspan(2), in_range, texts, &reals)) return;
  ctx.reply().Array(reals.size());
  for (const double real : reals) answer(*digest, real);
}

// Returns -1 for a value that comes before all observations, and -2 if there are none.
int64_t RankOfValue(const TDigest& digest, double value, RankOrder order) {
  if (digest.empty()) return -2;
  const bool ascending = order == RankOrder::kAscending;
  if (ascending ? value < digest.extremes().min : value > digest.extremes().max) return -1;
  const double position = PositionOfValue(digest, value);
  return static_cast<int64_t>(std::ceil((ascending ? position : digest.weight() - position) - 0.5));
}

double ValueOfRank(const TDigest& digest, double rank, RankOrder order) {
  constexpr double kBeyond = std::numeric_limits<double>::infinity();
  if (digest.empty()) return kNoEstimate;
  const bool ascending = order == RankOrder::kAscending;
  if (rank >= digest.weight()) return ascending ? kBeyond : -kBeyond;
  return ValueAtPosition(digest, ascending ? rank : digest.weight() - 1 - rank);
}

void ReplyRanks(CommandContext& ctx, Args args, RankOrder order) {
  const auto answer = [&](const TDigest& digest, double value) {
    ctx.reply().Integer(RankOfValue(digest, value, order));
  };
  AnswerEachReal(ctx, args, IsAnyNumber, {"ERR T-Digest: error parsing value"}, answer);
}

void ReplyValuesOfRanks(CommandContext& ctx, Args args, RankOrder order) {
  constexpr NumberErrors kTexts = {"ERR T-Digest: error parsing rank",
                                   "ERR T-Digest: rank needs to be non negative"};
  const auto* digest = SketchToRead<TDigest>(ctx, ctx.Key(1), kDigestMissing);
  if (digest == nullptr) return;
  ParsedWords<uint64_t> ranks;
  for (const std::string_view word : args.subspan(2)) {
    if (!ParseCount(ctx, word, 0, INT64_MAX, kTexts, &ranks.emplace_back())) return;
  }
  ctx.reply().Array(ranks.size());
  for (const uint64_t rank : ranks)
    ctx.reply().Double(ValueOfRank(*digest, static_cast<double>(rank), order));
}

void ReplyExtreme(CommandContext& ctx, double DigestExtremes::*extreme) {
  const auto* digest = SketchToRead<TDigest>(ctx, ctx.Key(1), kDigestMissing);
  if (digest == nullptr) return;
  ctx.reply().Double(digest->empty() ? kNoEstimate : digest->extremes().*extreme);
}

}  // namespace

void TDigestCreate(CommandContext& ctx, Args args) {
  if (args.size() != 2 && args.size() != 4) return ctx.reply().Error(ArityError(ctx));
  const HashedKey key = ctx.Key(1);
  if (!KeyIsFreeFor<TDigest>(ctx, key, "ERR T-Digest: key already exists")) return;
  uint64_t compression = kDefaultCompression;
  if (args.size() == 4 && !ParseCompression(ctx, args.subspan(2), &compression)) return;
  if (StoreSketch(ctx, key, TDigest::Create(compression))) ctx.reply().Ok();
}

void TDigestReset(CommandContext& ctx, Args) {
  const HashedKey key = ctx.Key(1);
  auto* digest = SketchToWrite<TDigest>(ctx, key, kDigestMissing);
  if (digest == nullptr) return;
  digest->Reset();
  SketchChanged(ctx, key);
  ctx.reply().Ok();
}

void TDigestAdd(CommandContext& ctx, Args args) {
  constexpr NumberErrors kTexts = {"ERR T-Digest: error parsing val parameter",
                                   "ERR T-Digest: val parameter needs to be a finite number"};
  const HashedKey key = ctx.Key(1);
  auto* digest = SketchToWrite<TDigest>(ctx, key, kDigestMissing);
  ParsedWords<double> values;
  if (digest == nullptr || !ParseReals(ctx, args.subspan(2), IsObservation, kTexts, &values))
    return;
  if (!SucceededOrReply(ctx, digest->Add(values))) return;
  SketchChanged(ctx, key);
  ctx.reply().Ok();
}

// As in Redis, the result is a new value, so the destination loses its expiry.
void TDigestMerge(CommandContext& ctx, Args args) {
  const HashedKey key = ctx.Key(1);
  EntryRef ref;
  TDigest* old = nullptr;
  DigestMergeRequest request;
  if (!FindObjectToWrite(ctx, key, &ref, &old) || !ParseDigestMerge(ctx, args, &request)) return;
  ParsedWords<const TDigest*> sources;
  if (old != nullptr && !request.overrides) {
    sources.push_back(old);
    if (!request.compression) request.compression = old->compression();
  }
  uint64_t highest_compression = 0;
  for (size_t i = 0; i < request.sources; ++i) {
    const auto* source =
        SketchToRead<TDigest>(ctx, ctx.Key(kFirstDigestSource + i), kDigestMissing);
    if (source == nullptr) return;
    sources.push_back(source);
    highest_compression = std::max(highest_compression, source->compression());
  }
  auto merged = TDigest::Create(request.compression.value_or(highest_compression));
  if (!SucceededOrReply(ctx, merged.status())) return;
  for (const TDigest* source : sources) {
    if (!SucceededOrReply(ctx, (*merged)->Merge(*source))) return;
  }
  ReplaceObject(ctx, key, merged->release());
  ctx.MarkChanged();
  ctx.reply().Ok();
}

void TDigestMin(CommandContext& ctx, Args) { ReplyExtreme(ctx, &DigestExtremes::min); }

void TDigestMax(CommandContext& ctx, Args) { ReplyExtreme(ctx, &DigestExtremes::max); }

void TDigestQuantile(CommandContext& ctx, Args args) {
  constexpr NumberErrors kTexts = {"ERR T-Digest: error parsing quantile",
                                   "ERR T-Digest: quantile should be in [0,1]"};
  AnswerEachReal(ctx, args, IsQuantile, kTexts, [&](const TDigest& digest, double quantile) {
    ctx.reply().Double(digest.empty() ? kNoEstimate
                                      : ValueAtPosition(digest, quantile * digest.weight()));
  });
}

void TDigestCdf(CommandContext& ctx, Args args) {
  constexpr NumberErrors kTexts = {"ERR T-Digest: error parsing cdf"};
  AnswerEachReal(ctx, args, IsAnyNumber, kTexts, [&](const TDigest& digest, double value) {
    ctx.reply().Double(digest.empty() ? kNoEstimate
                                      : PositionOfValue(digest, value) / digest.weight());
  });
}

void TDigestRank(CommandContext& ctx, Args args) { ReplyRanks(ctx, args, RankOrder::kAscending); }

void TDigestRevRank(CommandContext& ctx, Args args) {
  ReplyRanks(ctx, args, RankOrder::kDescending);
}

void TDigestByRank(CommandContext& ctx, Args args) {
  ReplyValuesOfRanks(ctx, args, RankOrder::kAscending);
}

void TDigestByRevRank(CommandContext& ctx, Args args) {
  ReplyValuesOfRanks(ctx, args, RankOrder::kDescending);
}

void TDigestTrimmedMean(CommandContext& ctx, Args args) {
  constexpr std::string_view kOutOfRange =
      "ERR T-Digest: low_cut_percentile and high_cut_percentile should be in [0,1]";
  constexpr NumberErrors kLow = {"ERR T-Digest: error parsing low_cut_percentile", kOutOfRange};
  constexpr NumberErrors kHigh = {"ERR T-Digest: error parsing high_cut_percentile", kOutOfRange};
  const auto* digest = SketchToRead<TDigest>(ctx, ctx.Key(1), kDigestMissing);
  if (digest == nullptr) return;
  double low = 0;
  double high = 0;
  if (!ParseReal(ctx, args[2], IsQuantile, kLow, &low)) return;
  if (!ParseReal(ctx, args[3], IsQuantile, kHigh, &high)) return;
  if (low >= high) {
    return ctx.reply().Error(
        "ERR T-Digest: low_cut_percentile should be lower than high_cut_percentile");
  }
  ctx.reply().Double(digest->empty() ? kNoEstimate : TrimmedMean(*digest, low, high));
}

void TDigestInfo(CommandContext& ctx, Args) {
  const auto* digest = SketchToRead<TDigest>(ctx, ctx.Key(1), kDigestMissing);
  if (digest == nullptr) return;
  const uint64_t capacity = TDigest::CapacityFor(digest->compression());
  const uint64_t bytes_in_redis = 80 + 16 * capacity;
  const auto weight = static_cast<uint64_t>(digest->weight());
  ReplyInfo(ctx.reply(), {{"Compression", digest->compression()},
                          {"Capacity", capacity},
                          {"Merged nodes", digest->centroids().size()},
                          {"Unmerged nodes", 0},
                          {"Merged weight", weight},
                          {"Unmerged weight", 0},
                          {"Observations", weight},
                          {"Total compressions", digest->passes()},
                          {"Memory usage", bytes_in_redis}});
}

}  // namespace slotmesh::node

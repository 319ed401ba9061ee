// The commands of Count-Min sketches.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "node/commands/sketches/sketch_requests.h"
#include "node/commands/sketches/sketches_handlers.h"
#include "node/sketches/count_min.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kCmsMissing = "-CMS: key does not exist";
constexpr std::string_view kCmsExists = "-CMS: key already exists";
constexpr size_t kFirstCmsSource = 3;

// Makes one term for each source, still without its sketch.
bool ParseCmsMerge(CommandContext& ctx, Args args, ParsedWords<CountMin::Term>* terms) {
  constexpr NumberErrors kCount = {"-CMS: invalid numkeys",
                                   "-CMS: Number of keys must be positive"};
  uint64_t count = 0;
  if (!ParseCount(ctx, args[2], 1, INT64_MAX, kCount, &count)) return false;
  const Args rest = args.subspan(kFirstCmsSource);
  const auto is_keyword = [](std::string_view word) { return EqualsIgnoreCase(word, "WEIGHTS"); };
  const bool weighted = rest.size() != count && std::any_of(rest.begin(), rest.end(), is_keyword);
  if (!weighted && rest.size() != count) return Refuse(ctx, "-CMS: wrong number of keys");
  if (weighted && (rest.size() != 2 * count + 1 || !is_keyword(rest[count])))
    return Refuse(ctx, "-CMS: wrong number of keys/weights");
  for (size_t i = 0; i < count; ++i) {
    const std::optional<int64_t> weight = weighted ? ParseInt64(rest[count + 1 + i]) : 1;
    if (!weight) return Refuse(ctx, "-CMS: invalid weight value");
    terms->push_back({.weight = *weight});
  }
  return true;
}

}  // namespace

void CmsInitByDim(CommandContext& ctx, Args args) {
  const HashedKey key = ctx.Key(1);
  if (!KeyIsFree(ctx, key, kCmsExists)) return;
  GridShape shape;
  if (!ParseCount(ctx, args[2], 1, INT64_MAX, {"-CMS: invalid width"}, &shape.width)) return;
  if (!ParseCount(ctx, args[3], 1, INT64_MAX, {"-CMS: invalid depth"}, &shape.depth)) return;
  if (StoreSketch(ctx, key, CountMin::Create(shape, AdmitFor(ctx)))) ctx.reply().Ok();
}

void CmsInitByProb(CommandContext& ctx, Args args) {
  const HashedKey key = ctx.Key(1);
  if (!KeyIsFree(ctx, key, kCmsExists)) return;
  double error = 0;
  double probability = 0;
  if (!ParseReal(ctx, args[2], IsProperFraction, {"-CMS: invalid overestimation value"}, &error))
    return;
  if (!ParseReal(ctx, args[3], IsProperFraction, {"-CMS: invalid prob value"}, &probability))
    return;
  const GridShape shape = CountMin::ShapeFor(error, probability);
  if (StoreSketch(ctx, key, CountMin::Create(shape, AdmitFor(ctx)))) ctx.reply().Ok();
}

void CmsIncrBy(CommandContext& ctx, Args args) {
  constexpr NumberErrors kIncrement = {"-CMS: Cannot parse number",
                                       "-CMS: Number cannot be negative"};
  if (args.size() % 2 != 0) return ctx.reply().Error(ArityError(ctx));
  const HashedKey key = ctx.Key(1);
  auto* sketch = SketchToWrite<CountMin>(ctx, key, kCmsMissing);
  ParsedWords<ItemIncrement> increments;
  if (sketch == nullptr ||
      !ParseIncrements(ctx, args.subspan(2), INT64_MAX, kIncrement, &increments))
    return;
  ctx.reply().Array(increments.size());
  for (const auto& [item, increment] : increments) {
    const uint32_t count = sketch->Add(item, increment);
    // The increment has been applied, so a copy must not take the request for a failed one.
    if (count == CountMin::kSaturated && RunsClientRequest(ctx.engine())) {
      ctx.reply().Error("-CMS: INCRBY overflow");
    } else {
      ctx.reply().Integer(count);
    }
  }
  SketchChanged(ctx, key);
}

void CmsQuery(CommandContext& ctx, Args args) { ReplyCounts<CountMin>(ctx, args, kCmsMissing); }

void CmsMerge(CommandContext& ctx, Args args) {
  const HashedKey key = ctx.Key(1);
  auto* sum = SketchToWrite<CountMin>(ctx, key, kCmsMissing);
  ParsedWords<CountMin::Term> terms;
  if (sum == nullptr || !ParseCmsMerge(ctx, args, &terms)) return;
  const GridShape shape = sum->grid().shape();
  for (size_t i = 0; i < terms.size(); ++i) {
    terms[i].sketch = SketchToRead<CountMin>(ctx, ctx.Key(kFirstCmsSource + i), kCmsMissing);
    if (terms[i].sketch == nullptr) return;
    if (terms[i].sketch->grid().shape() != shape)
      return ctx.reply().Error("-CMS: width/depth is not equal");
  }
  // Database::FindWrite permits changes only until the next look-up.
  sum = SketchToWrite<CountMin>(ctx, key, kCmsMissing);
  if (sum == nullptr) return;
  if (!SucceededOrReply(ctx, sum->AssignSum(terms, AdmitFor(ctx)), "-CMS: MERGE overflow")) return;
  SketchChanged(ctx, key);
  ctx.reply().Ok();
}

void CmsInfo(CommandContext& ctx, Args) {
  const auto* sketch = SketchToRead<CountMin>(ctx, ctx.Key(1), kCmsMissing);
  if (sketch == nullptr) return;
  const GridShape shape = sketch->grid().shape();
  ReplyInfo(ctx.reply(),
            {{"width", shape.width}, {"depth", shape.depth}, {"count", sketch->total()}});
}

}  // namespace slotmesh::node

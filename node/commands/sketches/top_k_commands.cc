// The commands of Top-K sketches.
#include <cstdint>
#include <string_view>
#include <vector>

#include "node/commands/sketches/sketch_requests.h"
#include "node/commands/sketches/sketches_handlers.h"
#include "node/sketches/top_k.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kTopKMissing = "-TopK: key does not exist";
constexpr int64_t kTopKIncrementMax = 100'000;
// The limit on the sum of TopK::WorkOf in a TOPK.INCRBY. With the default decay and depth, it
// allows 16,000 items with the highest increment.
constexpr uint64_t kTopKWorkMax = 1 << 25;

bool ParseTopKReserve(CommandContext& ctx, Args args, TopKOptions* options) {
  if (!ParseCount(ctx, args[2], 1, UINT32_MAX, {"-TopK: invalid k"}, &options->k)) return false;
  if (args.size() == 3) return true;
  return ParseCount(ctx, args[3], 1, UINT32_MAX, {"-TopK: invalid width"}, &options->shape.width) &&
         ParseCount(ctx, args[4], 1, UINT32_MAX, {"-TopK: invalid depth"}, &options->shape.depth) &&
         ParseReal(ctx, args[5], TopK::IsValidDecay,
                   {"-TopK: invalid decay value. must be '<= 1' & '> 0'"}, &options->decay);
}

void AddAndReplyExpelled(Reply& reply, TopK& top, std::string_view item, uint32_t increment) {
  if (!top.Add(item, increment, [&](std::string_view expelled) { reply.Bulk(expelled); }))
    reply.Null();
}

}  // namespace

void TopKReserve(CommandContext& ctx, Args args) {
  if (args.size() != 3 && args.size() != 6) return ctx.reply().Error(ArityError(ctx));
  const HashedKey key = ctx.Key(1);
  if (!KeyIsFree(ctx, key, "-TopK: key already exists")) return;
  TopKOptions options;
  if (!ParseTopKReserve(ctx, args, &options)) return;
  if (StoreSketch(ctx, key, TopK::Create(options, AdmitFor(ctx)))) ctx.reply().Ok();
}

void TopKAdd(CommandContext& ctx, Args args) {
  const HashedKey key = ctx.Key(1);
  auto* top = SketchToWrite<TopK>(ctx, key, kTopKMissing);
  if (top == nullptr) return;
  ctx.reply().Array(args.size() - 2);
  for (const std::string_view item : args.subspan(2))
    AddAndReplyExpelled(ctx.reply(), *top, item, 1);
  SketchChanged(ctx, key);
}

void TopKIncrBy(CommandContext& ctx, Args args) {
  constexpr NumberErrors kIncrement = {
      "-TopK: increment must be an integer greater or equal to 0 and smaller or equal to 100,000"};
  if (args.size() % 2 != 0) return ctx.reply().Error(ArityError(ctx));
  const HashedKey key = ctx.Key(1);
  auto* top = SketchToWrite<TopK>(ctx, key, kTopKMissing);
  ParsedWords<ItemIncrement> increments;
  if (top == nullptr ||
      !ParseIncrements(ctx, args.subspan(2), kTopKIncrementMax, kIncrement, &increments))
    return;
  uint64_t work = 0;
  for (const auto& [item, increment] : increments) work += top->WorkOf(increment);
  if (work > kTopKWorkMax && RunsClientRequest(ctx.engine())) {
    return ctx.reply().Error("-TopK: the increments are too much work for one request");
  }
  ctx.reply().Array(increments.size());
  for (const auto& [item, increment] : increments)
    AddAndReplyExpelled(ctx.reply(), *top, item, increment);
  SketchChanged(ctx, key);
}

void TopKQuery(CommandContext& ctx, Args args) {
  const auto* top = SketchToRead<TopK>(ctx, ctx.Key(1), kTopKMissing);
  if (top == nullptr) return;
  ctx.reply().Array(args.size() - 2);
  for (const std::string_view item : args.subspan(2)) ctx.reply().Bool(top->IsLeader(item));
}

void TopKCount(CommandContext& ctx, Args args) { ReplyCounts<TopK>(ctx, args, kTopKMissing); }

void TopKList(CommandContext& ctx, Args args) {
  if (args.size() > 3) return ctx.reply().Error(ArityError(ctx));
  const bool with_counts = args.size() == 3;
  if (with_counts && !Abbreviates(args[2], "WITHCOUNT"))
    return ctx.reply().Error("-WITHCOUNT keyword expected");
  const auto* top = SketchToRead<TopK>(ctx, ctx.Key(1), kTopKMissing);
  if (top == nullptr) return;
  const std::vector<const TopKLeader*> ranking = top->leaders().Ranking();
  ctx.reply().Array(ranking.size() * (with_counts ? 2 : 1));
  for (const TopKLeader* leader : ranking) {
    ctx.reply().Bulk(leader->name());
    if (with_counts) ctx.reply().Integer(leader->count);
  }
}

void TopKInfo(CommandContext& ctx, Args) {
  const auto* top = SketchToRead<TopK>(ctx, ctx.Key(1), kTopKMissing);
  if (top == nullptr) return;
  const GridShape shape = top->grid().shape();
  ReplyInfo(ctx.reply(),
            {{"k", top->leaders().size()}, {"width", shape.width}, {"depth", shape.depth}},
            /*further=*/1);
  ctx.reply().Simple("decay");
  ctx.reply().Double(top->decay());
}

}  // namespace slotmesh::node

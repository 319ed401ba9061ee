// ARGET, ARMGET, ARGETRANGE, ARSCAN, ARLEN, ARCOUNT, ARINFO, and what array commands share.
#include <cerrno>
#include <cstdlib>
#include <string>

#include "node/commands/arrays/arrays_handlers.h"
#include "node/commands/common/lookup.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kInvalidIndex = "ERR invalid array index";
constexpr std::string_view kLimitNotPositive = "ERR LIMIT must be positive";
constexpr std::string_view kRangeTooLong = "ERR range exceeds maximum of 1000000 items";
constexpr uint64_t kRangeMax = 1'000'000;

// As strtoull reads it: white space, signs and zeros may come first.
std::optional<uint64_t> ParseIndex(std::string_view word, uint64_t max) {
  if (const std::optional<int64_t> plain = ParseInt64(word)) {
    if (*plain < 0) return std::nullopt;
    return static_cast<uint64_t>(*plain);
  }
  const std::string text(word);
  char* end;
  errno = 0;
  const uint64_t index = std::strtoull(text.c_str(), &end, 10);
  const bool whole = !text.empty() && end == text.c_str() + text.size();
  if (!whole || errno != 0 || index > max) return std::nullopt;
  return index;
}

struct IndexRange {
  uint64_t first;
  uint64_t last;
};

std::optional<IndexRange> RangeOrReply(CommandContext& ctx, Args args) {
  const std::optional<uint64_t> first = ArrayIndexOrReply(ctx, args[2]);
  if (!first) return std::nullopt;
  const std::optional<uint64_t> last = ArrayIndexOrReply(ctx, args[3]);
  if (!last) return std::nullopt;
  return IndexRange{*first, *last};
}

void ReplyAverage(Reply& reply, std::string_view name, uint64_t sum, uint64_t count) {
  reply.Bulk(name);
  reply.Double(count == 0 ? 0 : static_cast<double>(sum) / static_cast<double>(count));
}

void ReplyShape(Reply& reply, const Array::Shape& shape) {
  reply.Bulk("dense-slices");
  ReplyUnsigned(reply, shape.dense_slices);
  reply.Bulk("sparse-slices");
  ReplyUnsigned(reply, shape.sparse_slices);
  ReplyAverage(reply, "avg-dense-size", shape.dense_cells, shape.dense_slices);
  ReplyAverage(reply, "avg-dense-fill", shape.dense_elements, shape.dense_cells);
  ReplyAverage(reply, "avg-sparse-size", shape.sparse_cells, shape.sparse_slices);
}

}  // namespace

std::optional<uint64_t> ArrayIndexOrReply(CommandContext& ctx, std::string_view word,
                                          uint64_t max) {
  const std::optional<uint64_t> index = ParseIndex(word, max);
  if (!index) ctx.reply().Error(kInvalidIndex);
  return index;
}

std::optional<uint64_t> ArrayLimitOrReply(CommandContext& ctx, std::string_view word) {
  const std::optional<int64_t> limit = IntegerOrReply(ctx, word);
  if (!limit) return std::nullopt;
  if (*limit > 0) return static_cast<uint64_t>(*limit);
  ctx.reply().Error(kLimitNotPositive);
  return std::nullopt;
}

void ReplyUnsigned(Reply& reply, uint64_t value) {
  if (value <= INT64_MAX) return reply.Integer(static_cast<int64_t>(value));
  char digits[kInt64TextMax];
  reply.BigNumber({digits, FormatUint64(value, digits)});
}

void ReplyElement(Reply& reply, const Array* array, uint64_t index) {
  ArrayText scratch;
  const std::optional<std::string_view> text =
      array == nullptr ? std::nullopt : array->Get(index, scratch);
  if (!text) return reply.Null();
  reply.Bulk(*text);
}

// ARGET key index: nil if nothing is there.
void ArGet(CommandContext& ctx, Args args) {
  const Array* array;
  if (!FindObject(ctx, ctx.Key(1), &array)) return;
  const std::optional<uint64_t> index = ArrayIndexOrReply(ctx, args[2]);
  if (index) ReplyElement(ctx.reply(), array, *index);
}

// ARMGET key index [index ...]
void ArMGet(CommandContext& ctx, Args args) {
  const Array* array;
  if (!FindObject(ctx, ctx.Key(1), &array)) return;
  std::vector<uint64_t> indices;
  for (const std::string_view word : args.subspan(2)) {
    const std::optional<uint64_t> index = ArrayIndexOrReply(ctx, word);
    if (!index) return;
    indices.push_back(*index);
  }
  ctx.reply().Array(indices.size());
  for (const uint64_t index : indices) ReplyElement(ctx.reply(), array, index);
}

// ARGETRANGE key start end: all that is there, and nil where nothing is; backwards if the end comes
// first.
void ArGetRange(CommandContext& ctx, Args args) {
  const std::optional<IndexRange> range = RangeOrReply(ctx, args);
  if (!range) return;
  const Array* array;
  if (!FindObject(ctx, ctx.Key(1), &array)) return;
  const auto [first, last] = *range;
  const uint64_t distance = first <= last ? last - first : first - last;
  if (distance >= kRangeMax) return ctx.reply().Error(kRangeTooLong);
  Reply& reply = ctx.reply();
  reply.Array(distance + 1);
  uint64_t replied = 0;
  if (array != nullptr) {
    array->Walk(first, last, [&](uint64_t index, std::string_view text) {
      const uint64_t place = first <= last ? index - first : first - index;
      for (; replied < place; ++replied) reply.Null();
      reply.Bulk(text);
      ++replied;
      return true;
    });
  }
  for (; replied <= distance; ++replied) reply.Null();
}

// ARSCAN key start end [LIMIT limit]: what is there, with its indices.
void ArScan(CommandContext& ctx, Args args) {
  const std::optional<IndexRange> range = RangeOrReply(ctx, args);
  if (!range) return;
  uint64_t limit = UINT64_MAX;
  if (args.size() > 4) {
    if (args.size() != 6) return ctx.reply().Error(WrongArity(ctx.command().full_name()));
    if (!EqualsIgnoreCase(args[4], "LIMIT")) return ctx.reply().Error(errors::kSyntax);
    const std::optional<uint64_t> given = ArrayLimitOrReply(ctx, args[5]);
    if (!given) return;
    limit = *given;
  }
  const Array* array;
  if (!FindObject(ctx, ctx.Key(1), &array)) return;
  if (array == nullptr) return ctx.reply().EmptyArray();
  Reply& reply = ctx.reply();
  const Reply::Deferred list = reply.DeferArray();
  uint64_t count = 0;
  array->Walk(range->first, range->last, [&](uint64_t index, std::string_view text) {
    reply.Array(2);
    ReplyUnsigned(reply, index);
    reply.Bulk(text);
    return ++count < limit;
  });
  reply.Finish(list, count);
}

// ARLEN key: one more than the greatest index in use.
void ArLen(CommandContext& ctx, Args) {
  const Array* array;
  if (!FindObject(ctx, ctx.Key(1), &array)) return;
  ReplyUnsigned(ctx.reply(), array == nullptr ? 0 : array->length());
}

// ARCOUNT key: how many elements there are.
void ArCount(CommandContext& ctx, Args) {
  const Array* array;
  if (!FindObject(ctx, ctx.Key(1), &array)) return;
  ReplyUnsigned(ctx.reply(), array == nullptr ? 0 : array->count());
}

// ARINFO key [FULL]
void ArInfo(CommandContext& ctx, Args args) {
  const bool full = args.size() == 3 && EqualsIgnoreCase(args[2], "FULL");
  if (args.size() > 2 && !full) return ctx.reply().Error(errors::kSyntax);
  const Array* array;
  if (!FindObject(ctx, ctx.Key(1), &array)) return;
  if (array == nullptr) return ctx.reply().Error(errors::kNoSuchKey);
  const std::pair<std::string_view, uint64_t> fields[] = {
      {"count", array->count()},
      {"len", array->length()},
      {"next-insert-index", array->next() == UINT64_MAX ? 0 : array->next()},
      {"slices", array->slice_count()},
      // The slices stand in a tree, which has one entry for each and none above them.
      {"directory-size", array->slice_count()},
      {"super-dir-entries", 0},
      {"slice-size", Array::kSliceIndices},
  };
  constexpr size_t kShapeFields = 5;
  Reply& reply = ctx.reply();
  reply.Map(std::size(fields) + (full ? kShapeFields : 0));
  for (const auto& [name, value] : fields) {
    reply.Bulk(name);
    ReplyUnsigned(reply, value);
  }
  if (full) ReplyShape(reply, array->shape());
}

}  // namespace slotmesh::node

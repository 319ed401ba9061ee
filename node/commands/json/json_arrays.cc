// The commands that change arrays.
#include <algorithm>
#include <optional>

#include "node/commands/common/lookup.h"
#include "node/commands/json/json_handlers.h"
#include "node/commands/json/json_update.h"
#include "node/json/limits.h"
#include "slots/base/strings.h"

namespace slotmesh::node::json {
namespace {

using Values = absl::InlinedVector<Value, 4>;

// Without an index, the values go to the end.
void InsertValues(CommandContext& ctx, std::string_view path, std::optional<int64_t> index,
                  Args texts) {
  Values values(texts.size());
  size_t bytes = 0;
  size_t depth = 0;
  for (size_t i = 0; i < texts.size(); ++i) {
    if (!ParseValue(ctx, texts[i], &values[i])) return;
    bytes += kCellBytesMax + values[i].bytes();
    depth = std::max(depth, 1 + DepthOf(values[i].view()));
  }
  const auto index_in = [&](View array) {
    const int64_t given = index.value_or(array.size());
    return given < 0 ? given + array.size() : given;
  };
  Update update(ctx, path);
  if (!update.Open(&View::is_array, kNoArray) || !update.Admit(bytes)) return;
  for (const Update::Target& target : update.targets()) {
    const int64_t at = index_in(target.value);
    if (at < 0 || at > target.value.size()) return ctx.reply().Error("index out of bounds");
    if (target.location.size() + depth > kDepthMax) return ctx.reply().Error(kTooDeep);
  }
  update.Apply([&](Value& root, Update::Target& target) {
    const bool is_last = &target == &update.targets().back();
    Values copies(is_last ? 0 : values.size());
    for (size_t i = 0; i < copies.size(); ++i) copies[i] = Value::CopyOf(values[i].view());
    target.result = Value::OfInteger(target.value.size() + values.size());
    Insert(root, target.location, index_in(target.value),
           absl::MakeSpan(is_last ? values : copies));
  });
  update.ReplyResults(ReplyFormat::kExpand);
}

}  // namespace

void ArrAppend(CommandContext& ctx, Args args) {
  if (args.size() > 3 || RefuseArity(ctx)) InsertValues(ctx, args[2], {}, args.subspan(3));
}

void ArrInsert(CommandContext& ctx, Args args) {
  int64_t index = 0;
  if (ParseIndex(ctx, args[3], &index)) InsertValues(ctx, args[2], index, args.subspan(4));
}

void ArrPop(CommandContext& ctx, Args args) {
  const bool has_format = args.size() > 3 && EqualsIgnoreCase(args[2], "FORMAT");
  const Args words = args.subspan(has_format ? 4 : 2);
  ReplyFormat format = ReplyFormat::kText;
  int64_t index = -1;
  // The connection of a copy speaks RESP2, and nobody reads its replies.
  if (has_format && !IsFromAnotherCopy(ctx.origin()) &&
      !ParseReplyFormat(ctx, args[3], "STRINGS", &format)) {
    return;
  }
  if (words.size() > 1 && !ParseIndex(ctx, words[1], &index)) return;
  Update update(ctx, PathOrRoot(words, 0));
  if (update.legacy() && format != ReplyFormat::kText)
    return ctx.reply().Error("-Legacy paths are supported only with FORMAT STRINGS");
  if (!update.Open(&View::is_array, kNoArray)) return;
  update.Apply([&](Value& root, Update::Target& target) {
    if (target.value.size() == 0) return;
    const uint32_t position = ClampIndex(index, target.value.size());
    target.result = Value::CopyOf(target.value.At(position));
    Erase(root, target.location, {{position, 1}});
  });
  update.ReplyResults(format);
}

void ArrTrim(CommandContext& ctx, Args args) {
  int64_t start = 0;
  int64_t stop = 0;
  if (!ParseIndex(ctx, args[3], &start) || !ParseIndex(ctx, args[4], &stop)) return;
  Update update(ctx, args[2]);
  if (!update.Open(&View::is_array, kNoArray)) return;
  update.Apply([&](Value& root, Update::Target& target) {
    const uint32_t size = target.value.size();
    const bool keeps_none = size == 0 || start >= size;
    const uint32_t first = keeps_none ? 0 : ClampIndex(start, size);
    const uint32_t end = keeps_none ? 0 : std::max(first, ClampIndex(stop, size) + 1);
    if (end - first < size) Erase(root, target.location, {{0, first}, {end, size - end}});
    target.result = Value::OfInteger(end - first);
  });
  update.ReplyResults(ReplyFormat::kExpand);
}

}  // namespace slotmesh::node::json

// What goes by an array's cursor: ARINSERT, ARRING, ARSEEK, ARNEXT, ARLASTITEMS.
#include <algorithm>

#include "node/commands/arrays/arrays_handlers.h"
#include "node/commands/common/lookup.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kInsertOverflow = "ERR insert index overflow";
constexpr std::string_view kInvalidSize = "ERR invalid size";
constexpr std::string_view kSizeNotPositive = "ERR size must be positive";
constexpr std::string_view kInvalidCount = "ERR invalid COUNT";

}  // namespace

// ARINSERT key value [value ...]: the index of the last one.
void ArInsert(CommandContext& ctx, Args args) {
  const Args values = args.subspan(2);
  ChangeArray(ctx, "arinsert", values.size(), [&](Array& array) {
    if (array.Insert(values)) {
      ReplyUnsigned(ctx.reply(), array.next() - 1);
      return true;
    }
    ctx.reply().Error(kInsertOverflow);
    return false;
  });
}

// ARRING key size value [value ...]: the index of the last one, which is below the size.
void ArRing(CommandContext& ctx, Args args) {
  const std::optional<int64_t> size = IntegerOrReply(ctx, args[2], kInvalidSize);
  if (!size) return;
  if (*size <= 0) return ctx.reply().Error(kSizeNotPositive);
  const Args values = args.subspan(3);
  ChangeArray(ctx, "arring", values.size(), [&](Array& array) {
    array.InsertIntoRing(static_cast<uint64_t>(*size), values);
    ReplyUnsigned(ctx.reply(), array.next() - 1);
    return true;
  });
}

// ARSEEK key index: 0 without an array.
void ArSeek(CommandContext& ctx, Args args) {
  // One more than there are indices: then none is left.
  const std::optional<uint64_t> next = ArrayIndexOrReply(ctx, args[2], UINT64_MAX);
  if (!next) return;
  const HashedKey key = ctx.Key(1);
  EntryRef ref;
  Array* array;
  if (!FindObjectToWrite(ctx, key, &ref, &array)) return;
  ctx.reply().Integer(array == nullptr ? 0 : 1);
  if (array == nullptr) return;
  array->Seek(*next);
  ctx.db().SignalModified(key);
  ctx.Notify(kNotifyArray, "arseek", key.bytes);
  ctx.MarkChanged();
}

// ARNEXT key: where ARINSERT goes on; nil if no index is left.
void ArNext(CommandContext& ctx, Args) {
  const Array* array;
  if (!FindObject(ctx, ctx.Key(1), &array)) return;
  const uint64_t next = array == nullptr ? 0 : array->next();
  if (next > Array::kIndexMax) return ctx.reply().Null();
  ReplyUnsigned(ctx.reply(), next);
}

// ARLASTITEMS key count [REV]: what was inserted last, the newest at the end; or first, with REV.
void ArLastItems(CommandContext& ctx, Args args) {
  const std::optional<int64_t> count = IntegerOrReply(ctx, args[2], kInvalidCount);
  if (!count) return;
  if (*count <= 0) return ctx.reply().EmptyArray();
  if (args.size() > 4) return ctx.reply().Error(WrongArity(ctx.command().full_name()));
  const bool newest_first = args.size() == 4;
  if (newest_first && !EqualsIgnoreCase(args[3], "REV")) return ctx.reply().Error(errors::kSyntax);
  const Array* array;
  if (!FindObject(ctx, ctx.Key(1), &array)) return;
  if (array == nullptr) return ctx.reply().EmptyArray();
  const uint64_t items = std::min(static_cast<uint64_t>(*count), array->count());
  const uint64_t length = array->length();
  ctx.reply().Array(items);
  for (uint64_t i = 0; i < items; ++i) {
    const uint64_t back = newest_first ? i : items - 1 - i;
    ReplyElement(ctx.reply(), array, array->IndexInserted(back, length));
  }
}

}  // namespace slotmesh::node

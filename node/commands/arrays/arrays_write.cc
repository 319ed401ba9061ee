// ARSET, ARMSET, ARDEL, ARDELRANGE.
#include <memory>
#include <utility>
#include <vector>

#include "node/commands/arrays/arrays_handlers.h"
#include "node/commands/common/lookup.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kIndexOverflow = "ERR array index overflow";

// The indices in these words, of which every `step`th is one; nothing with the error replied.
std::optional<std::vector<uint64_t>> IndicesOrReply(CommandContext& ctx, Args words, size_t step) {
  std::vector<uint64_t> indices;
  indices.reserve(words.size() / step);
  for (size_t at = 0; at < words.size(); at += step) {
    const std::optional<uint64_t> index = ArrayIndexOrReply(ctx, words[at]);
    if (!index) return std::nullopt;
    indices.push_back(*index);
  }
  return indices;
}

// Has `remove` remove elements, and replies how many it says it has.
void RemoveElements(CommandContext& ctx, std::string_view event,
                    absl::FunctionRef<uint64_t(Array&)> remove) {
  const HashedKey key = ctx.Key(1);
  EntryRef ref;
  Array* array;
  if (!FindObjectToWrite(ctx, key, &ref, &array)) return;
  const uint64_t removed = array == nullptr ? 0 : remove(*array);
  ReplyUnsigned(ctx.reply(), removed);
  if (removed == 0) return;
  ctx.Notify(kNotifyArray, event, key.bytes);
  if (array->empty()) {
    DeleteEmptied(ctx, key);
  } else {
    ctx.db().SignalModified(key);
  }
  ctx.MarkChanged(static_cast<int64_t>(removed));
}

}  // namespace

void ChangeArray(CommandContext& ctx, std::string_view event, size_t changes,
                 absl::FunctionRef<bool(Array&)> change) {
  const HashedKey key = ctx.Key(1);
  EntryRef ref;
  Array* array;
  if (!FindObjectToWrite(ctx, key, &ref, &array)) return;
  if (array != nullptr) {
    if (!change(*array)) return;
    ctx.db().SignalModified(key);
  } else {
    auto fresh = std::make_unique<Array>();
    if (!change(*fresh)) return;
    InsertObject(ctx, key, fresh.release());
  }
  ctx.Notify(kNotifyArray, event, key.bytes);
  ctx.MarkChanged(static_cast<int64_t>(changes));
}

// ARSET key index value [value ...]: to this index and those behind it. How many of them were
// unused.
void ArSet(CommandContext& ctx, Args args) {
  const std::optional<uint64_t> first = ArrayIndexOrReply(ctx, args[2]);
  if (!first) return;
  const Args values = args.subspan(3);
  if (values.size() - 1 > Array::kIndexMax - *first) return ctx.reply().Error(kIndexOverflow);
  ChangeArray(ctx, "arset", values.size(), [&](Array& array) {
    int64_t added = 0;
    for (size_t i = 0; i < values.size(); ++i) added += array.Set(*first + i, values[i]);
    ctx.reply().Integer(added);
    return true;
  });
}

// ARMSET key index value [index value ...]
void ArMSet(CommandContext& ctx, Args args) {
  const Args pairs = args.subspan(2);
  if (pairs.size() % 2 != 0) return ctx.reply().Error(WrongArity(ctx.command().full_name()));
  const std::optional<std::vector<uint64_t>> indices = IndicesOrReply(ctx, pairs, 2);
  if (!indices) return;
  ChangeArray(ctx, "armset", indices->size(), [&](Array& array) {
    int64_t added = 0;
    for (size_t i = 0; i < indices->size(); ++i)
      added += array.Set((*indices)[i], pairs[2 * i + 1]);
    ctx.reply().Integer(added);
    return true;
  });
}

// ARDEL key index [index ...]: how many were in use.
void ArDel(CommandContext& ctx, Args args) {
  const std::optional<std::vector<uint64_t>> indices = IndicesOrReply(ctx, args.subspan(2), 1);
  if (!indices) return;
  RemoveElements(ctx, "ardel", [&](Array& array) {
    uint64_t removed = 0;
    for (const uint64_t index : *indices) removed += array.Delete(index);
    return removed;
  });
}

// ARDELRANGE key start end [start end ...]
void ArDelRange(CommandContext& ctx, Args args) {
  const Args bounds = args.subspan(2);
  if (bounds.size() % 2 != 0) return ctx.reply().Error(WrongArity(ctx.command().full_name()));
  const std::optional<std::vector<uint64_t>> indices = IndicesOrReply(ctx, bounds, 1);
  if (!indices) return;
  RemoveElements(ctx, "ardelrange", [&](Array& array) {
    uint64_t removed = 0;
    for (size_t i = 0; i < indices->size(); i += 2) {
      removed += array.DeleteRange((*indices)[i], (*indices)[i + 1]);
    }
    return removed;
  });
}

}  // namespace slotmesh::node

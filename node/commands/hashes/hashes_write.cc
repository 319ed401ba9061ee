// Hash commands that set, change and remove fields.
#include <cmath>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/commands/common/lookup.h"
#include "node/commands/hashes/field_fate.h"
#include "node/commands/hashes/hash_change.h"
#include "node/commands/hashes/hashes_handlers.h"

namespace slotmesh::node {
namespace {

// Sets fields and values from word 2 on. Returns how many fields are new; nothing with the error
// replied.
std::optional<int64_t> SetFields(CommandContext& ctx, Args args) {
  if (args.size() % 2 != 0) {
    ctx.reply().Error(WrongArity(ctx.command().full_name()));
    return std::nullopt;
  }
  const HashedKey key = ctx.Key(1);
  HashChange change(ctx, key);
  if (!change.Find()) return std::nullopt;
  const size_t pairs = args.size() / 2 - 1;
  change.Make(pairs);
  int64_t added = 0;
  for (size_t i = 2; i < args.size(); i += 2) added += change.Put(args[i], args[i + 1], {});
  change.Commit({"hset"}, {args.subspan(2), 2});
  ctx.MarkChanged(static_cast<int64_t>(pairs));
  return added;
}

// Ends the change of the field in word 2. (Where a field that has expired, but that copies still
// have, was taken for absent, the caller has given an effect that sets it there.)
void EndChange(CommandContext& ctx, HashChange& change, Args args, std::string_view event) {
  change.Commit({event}, {args.subspan(2, 1)});
  ctx.MarkChanged();
}

}  // namespace

// HSET key field value ...: how many fields are new.
void HSet(CommandContext& ctx, Args args) {
  const std::optional<int64_t> added = SetFields(ctx, args);
  if (added) ctx.reply().Integer(*added);
}

// HMSET key field value ...
void HMSet(CommandContext& ctx, Args args) {
  if (SetFields(ctx, args)) ctx.reply().Ok();
}

// HSETNX key field value: 1 if the field was absent and is set.
void HSetNx(CommandContext& ctx, Args args) {
  const HashedKey key = ctx.Key(1);
  HashChange change(ctx, key);
  if (!change.Find()) return;
  if (change.hash() != nullptr && change.hash()->Contains(args[2], change.clock())) {
    return ctx.reply().Integer(0);
  }
  change.Make();
  change.Put(args[2], args[3], {});
  if (change.had_expiring() && ctx.wants_effects()) {
    ctx.Effect({"HSET", key.bytes, args[2], args[3]});
  }
  EndChange(ctx, change, args, "hset");
  ctx.reply().Integer(1);
}

// HDEL key field ...: how many were there.
void HDel(CommandContext& ctx, Args args) {
  const HashedKey key = ctx.Key(1);
  HashChange change(ctx, key);
  if (!change.Find()) return;
  std::vector<std::string_view> removed;
  for (size_t i = 2; change.hash() != nullptr && i < args.size(); ++i) {
    if (change.Remove(args[i])) removed.push_back(args[i]);
  }
  ctx.reply().Integer(static_cast<int64_t>(removed.size()));
  AnnounceFate(ctx, change, key, FieldFate::kDelete, kNoExpiry, removed);
}

// HINCRBY key field increment: the new value.
void HIncrBy(CommandContext& ctx, Args args) {
  const std::optional<int64_t> increment = IntegerOrReply(ctx, args[3]);
  if (!increment) return;
  const HashedKey key = ctx.Key(1);
  HashChange change(ctx, key);
  if (!change.Find()) return;
  Hash::Scratch scratch;
  Hash::Pair old;
  int64_t value = 0;
  const bool found =
      change.hash() != nullptr && change.hash()->Find(args[2], change.clock(), scratch, &old);
  if (found) {
    const std::optional<int64_t> parsed = IntegerOrReply(ctx, old.value, errors::kHashNotInteger);
    if (!parsed) return;
    value = *parsed;
  }
  if (__builtin_add_overflow(value, *increment, &value)) {
    return ctx.reply().Error(errors::kIncrOverflow);
  }
  change.Make();
  const IntegerWord text(value);
  change.Put(args[2], text, {.keep_expiry = true});
  if (!found && change.had_expiring() && ctx.wants_effects()) {
    ctx.Effect({"HSET", key.bytes, args[2], text});
  }
  EndChange(ctx, change, args, "hincrby");
  ctx.reply().Integer(value);
}

// HINCRBYFLOAT key field increment: the new value. Copies get it as it is, so that they need not
// agree on arithmetic.
void HIncrByFloat(CommandContext& ctx, Args args) {
  const std::optional<long double> increment = ParseLongDouble(args[3]);
  if (!increment) return ctx.reply().Error(errors::kNotFloat);
  if (!std::isfinite(*increment)) return ctx.reply().Error("ERR value is NaN or Infinity");
  const HashedKey key = ctx.Key(1);
  HashChange change(ctx, key);
  if (!change.Find()) return;
  Hash::Scratch scratch;
  Hash::Pair old;
  long double value = 0;
  if (change.hash() != nullptr && change.hash()->Find(args[2], change.clock(), scratch, &old)) {
    const std::optional<long double> parsed = ParseLongDouble(old.value);
    if (!parsed) return ctx.reply().Error(errors::kHashNotFloat);
    value = *parsed;
  }
  value += *increment;
  if (!std::isfinite(value)) return ctx.reply().Error(errors::kIncrNan);
  const bool expires = old.expiry != kNoExpiry;
  change.Make();
  const std::string text = LongDoubleText(value);
  change.Put(args[2], text, {.keep_expiry = true});
  if (ctx.wants_effects()) {
    if (expires) {
      ctx.Effect({"HSETEX", key.bytes, "KEEPTTL", "FIELDS", "1", args[2], text});
    } else {
      ctx.Effect({"HSET", key.bytes, args[2], text});
    }
  }
  EndChange(ctx, change, args, "hincrbyfloat");
  ctx.reply().Bulk(text);
}

}  // namespace slotmesh::node

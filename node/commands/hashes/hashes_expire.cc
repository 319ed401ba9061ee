// Hash commands about when fields expire.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "node/commands/common/expiry_option.h"
#include "node/commands/common/lookup.h"
#include "node/commands/hashes/field_fate.h"
#include "node/commands/hashes/hash_change.h"
#include "node/commands/hashes/hash_words.h"
#include "node/commands/hashes/hashes_handlers.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// What is replied for a field.
constexpr int64_t kAbsent = -2;
constexpr int64_t kNoExpiryThere = -1;
constexpr int64_t kConditionFailed = 0;
constexpr int64_t kDone = 1;
constexpr int64_t kDeleted = 2;

// `base` is what word 2 counts from: now, or 0 for a point in time.
void ExpireFields(CommandContext& ctx, Args args, TimeUnit unit, UnixMillis base) {
  const Args behind_time = args.subspan(3);
  const auto fields =
      std::find_if(behind_time.begin(), behind_time.end(),
                   [](std::string_view word) { return EqualsIgnoreCase(word, "FIELDS"); });
  ExpireCondition condition;
  // A wrong option is named before anything is said of the numbers.
  if (fields != behind_time.end() &&
      !ParseExpireCondition(ctx, behind_time.first(fields - behind_time.begin()), &condition)) {
    return;
  }
  const std::optional<FieldWords> words = FieldWordsOrReply(ctx, args, 3, 1);
  if (!words) return;
  const std::optional<UnixMillis> when = FieldExpiryOrReply(ctx, args[2], unit, base);
  if (!when) return;
  const HashedKey key = ctx.Key(1);
  HashChange change(ctx, key);
  if (!change.Find()) return;
  const FieldFate fate = IsPast(ctx, *when) ? FieldFate::kExpired : FieldFate::kExpire;
  std::vector<std::string_view> changed;
  Hash::Scratch scratch;
  ctx.reply().Array(words->fields.size());
  for (const std::string_view field : words->fields) {
    Hash::Pair pair;
    if (change.hash() == nullptr || !change.hash()->Find(field, change.clock(), scratch, &pair)) {
      ctx.reply().Integer(kAbsent);
    } else if (!condition.Holds(pair.expiry, *when)) {
      ctx.reply().Integer(kConditionFailed);
    } else {
      ApplyFate(change, pair, field, fate, *when);
      changed.push_back(field);
      ctx.reply().Integer(fate == FieldFate::kExpired ? kDeleted : kDone);
    }
  }
  AnnounceFate(ctx, change, key, fate, *when, changed);
}

// Replies for each field its expiry as `shown` gives it.
template <typename Shown>
void ReplyExpiries(CommandContext& ctx, Args args, Shown shown) {
  if (!EqualsIgnoreCase(args[2], "FIELDS")) return ctx.reply().Error(errors::kSyntax);
  const std::optional<FieldWords> words = FieldWordsOrReply(ctx, args, 2, 1);
  if (!words) return;
  const Hash* hash;
  if (!FindObject(ctx, ctx.Key(1), &hash)) return;
  const FieldClock clock = FieldClockOf(ctx);
  Hash::Scratch scratch;
  ctx.reply().Array(words->fields.size());
  for (const std::string_view field : words->fields) {
    Hash::Pair pair;
    if (hash == nullptr || !hash->Find(field, clock, scratch, &pair)) {
      ctx.reply().Integer(kAbsent);
    } else {
      ctx.reply().Integer(pair.expiry == kNoExpiry ? kNoExpiryThere : shown(pair.expiry));
    }
  }
}

}  // namespace

// HEXPIRE key seconds [NX | XX | GT | LT] FIELDS n field ...: for each field whether it was set.
void HExpire(CommandContext& ctx, Args args) {
  ExpireFields(ctx, args, TimeUnit::kSeconds, ctx.now_ms());
}
void HPExpire(CommandContext& ctx, Args args) {
  ExpireFields(ctx, args, TimeUnit::kMillis, ctx.now_ms());
}
void HExpireAt(CommandContext& ctx, Args args) { ExpireFields(ctx, args, TimeUnit::kSeconds, 0); }
void HPExpireAt(CommandContext& ctx, Args args) { ExpireFields(ctx, args, TimeUnit::kMillis, 0); }

// HPERSIST key FIELDS n field ...
void HPersist(CommandContext& ctx, Args args) {
  if (!EqualsIgnoreCase(args[2], "FIELDS")) return ctx.reply().Error(errors::kSyntax);
  const std::optional<FieldWords> words = FieldWordsOrReply(ctx, args, 2, 1);
  if (!words) return;
  const HashedKey key = ctx.Key(1);
  HashChange change(ctx, key);
  if (!change.Find()) return;
  std::vector<std::string_view> persisted;
  Hash::Scratch scratch;
  ctx.reply().Array(words->fields.size());
  for (const std::string_view field : words->fields) {
    Hash::Pair pair;
    if (change.hash() == nullptr || !change.hash()->Find(field, change.clock(), scratch, &pair)) {
      ctx.reply().Integer(kAbsent);
    } else if (ApplyFate(change, pair, field, FieldFate::kPersist, kNoExpiry)) {
      persisted.push_back(field);
      ctx.reply().Integer(kDone);
    } else {
      ctx.reply().Integer(kNoExpiryThere);
    }
  }
  AnnounceFate(ctx, change, key, FieldFate::kPersist, kNoExpiry, persisted);
}

// HTTL key FIELDS n field ...: for each field the time that is left.
void HTtl(CommandContext& ctx, Args args) {
  ReplyExpiries(ctx, args, [&](UnixMillis at) {
    return RoundToSeconds(std::max<int64_t>(0, at - ctx.now_ms()));
  });
}
void HPTtl(CommandContext& ctx, Args args) {
  ReplyExpiries(ctx, args, [&](UnixMillis at) { return std::max<int64_t>(0, at - ctx.now_ms()); });
}
// HEXPIRETIME key FIELDS n field ...: for each field the point in time.
void HExpireTime(CommandContext& ctx, Args args) { ReplyExpiries(ctx, args, &RoundToSeconds); }
void HPExpireTime(CommandContext& ctx, Args args) {
  ReplyExpiries(ctx, args, [](UnixMillis at) { return at; });
}

}  // namespace slotmesh::node

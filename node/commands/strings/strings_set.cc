// String commands that set whole values: SET and its older forms.
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "node/commands/common/expiry_option.h"
#include "node/commands/common/lookup.h"
#include "node/commands/common/prefetch.h"
#include "node/commands/common/string_comparison.h"
#include "node/commands/strings/string_reply.h"
#include "node/commands/strings/strings_handlers.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

struct SetRequest {
  std::string_view value;
  bool if_absent = false;   // NX
  bool if_present = false;  // XX
  StringComparison comparison = {};
  bool get = false;
  bool keep_ttl = false;
  ExpiryOption expiry = {};

  bool has_condition() const { return if_absent || if_present || comparison; }
};

// What stands behind the value. False for a syntax error.
bool ParseSetOptions(Args options, SetRequest* request) {
  for (size_t i = 0; i < options.size(); ++i) {
    const std::string_view word = options[i];
    const bool has_value = i + 1 < options.size();
    const ExpiryOption::Kind kind = ExpiryOption::KindOf(word);
    if (EqualsIgnoreCase(word, "NX") && !request->if_present && !request->comparison) {
      request->if_absent = true;
    } else if (EqualsIgnoreCase(word, "XX") && !request->if_absent && !request->comparison) {
      request->if_present = true;
    } else if (EqualsIgnoreCase(word, "GET")) {
      request->get = true;
    } else if (EqualsIgnoreCase(word, "KEEPTTL") && !request->expiry) {
      request->keep_ttl = true;
    } else if (kind != ExpiryOption::Kind::kNone && has_value && !request->keep_ttl &&
               (!request->expiry || request->expiry.kind == kind)) {
      request->expiry = {kind, options[++i]};
    } else {
      const StringComparison::Kind comparison = StringComparison::KindOf(word);
      if (comparison == StringComparison::Kind::kNone || !has_value || request->has_condition()) {
        return false;
      }
      request->comparison = {comparison, options[++i]};
    }
  }
  return true;
}

bool ConditionHolds(const SetRequest& request, const EntryRef& ref) {
  if (request.if_absent) return !ref;
  if (request.if_present) return static_cast<bool>(ref);
  if (!request.comparison) return true;
  if (!ref) return !request.comparison.wants_equal();
  IntText scratch;
  return request.comparison.Holds(ref->string_bytes(scratch));
}

void ReplyOldValue(CommandContext& ctx, const EntryRef& ref) {
  if (!ref) return ctx.reply().Null();
  ReplyString(ctx.reply(), *ref);
}

// Tells everyone of a value that SET or a relative has set. With an expiry copies get it as a point
// in time; GET and comparisons, which not all of them may know, are left out for them.
void AnnounceSet(CommandContext& ctx, std::string_view key, const SetRequest& request,
                 UnixMillis expiry) {
  ctx.MarkChanged();
  ctx.Notify(kNotifyString, "set", key);
  if (request.expiry) ctx.Notify(kNotifyGeneric, "expire", key);
  if (!ctx.wants_effects()) return;
  // What a copy can take as it is goes as it is.
  const bool relative = request.expiry && request.expiry.kind != ExpiryOption::Kind::kPxAt;
  if (!relative && !request.get && !request.comparison) return;
  if (request.expiry) {
    ctx.Effect({"SET", key, request.value, "PXAT", IntegerWord(expiry)});
  } else if (request.keep_ttl) {
    ctx.Effect({"SET", key, request.value, "KEEPTTL"});
  } else {
    ctx.Effect({"SET", key, request.value});
  }
}

// Returns the buffer into which the connection has read this word, or null.
StringBuffer* SourceOf(CommandContext& ctx, std::string_view word) {
  if (word.size() <= kEmbeddedValueMax) return nullptr;
  ClientHost* const host = ctx.client().host();
  return host == nullptr ? nullptr : host->BufferOf(word);
}

// What to reply besides values that GET asks for.
enum class SetReplyForm { kOkOrNull, kOneOrZero };

// What GET asks for, or the refusal of a condition. False if that was the reply and the value is
// not to be set.
bool ReplyBeforeSet(CommandContext& ctx, const SetRequest& request, const EntryRef& ref,
                    SetReplyForm how) {
  if ((request.get || request.comparison) && ref && !ref->is_string()) {
    ctx.reply().Error(errors::kWrongType);
    return false;
  }
  if (ref && !request.comparison.is_valid()) {
    ctx.reply().Error(StringComparison::kBadDigest);
    return false;
  }
  if (request.get) ReplyOldValue(ctx, ref);
  if (ConditionHolds(request, ref)) return true;
  if (request.get) return false;
  how == SetReplyForm::kOkOrNull ? ctx.reply().Null() : ctx.reply().Integer(0);
  return false;
}

// `reads`: the old value is replied, so that the look-up counts as that of GET.
EntryRef FindToSet(CommandContext& ctx, bool reads, const HashedKey& key) {
  if (reads) (void)FindForReading(ctx, key, ClientLookup(ctx));
  return ctx.db().FindWrite(key, ctx.now_ms());
}

// The value would be over as soon as it is set: nothing is left of the key.
void SetInPast(CommandContext& ctx, const SetRequest& request, const HashedKey& key) {
  const EntryRef ref = FindToSet(ctx, request.get, key);
  if (!ReplyBeforeSet(ctx, request, ref, SetReplyForm::kOkOrNull)) return;
  if (ref) DeleteExpired(ctx, key);
  if (!request.get) ctx.reply().Ok();
}

void SetValue(CommandContext& ctx, const SetRequest& request, SetReplyForm how) {
  const std::optional<UnixMillis> expiry = ExpiryOrReply(ctx, request.expiry);
  if (!expiry) return;
  const HashedKey key = ctx.Key(1);
  if (request.expiry && IsPast(ctx, *expiry)) [[unlikely]] {
    return SetInPast(ctx, request, key);
  }
  const Database::SetOptions options = {
      .expiry = *expiry, .keep_ttl = request.keep_ttl, .source = SourceOf(ctx, request.value)};
  if (!request.has_condition() && !request.get && !request.keep_ttl) {
    ctx.db().SetString(key, request.value, options, ctx.now_ms());
  } else {
    EntryRef ref = FindToSet(ctx, request.get, key);
    if (!ReplyBeforeSet(ctx, request, ref, how)) return;
    PutString(ctx, ref, key, request.value, options);
  }
  AnnounceSet(ctx, key.bytes, request, *expiry);
  if (request.get) return;
  return how == SetReplyForm::kOkOrNull ? ctx.reply().Ok() : ctx.reply().Integer(1);
}

}  // namespace

// SET key value [NX | XX | IFEQ value | IFNE value | IFDEQ digest | IFDNE digest] [GET] [EX s | PX
// ms | EXAT s | PXAT ms | KEEPTTL]
void SetCommand(CommandContext& ctx, Args args) {
  SetRequest request = {.value = args[2]};
  if (args.size() > 3 && !ParseSetOptions(args.subspan(3), &request)) {
    return ctx.reply().Error(errors::kSyntax);
  }
  SetValue(ctx, request, SetReplyForm::kOkOrNull);
}

// SETEX key seconds value
void SetEx(CommandContext& ctx, Args args) {
  SetValue(ctx, {.value = args[3], .expiry = {ExpiryOption::Kind::kEx, args[2]}},
           SetReplyForm::kOkOrNull);
}

// PSETEX key milliseconds value
void PSetEx(CommandContext& ctx, Args args) {
  SetValue(ctx, {.value = args[3], .expiry = {ExpiryOption::Kind::kPx, args[2]}},
           SetReplyForm::kOkOrNull);
}

// SETNX key value: 1 if it was set.
void SetNx(CommandContext& ctx, Args args) {
  SetValue(ctx, {.value = args[2], .if_absent = true}, SetReplyForm::kOneOrZero);
}

// GETSET key value: the old value.
void GetSet(CommandContext& ctx, Args args) {
  const HashedKey key = ctx.Key(1);
  EntryRef ref = FindToSet(ctx, /*reads=*/true, key);
  if (ref && !ref->is_string()) return ctx.reply().Error(errors::kWrongType);
  ReplyOldValue(ctx, ref);
  PutString(ctx, ref, key, args[2], {.source = SourceOf(ctx, args[2])});
  ctx.MarkChanged();
  ctx.Notify(kNotifyString, "set", key.bytes);
  if (ctx.wants_effects()) ctx.Effect({"SET", key.bytes, args[2]});
}

namespace {

// Sets the keys in words first, first + 2, ... to the word behind each.
void SetPairs(CommandContext& ctx, Args args, size_t first, Database::SetOptions options = {}) {
  ForEachKeyAhead(ctx, args, first, /*step=*/2, [&](const HashedKey& key, size_t word) {
    options.source = SourceOf(ctx, args[word + 1]);
    ctx.db().SetString(key, args[word + 1], options, ctx.now_ms());
    ctx.Notify(kNotifyString, "set", key.bytes);
    if (options.expiry != kNoExpiry) ctx.Notify(kNotifyGeneric, "expire", key.bytes);
  });
  ctx.MarkChanged(static_cast<int64_t>((args.size() - first) / 2));
}

// Whether each of these keys is there (`present`), or none.
bool AreAll(CommandContext& ctx, Args args, size_t first, bool present) {
  for (size_t i = first; i < args.size(); i += 2) {
    if (static_cast<bool>(ctx.db().FindWrite(ctx.Hash(args[i]), ctx.now_ms())) != present) {
      return false;
    }
  }
  return true;
}

bool ArePairs(CommandContext& ctx, Args args) {
  if (args.size() % 2 == 1) return true;
  ctx.reply().Error(WrongArity(ctx.command().full_name()));
  return false;
}

}  // namespace

// MSET key value ...
void MSet(CommandContext& ctx, Args args) {
  if (!ArePairs(ctx, args)) return;
  SetPairs(ctx, args, 1);
  ctx.reply().Ok();
}

// MSETNX key value ...: 1, or 0 (and nothing set) if any of the keys exists.
void MSetNx(CommandContext& ctx, Args args) {
  if (!ArePairs(ctx, args)) return;
  if (!AreAll(ctx, args, 1, /*present=*/false)) return ctx.reply().Integer(0);
  SetPairs(ctx, args, 1);
  ctx.reply().Integer(1);
}

namespace {

constexpr size_t kFirstCountedKey = 2;

// Copies, which may not know MSETEX, get commands that all know.
void JournalPairs(CommandContext& ctx, Args pairs, const Database::SetOptions& options) {
  if (!ctx.wants_effects()) return;
  const int slot = ctx.keyspace().cluster() ? ctx.Hash(pairs[kFirstCountedKey]).slot : kNoSlot;
  if (options.expiry == kNoExpiry && !options.keep_ttl) {
    std::vector<std::string_view> words(pairs.begin() + 1, pairs.end());
    words[0] = "MSET";
    return ctx.Effect(words, slot);
  }
  const IntegerWord at(options.expiry);
  for (size_t i = kFirstCountedKey; i < pairs.size(); i += 2) {
    const std::string_view words[] = {"SET", pairs[i], pairs[i + 1],
                                      options.keep_ttl ? "KEEPTTL" : "PXAT", at};
    ctx.Effect(Args(words, options.keep_ttl ? 4 : 5), slot);
  }
}

}  // namespace

// MSETEX numkeys key value ... [NX | XX] [EX s | PX ms | EXAT s | PXAT ms | KEEPTTL]: 1, or 0 (and
// nothing set) unless all keys are absent (NX) or present (XX).
void MSetEx(CommandContext& ctx, Args args) {
  int64_t count = 0;
  if (!IntegerInOrReply(ctx, args[1], 1, INT32_MAX, "ERR invalid numkeys value or out of range",
                        &count)) {
    return;
  }
  const size_t pair_words = 2 * static_cast<size_t>(count);
  SetRequest request;
  if (pair_words > args.size() - kFirstCountedKey ||
      !ParseSetOptions(args.subspan(kFirstCountedKey + pair_words), &request) || request.get ||
      request.comparison) {
    return ctx.reply().Error(errors::kSyntax);
  }
  const std::optional<UnixMillis> expiry = ExpiryOrReply(ctx, request.expiry);
  if (!expiry) return;
  const Args pairs = args.first(kFirstCountedKey + pair_words);
  if ((request.if_absent || request.if_present) &&
      !AreAll(ctx, pairs, kFirstCountedKey, request.if_present)) {
    return ctx.reply().Integer(0);
  }
  // With a time that has passed the keys are set all the same, and expire as any other.
  const Database::SetOptions options = {.expiry = *expiry, .keep_ttl = request.keep_ttl};
  SetPairs(ctx, pairs, kFirstCountedKey, options);
  JournalPairs(ctx, pairs, options);
  ctx.reply().Integer(1);
}

}  // namespace slotmesh::node

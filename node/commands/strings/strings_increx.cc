// INCREX: a counter with bounds and an expiry, in one step.
#include <cmath>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>

#include "node/commands/common/expiry_option.h"
#include "node/commands/common/lookup.h"
#include "node/commands/strings/strings_handlers.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

struct IncrExRequest {
  int64_t by_integer = 1;
  std::optional<long double> by_float;  // Then the value and its bounds are floats, too.
  std::optional<std::string_view> lower;
  std::optional<std::string_view> upper;
  bool saturate = false;
  ExpiryOption expiry;
  bool persist = false;
  bool only_first_expiry = false;  // ENX
};

template <typename Number>
constexpr bool kIsFloat = std::is_floating_point_v<Number>;

// Nothing, with the error replied, if the word is no such number.
template <typename Number>
std::optional<Number> NumberOrReply(CommandContext& ctx, std::string_view word,
                                    std::string_view what) {
  std::optional<Number> number;
  if constexpr (kIsFloat<Number>) {
    number = ParseLongDouble(word);
  } else {
    number = ParseInt64(word);
  }
  if (!number) {
    ctx.reply().Error(
        StrCat("ERR ", what,
               kIsFloat<Number> ? " is not a valid float" : " is not an integer or out of range"));
  }
  return number;
}

// False, with the error replied, if it is none.
bool ParseIncrement(CommandContext& ctx, bool is_float, std::string_view word,
                    IncrExRequest* request) {
  if (!is_float) {
    const std::optional<int64_t> by = NumberOrReply<int64_t>(ctx, word, "Increment");
    request->by_integer = by.value_or(0);
    return by.has_value();
  }
  request->by_float = NumberOrReply<long double>(ctx, word, "Increment");
  if (!request->by_float) return false;
  if (!std::isinf(*request->by_float)) return true;
  ctx.reply().Error("ERR BYFLOAT increment cannot be Infinity");
  return false;
}

// Each option may stand there once. False, with the error replied, if they are wrong.
bool ParseIncrEx(CommandContext& ctx, Args options, IncrExRequest* request) {
  bool has_increment = false;
  for (size_t i = 0; i < options.size(); ++i) {
    const std::string_view word = options[i];
    const bool has_value = i + 1 < options.size();
    const bool by_float = EqualsIgnoreCase(word, "BYFLOAT");
    const ExpiryOption::Kind kind = ExpiryOption::KindOf(word);
    if ((by_float || EqualsIgnoreCase(word, "BYINT")) && has_value && !has_increment) {
      has_increment = true;
      if (!ParseIncrement(ctx, by_float, options[++i], request)) return false;
    } else if (EqualsIgnoreCase(word, "LBOUND") && has_value && !request->lower) {
      request->lower = options[++i];
    } else if (EqualsIgnoreCase(word, "UBOUND") && has_value && !request->upper) {
      request->upper = options[++i];
    } else if (EqualsIgnoreCase(word, "SATURATE") && !request->saturate) {
      request->saturate = true;
    } else if (EqualsIgnoreCase(word, "ENX") && !request->only_first_expiry && !request->persist) {
      request->only_first_expiry = true;
    } else if (EqualsIgnoreCase(word, "PERSIST") && !request->persist && !request->expiry &&
               !request->only_first_expiry) {
      request->persist = true;
    } else if (kind != ExpiryOption::Kind::kNone && has_value && !request->expiry &&
               !request->persist) {
      request->expiry = {kind, options[++i]};
    } else {
      ctx.reply().Error(errors::kSyntax);
      return false;
    }
  }
  return true;
}

template <typename Number>
struct Bounds {
  Number lower = std::numeric_limits<Number>::lowest();
  Number upper = std::numeric_limits<Number>::max();
};

template <typename Number>
bool ParseBounds(CommandContext& ctx, const IncrExRequest& request, Bounds<Number>* bounds) {
  if (request.lower) {
    const std::optional<Number> lower = NumberOrReply<Number>(ctx, *request.lower, "LBOUND");
    if (!lower) return false;
    bounds->lower = *lower;
  }
  if (request.upper) {
    const std::optional<Number> upper = NumberOrReply<Number>(ctx, *request.upper, "UBOUND");
    if (!upper) return false;
    bounds->upper = *upper;
  }
  if (bounds->lower <= bounds->upper) return true;
  ctx.reply().Error("ERR LBOUND can't be greater than UBOUND");
  return false;
}

// False if the type cannot hold the result.
bool Add(int64_t a, int64_t b, int64_t* sum) { return !__builtin_add_overflow(a, b, sum); }
bool Add(long double a, long double b, long double* sum) {
  *sum = a + b;
  return std::isfinite(*sum);
}
bool SubtractChecked(int64_t a, int64_t b, int64_t* rest) {
  return !__builtin_sub_overflow(a, b, rest);
}
bool SubtractChecked(long double a, long double b, long double* rest) { return Add(a, -b, rest); }

// *value plus `by` where the bounds allow it, else the bound that is in the way. True if they do.
template <typename Number>
bool AddWithin(const Bounds<Number>& bounds, Number by, Number* value) {
  Number sum;
  const bool fits = Add(*value, by, &sum);
  const bool above = fits ? sum > bounds.upper : by > 0;
  const bool below = fits ? sum < bounds.lower : by < 0;
  *value = above ? bounds.upper : below ? bounds.lower : sum;
  return !above && !below;
}

// False, with the error replied, if the string is no number that can be added to.
template <typename Number>
bool ReadNumber(CommandContext& ctx, const EntryRef& ref, Number* value) {
  *value = 0;
  if (!ref) return true;
  IntText scratch;
  const std::optional<Number> number =
      NumberOrReply<Number>(ctx, ref->string_bytes(scratch), "value");
  if (!number) return false;
  *value = *number;
  if constexpr (kIsFloat<Number>) {
    if (std::isinf(*value)) ctx.reply().Error("ERR value cannot be Infinity");
    return !std::isinf(*value);
  }
  return true;
}

template <typename Number>
void ReplyChange(CommandContext& ctx, Number value, Number applied) {
  ctx.reply().Array(2);
  for (const Number number : {value, applied}) {
    if constexpr (kIsFloat<Number>) {
      ctx.reply().HumanDouble(number);
    } else {
      ctx.reply().Integer(number);
    }
  }
}

// Sets the key to the new value, with the expiry that is asked for, and tells everyone. Copies get
// what came of it.
void StoreNumber(CommandContext& ctx, EntryRef& ref, const HashedKey& key, std::string_view text,
                 const IncrExRequest& request, UnixMillis expiry) {
  const bool had_expiry = ref && ref->has_expiry();
  const bool expires = request.expiry && !(request.only_first_expiry && had_expiry);
  if (expires && IsPast(ctx, expiry)) {
    if (ref) DeleteExpired(ctx, key);
    return;
  }
  const bool keeps = !expires && !request.persist;
  PutString(ctx, ref, key, text,
            {.expiry = expires ? expiry : kNoExpiry, .keep_ttl = keeps, .in_place = true});
  ctx.MarkChanged();
  ctx.Notify(kNotifyString, request.by_float ? "incrbyfloat" : "incrby", key.bytes);
  if (expires) ctx.Notify(kNotifyGeneric, "expire", key.bytes);
  if (request.persist && had_expiry) ctx.Notify(kNotifyGeneric, "persist", key.bytes);
  if (!ctx.wants_effects()) return;
  if (expires) {
    ctx.Effect({"SET", key.bytes, text, "PXAT", IntegerWord(expiry)});
  } else if (keeps) {
    ctx.Effect({"SET", key.bytes, text, "KEEPTTL"});
  } else {
    ctx.Effect({"SET", key.bytes, text});
  }
}

template <typename Number>
void Increment(CommandContext& ctx, const IncrExRequest& request, Number by) {
  Bounds<Number> bounds;
  if (!ParseBounds(ctx, request, &bounds)) return;
  if (request.only_first_expiry && !request.expiry) {
    return ctx.reply().Error("ERR ENX flag requires an expiration");
  }
  const std::optional<UnixMillis> expiry = ExpiryOrReply(ctx, request.expiry);
  if (!expiry) return;
  const HashedKey key = ctx.Key(1);
  EntryRef ref;
  Number old;
  if (!FindStringToWrite(ctx, key, &ref) || !ReadNumber(ctx, ref, &old)) return;
  Number value = old;
  if (!AddWithin(bounds, by, &value) && !request.saturate) {
    return ReplyChange<Number>(ctx, old, 0);
  }
  Number applied;
  if (!SubtractChecked(value, old, &applied)) {
    return ctx.reply().Error(kIsFloat<Number> ? "ERR applied increment would be Infinity"
                                              : "ERR applied increment would overflow");
  }
  if constexpr (kIsFloat<Number>) {
    StoreNumber(ctx, ref, key, LongDoubleText(value), request, *expiry);
  } else {
    StoreNumber(ctx, ref, key, IntegerWord(value), request, *expiry);
  }
  ReplyChange(ctx, value, applied);
}

}  // namespace

// INCREX key [BYINT n | BYFLOAT x] [LBOUND n] [UBOUND n] [SATURATE] [EX s | PX ms | EXAT s |
// PXAT ms | PERSIST] [ENX]: the new value, and what was added. A sum outside the bounds changes
// nothing, or with SATURATE becomes the bound.
void IncrEx(CommandContext& ctx, Args args) {
  IncrExRequest request;
  if (!ParseIncrEx(ctx, args.subspan(2), &request)) return;
  if (request.by_float) return Increment(ctx, request, *request.by_float);
  Increment(ctx, request, request.by_integer);
}

}  // namespace slotmesh::node

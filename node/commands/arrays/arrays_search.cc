// ARGREP: the elements of a range that predicates are true of.
#include <string>
#include <utility>
#include <vector>

#include "node/commands/arrays/arrays_handlers.h"
#include "node/commands/common/lookup.h"
#include "node/types/array_search.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kTooManyPredicates = "ERR too many predicates, maximum is 250";
constexpr std::string_view kExpressionTooLong =
    "ERR regular expression is too long, maximum is 2048 bytes";
constexpr std::string_view kExpressionTooSlow = "ERR regular expression takes too long";
constexpr size_t kPredicatesMax = 250;
static_assert(RegularExpression::kPatternMax == 2048);

// An end of the range: an index, or nothing for the last one in use.
using Bound = std::optional<uint64_t>;

uint64_t IndexOf(const Bound& bound, const Array& array) {
  return bound.value_or(array.length() - 1);
}

struct GrepRequest {
  Bound first;
  Bound last;
  std::vector<TextPredicate> predicates;
  ArraySearch::Options options;
  bool with_values = false;
};

bool ParseBound(CommandContext& ctx, std::string_view word, Bound* bound) {
  if (word == "+") return true;
  *bound = word == "-" ? Bound(0) : ArrayIndexOrReply(ctx, word);
  return bound->has_value();
}

std::optional<TextPredicate::Kind> PredicateNamed(std::string_view word) {
  using Kind = TextPredicate::Kind;
  constexpr std::pair<std::string_view, Kind> kNames[] = {
      {"EXACT", Kind::kEqual},
      {"MATCH", Kind::kHas},
      {"GLOB", Kind::kGlob},
      {"RE", Kind::kExpression},
  };
  for (const auto& [name, kind] : kNames) {
    if (EqualsIgnoreCase(word, name)) return kind;
  }
  return std::nullopt;
}

bool AddPredicate(CommandContext& ctx, const TextPredicate& predicate, GrepRequest* request) {
  if (request->predicates.size() == kPredicatesMax) {
    ctx.reply().Error(kTooManyPredicates);
    return false;
  }
  if (predicate.kind == TextPredicate::Kind::kExpression &&
      predicate.text.size() > RegularExpression::kPatternMax) {
    ctx.reply().Error(kExpressionTooLong);
    return false;
  }
  request->predicates.push_back(predicate);
  return true;
}

bool ParseConditions(CommandContext& ctx, Args words, GrepRequest* request) {
  for (size_t i = 0; i < words.size(); ++i) {
    const bool has_value = i + 1 < words.size();
    const std::optional<TextPredicate::Kind> kind = PredicateNamed(words[i]);
    if (kind && has_value) {
      if (!AddPredicate(ctx, {*kind, words[++i]}, request)) return false;
    } else if (EqualsIgnoreCase(words[i], "AND")) {
      request->options.all = true;
    } else if (EqualsIgnoreCase(words[i], "OR")) {
      request->options.all = false;
    } else if (EqualsIgnoreCase(words[i], "NOCASE")) {
      request->options.ignore_case = true;
    } else if (EqualsIgnoreCase(words[i], "WITHVALUES")) {
      request->with_values = true;
    } else if (EqualsIgnoreCase(words[i], "LIMIT") && has_value) {
      const std::optional<uint64_t> limit = ArrayLimitOrReply(ctx, words[++i]);
      if (!limit) return false;
      request->options.limit = *limit;
    } else {
      ctx.reply().Error(errors::kSyntax);
      return false;
    }
  }
  if (request->predicates.empty()) ctx.reply().Error(errors::kSyntax);
  return !request->predicates.empty();
}

}  // namespace

// ARGREP key start|- end|+ EXACT|MATCH|GLOB|RE text [...] [AND|OR] [LIMIT limit] [WITHVALUES]
// [NOCASE]
void ArGrep(CommandContext& ctx, Args args) {
  GrepRequest request;
  if (!ParseBound(ctx, args[2], &request.first) || !ParseBound(ctx, args[3], &request.last)) return;
  if (!ParseConditions(ctx, args.subspan(4), &request)) return;
  absl::StatusOr<ArraySearch> search =
      ArraySearch::New(std::move(request.predicates), request.options);
  if (!search.ok()) return ctx.reply().Error(ToStd(search.status().message()));
  const Array* array;
  if (!FindObject(ctx, ctx.Key(1), &array)) return;
  if (array == nullptr) return ctx.reply().EmptyArray();
  const std::optional<std::vector<uint64_t>> found =
      search->Run(*array, IndexOf(request.first, *array), IndexOf(request.last, *array));
  if (!found) return ctx.reply().Error(kExpressionTooSlow);
  Reply& reply = ctx.reply();
  reply.Array(found->size());
  for (const uint64_t index : *found) {
    if (request.with_values) reply.Array(2);
    ReplyUnsigned(reply, index);
    if (request.with_values) ReplyElement(reply, array, index);
  }
}

}  // namespace slotmesh::node

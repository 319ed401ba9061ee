// The commands that describe each value that a path selects.
#include <algorithm>

#include "absl/functional/function_ref.h"
#include "node/commands/common/lookup.h"
#include "node/commands/json/json_handlers.h"
#include "node/commands/json/json_replies.h"
#include "node/commands/json/json_request.h"
#include "node/json/limits.h"

namespace slotmesh::node::json {
namespace {

constexpr char kNoObject[] = "Path does not exist or not an object";

// The replies of a command that finds no suitable value. An empty text stands for null.
struct ReadRules {
  bool (View::*accepts)() const = nullptr;  // Null accepts any value.
  std::string_view no_key = {};
  std::string_view legacy_no_key = {};
  std::string_view legacy_no_match = {};
  std::string_view legacy_wrong_type = {};
  bool reads_contents = false;  // The work grows with the size of the matches.
  bool nests_in_resp3 = false;  // The whole reply is in an array of one.
};

using Describe = absl::FunctionRef<void(View)>;

// Describes the first match of a legacy path, or each match of a JSONPath. `document` may be null.
void ReadMatches(CommandContext& ctx, const Document* document, std::string_view text,
                 const ReadRules& rules, Describe describe) {
  Reply& reply = ctx.reply();
  const bool legacy = Path::IsLegacy(text);
  Matches matches;
  if (document != nullptr) {
    Path path;
    int64_t steps = StepsFor(ctx, *document);
    size_t room = kReplyBytesMax;
    if (!Succeeds(ctx, path.Parse(text))) return;
    if (!Succeeds(ctx, FindMatches(*document, path, legacy, &steps, &matches))) return;
    if (rules.reads_contents && !FitReply(reply, matches, &room)) return;
  }
  const auto fail = [&](std::string_view error) {
    error.empty() ? reply.Null() : reply.Error(error);
  };
  if (rules.nests_in_resp3 && reply.resp3()) reply.Array(1);
  if (document == nullptr) return fail(legacy ? rules.legacy_no_key : rules.no_key);
  if (legacy && matches.empty()) return fail(rules.legacy_no_match);
  if (!legacy) reply.Array(matches.size());
  for (const View match : matches) {
    if (rules.accepts == nullptr || (match.*rules.accepts)()) {
      describe(match);
    } else {
      fail(legacy ? rules.legacy_wrong_type : "");
    }
  }
}

void ReadKey(CommandContext& ctx, Args args, const ReadRules& rules, Describe describe) {
  const Document* document = nullptr;
  if (FindDocument(ctx, ctx.Key(1), &document))
    ReadMatches(ctx, document, PathOrRoot(args, 2), rules, describe);
}

// As in Redis, a start behind the array means its last element, and an end of 0 means no end.
int64_t IndexOf(View array, View wanted, int64_t start, int64_t end) {
  const int64_t size = array.size();
  if (size == 0) return -1;
  start = ClampIndex(start, size);
  end = end <= 0 ? size + end : std::min(end, size);
  for (auto next = array.begin(start); start < end; ++next, ++start) {
    if (Equal((*next).value, wanted, Equality::kStrict)) return start;
  }
  return -1;
}

}  // namespace

void TypeOf(CommandContext& ctx, Args args) {
  static constexpr ReadRules kRules = {.nests_in_resp3 = true};
  static constexpr std::string_view kNameOfKind[] = {"null",   "boolean", "integer", "number",
                                                     "string", "array",   "object"};
  ReadKey(ctx, args, kRules,
          [&](View value) { ctx.reply().Bulk(kNameOfKind[static_cast<size_t>(value.kind())]); });
}

void StrLen(CommandContext& ctx, Args args) {
  static constexpr ReadRules kRules = {.accepts = &View::is_string,
                                       .no_key = kNoKey,
                                       .legacy_no_match = kNoPath,
                                       .legacy_wrong_type = kExpectedString};
  ReadKey(ctx, args, kRules, [&](View string) { ctx.reply().Integer(string.string().size()); });
}

void ArrLen(CommandContext& ctx, Args args) {
  static constexpr ReadRules kRules = {.accepts = &View::is_array,
                                       .no_key = kNoKey,
                                       .legacy_no_match = kNoPath,
                                       .legacy_wrong_type = kNoArray};
  ReadKey(ctx, args, kRules, [&](View array) { ctx.reply().Integer(array.size()); });
}

void ArrIndex(CommandContext& ctx, Args args) {
  static constexpr ReadRules kRules = {
      .accepts = &View::is_array,
      .no_key = kNoPath,
      .legacy_no_key = kNoPath,
      .legacy_no_match = kNoPath,
      .legacy_wrong_type = "WRONGTYPE wrong type of path value - expected array",
      .reads_contents = true};
  Value wanted;
  int64_t start = 0;
  int64_t end = 0;
  if (args.size() > 4 && !ParseIndex(ctx, args[4], &start)) return;
  if (args.size() > 5 && !ParseIndex(ctx, args[5], &end)) return;
  if (args.size() > 6 ? !RefuseArity(ctx) : !ParseValue(ctx, args[3], &wanted)) return;
  ReadKey(ctx, args, kRules,
          [&](View array) { ctx.reply().Integer(IndexOf(array, wanted.view(), start, end)); });
}

void ObjLen(CommandContext& ctx, Args args) {
  static constexpr ReadRules kRules = {
      .accepts = &View::is_object,
      .no_key = kNoObject,
      .legacy_wrong_type = "WRONGTYPE wrong type of path value - expected object"};
  ReadKey(ctx, args, kRules, [&](View object) { ctx.reply().Integer(object.size()); });
}

void ObjKeys(CommandContext& ctx, Args args) {
  static constexpr ReadRules kRules = {.accepts = &View::is_object,
                                       .no_key = kNoKey,
                                       .legacy_wrong_type = kNoObject,
                                       .reads_contents = true};
  ReadKey(ctx, args, kRules, [&](View object) {
    ctx.reply().Array(object.size());
    for (const Child member : object) ctx.reply().Bulk(member.name().string());
  });
}

void Resp(CommandContext& ctx, Args args) {
  static constexpr ReadRules kRules = {.legacy_no_match = kNoPath, .reads_contents = true};
  ReadKey(ctx, args, kRules, [&](View value) { ReplyResp(ctx.reply(), value); });
}

void DebugMemory(CommandContext& ctx, Args args) {
  const std::string_view path = PathOrRoot(args, 3);
  const Document* document = nullptr;
  if (!FindDocument(ctx, ctx.Key(2), &document)) return;
  Reply& reply = ctx.reply();
  if (document == nullptr) return Path::IsLegacy(path) ? reply.Integer(0) : reply.EmptyArray();
  ReadMatches(ctx, document, path, {.legacy_no_match = kNoPath},
              [&](View value) { reply.Integer(value.bytes()); });
}

void DebugHelp(CommandContext& ctx, Args) {
  ctx.reply().BulkStrings(
      {"MEMORY <key> [path] - reports memory usage", "HELP                - this message"});
}

}  // namespace slotmesh::node::json

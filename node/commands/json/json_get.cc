// JSON.GET and JSON.MGET.
#include <algorithm>

#include "absl/container/flat_hash_set.h"
#include "node/commands/common/lookup.h"
#include "node/commands/common/prefetch.h"
#include "node/commands/json/json_handlers.h"
#include "node/commands/json/json_replies.h"
#include "node/commands/json/json_request.h"
#include "node/json/limits.h"
#include "slots/base/strings.h"

namespace slotmesh::node::json {
namespace {

struct GetRequest {
  TextStyle style;
  ReplyFormat format = ReplyFormat::kText;
  absl::InlinedVector<std::string_view, 4> paths;
};

std::string_view* StyleOption(TextStyle& style, std::string_view word) {
  if (EqualsIgnoreCase(word, "INDENT")) return &style.indent;
  if (EqualsIgnoreCase(word, "NEWLINE")) return &style.newline;
  return EqualsIgnoreCase(word, "SPACE") ? &style.space : nullptr;
}

bool ParseGet(CommandContext& ctx, Args args, GetRequest* request) {
  for (size_t i = 2; i < args.size(); ++i) {
    std::string_view* const option = StyleOption(request->style, args[i]);
    if (option == nullptr && !EqualsIgnoreCase(args[i], "FORMAT")) {
      if (!EqualsIgnoreCase(args[i], "NOESCAPE")) request->paths.push_back(args[i]);
    } else if (++i == args.size()) {
      return RefuseArity(ctx);
    } else if (option != nullptr) {
      *option = args[i];
    } else if (!ParseReplyFormat(ctx, args[i], "STRING", &request->format)) {
      return false;
    }
  }
  if (request->paths.empty()) request->paths.push_back(".");
  return true;
}

// REQUIRES: a legacy path has a match.
void WriteMatches(TextWriter& writer, const Matches& matches, bool legacy) {
  if (legacy) return writer.Write(matches.front());
  writer.Open('[');
  for (const View match : matches) {
    writer.BeginElement();
    writer.Write(match);
  }
  writer.Close(']');
}

// Several paths give an object with a member for each.
void ReplyAsText(Reply& reply, const GetRequest& request, absl::Span<const Matches> found,
                 bool legacy) {
  TextWriter writer(request.style, kReplyBytesMax);
  if (found.size() == 1) {
    WriteMatches(writer, found[0], legacy);
    return ReplyText(reply, writer);
  }
  absl::flat_hash_set<absl::string_view> written(found.size());
  writer.Open('{');
  for (size_t i = 0; i < found.size(); ++i) {
    if (!written.insert(ToAbsl(request.paths[i])).second) continue;
    writer.BeginMember(request.paths[i]);
    WriteMatches(writer, found[i], legacy);
  }
  writer.Close('}');
  ReplyText(reply, writer);
}

void ReplyForKey(CommandContext& ctx, const HashedKey& key, const Path& path, bool legacy) {
  const Entry* const entry = FindForReading(ctx, key, ClientLookup(ctx));
  if (entry == nullptr || !Holds<Document>(*entry)) return ctx.reply().Null();
  const auto& document = static_cast<const Document&>(*entry->object());
  int64_t steps = StepsFor(ctx, document);
  size_t room = kReplyBytesMax;
  Matches matches;
  if (!Succeeds(ctx, FindMatches(document, path, legacy, &steps, &matches))) return;
  if (legacy && matches.empty()) return ctx.reply().Null();
  if (FitReply(ctx.reply(), matches, &room)) ReplyAsText(ctx.reply(), {}, {&matches, 1}, legacy);
}

}  // namespace

void Get(CommandContext& ctx, Args args) {
  GetRequest request;
  const Document* document = nullptr;
  if (!ParseGet(ctx, args, &request) || !FindDocument(ctx, ctx.Key(1), &document)) return;
  Reply& reply = ctx.reply();
  if (document == nullptr) return reply.Null();
  const bool as_text = request.format == ReplyFormat::kText;
  const bool legacy = as_text && std::ranges::all_of(request.paths, Path::IsLegacy);
  int64_t steps = StepsFor(ctx, *document);
  size_t room = kReplyBytesMax;
  absl::InlinedVector<Matches, 4> found;
  for (const std::string_view text : request.paths) {
    Path path;
    Matches& matches = found.emplace_back();
    if (!Succeeds(ctx, path.Parse(text))) return;
    if (!Succeeds(ctx, FindMatches(*document, path, legacy, &steps, &matches))) return;
    if (legacy && matches.empty()) return reply.Error(kNoPath);
    if (!FitReply(reply, matches, &room)) return;
  }
  if (as_text) return ReplyAsText(reply, request, found, legacy);
  reply.Array(found.size());
  for (const Matches& matches : found) {
    reply.Array(matches.size());
    for (const View match : matches) ReplyValue(reply, match, request.format);
  }
}

void MGet(CommandContext& ctx, Args args) {
  Path path;
  if (!Succeeds(ctx, path.Parse(args.back()))) return;
  const bool legacy = Path::IsLegacy(args.back());
  ctx.reply().Array(args.size() - 2);
  ForEachKeyAhead(ctx, args.first(args.size() - 1), 1, 1,
                  [&](const HashedKey& key, size_t) { ReplyForKey(ctx, key, path, legacy); });
}

}  // namespace slotmesh::node::json

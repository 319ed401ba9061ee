#include "node/search/commands/search_handlers.h"

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "node/resp/errors.h"
#include "node/search/commands/index_checks.h"
#include "node/search/commands/search.h"
#include "node/search/execution/evaluate.h"
#include "node/search/execution/explain.h"
#include "node/search/parser/limits.h"
#include "node/search/parser/request_parser.h"
#include "node/search/parser/word_reader.h"
#include "slots/base/strings.h"

namespace slotmesh::node::search {
namespace {

// Returns null after an error reply.
std::shared_ptr<LiveIndex> OpenIndex(CommandContext& ctx, std::string_view name, AclAccess access) {
  Client& client = ctx.client();
  std::shared_ptr<LiveIndex> index = ctx.family<SearchFamily>().indexes.Find(client.database, name);
  if (index == nullptr) {
    ctx.reply().Error(NoSuchIndex(name));
    return nullptr;
  }
  const Definition& definition = *index->updater().definition();
  if (!MayUseIndexOrReply(ctx, definition, access)) return nullptr;
  if (!CanReadDocumentsOrReply(ctx, definition)) return nullptr;
  return index;
}

// For the rows with kCheckedByHandler.
bool HasWordsOrReply(CommandContext& ctx, Args args, size_t count) {
  if (args.size() < count) ctx.reply().Error(WrongArity(ctx.command().full_name()));
  return args.size() >= count;
}

// Step 1 of the route in search.h. The words start with the index's name.
void RunRequest(CommandContext& ctx, Args words, RequestKind kind, bool profiles = false) {
  std::shared_ptr<LiveIndex> index = OpenIndex(ctx, words[0], AclAccess::kRead);
  if (index == nullptr) return;
  SearchFamily& family = ctx.family<SearchFamily>();
  const Client& client = ctx.client();
  Coordinator::Options options = {.kind = kind,
                                  .synced = IsSynced(ctx.engine(), client),
                                  .prefers_replicas = PrefersReplicas(client),
                                  .protocol = ctx.reply().protocol(),
                                  .profiles = profiles};
  if (client.account != nullptr) options.user = client.account->name();
  if (kind == RequestKind::kInfo)
    options.cursors = {family.cursors.size(), family.cursors.CountOf(*index)};
  family.queries.Run(ctx, std::move(index), words, options);
}

// The plan is the same on all shards, so none is asked. Returns nothing after an error reply.
std::optional<std::vector<std::string>> ExplainOrReply(CommandContext& ctx, Args args) {
  if (!HasWordsOrReply(ctx, args, 3)) return std::nullopt;
  const std::shared_ptr<LiveIndex> index = OpenIndex(ctx, args[1], AclAccess::kRead);
  if (index == nullptr) return std::nullopt;
  const absl::StatusOr<Request> request = ParseRequest(
      RequestKind::kSearch, args.subspan(1), index->updater().definition(), &FindFunction,
      {.default_dialect = static_cast<int>(ctx.engine().config.search_default_dialect)});
  if (request.ok()) return ExplainedLines(OutlineOf(*request->definition, request->query));
  ctx.reply().Error(request.status());
  return std::nullopt;
}

// The settings of RediSearch that have a meaning here, under their names in FT.CONFIG.
std::vector<std::pair<std::string_view, std::string>> SearchSettings(const Config& config) {
  return {{"CURSOR_MAX_IDLE", StrCat(CursorOptions::kIdleMillisMax)},
          {"DEFAULT_DIALECT", StrCat(config.search_default_dialect)},
          {"DEFAULT_SCORER", std::string(kScorerNames[static_cast<int>(Query().scorer)])},
          {"INDEX_CURSOR_LIMIT", StrCat(kCursorsOfIndexMax)},
          {"MAXAGGREGATERESULTS", StrCat(config.search_max_aggregate_results)},
          {"MAXSEARCHRESULTS", StrCat(config.search_max_search_results)},
          {"ON_TIMEOUT", "fail"},
          {"TIMEOUT", StrCat(config.search_timeout)}};
}

}  // namespace

void FtSearch(CommandContext& ctx, Args args) {
  RunRequest(ctx, args.subspan(1), RequestKind::kSearch);
}

void FtAggregate(CommandContext& ctx, Args args) {
  RunRequest(ctx, args.subspan(1), RequestKind::kAggregate);
}

void FtHybrid(CommandContext& ctx, Args args) {
  if (HasWordsOrReply(ctx, args, 3)) RunRequest(ctx, args.subspan(1), RequestKind::kHybrid);
}

void FtTagValues(CommandContext& ctx, Args args) {
  if (HasWordsOrReply(ctx, args, 3)) RunRequest(ctx, args.subspan(1), RequestKind::kTagValues);
}

void FtInfo(CommandContext& ctx, Args args) {
  RunRequest(ctx, args.subspan(1), RequestKind::kInfo);
}

void FtProfile(CommandContext& ctx, Args args) {
  if (!HasWordsOrReply(ctx, args, 5)) return;
  constexpr RequestKind kKinds[] = {RequestKind::kSearch, RequestKind::kAggregate,
                                    RequestKind::kHybrid};
  FirstError error;
  WordReader in(args.subspan(2), error);
  const std::optional<size_t> kind = FindKeyword(in.Word(), {"SEARCH", "AGGREGATE", "HYBRID"});
  if (!kind) return ctx.reply().Error("ERR No `SEARCH`, `AGGREGATE` or `HYBRID` provided");
  in.Take("LIMITED");  // The profile never lists the terms that a pattern expands to.
  if (!in.Take("QUERY")) return ctx.reply().Error("ERR The QUERY keyword is expected");
  std::vector<std::string_view> words = {args[1]};
  words.insert(words.end(), in.rest().begin(), in.rest().end());
  RunRequest(ctx, words, kKinds[*kind], /*profiles=*/true);
}

void FtCursor(CommandContext& ctx, Args args) {
  if (!HasWordsOrReply(ctx, args, 4)) return;
  enum Action : uint8_t { kRead, kDelete, kCollect };
  FirstError error;
  WordReader in(args.subspan(3), error, "the cursor's id");
  const std::optional<size_t> action = FindKeyword(args[1], {"READ", "DEL", "GC"});
  if (!action) return ctx.reply().Error("ERR Unknown subcommand. Try READ or DEL");
  const uint64_t id = in.Integer();
  const uint64_t count = action == kRead && in.Take("COUNT") ? in.Integer() : 0;
  // redis-py repeats MAXIDLE in each read, which has no effect in Redis either.
  if (action == kRead && in.Take("MAXIDLE")) in.Integer();
  if (in.more()) in.FailUnknown();
  if (!error.ok()) return ctx.reply().Error(error.status());
  const std::shared_ptr<LiveIndex> index = OpenIndex(ctx, args[2], AclAccess::kRead);
  if (index == nullptr) return;
  Cursors& cursors = ctx.family<SearchFamily>().cursors;
  if (action == kRead) return cursors.Read(*index, id, count, ctx.reply());
  if (action == kCollect) return ctx.reply().Integer(0);  // Idle cursors close by themselves.
  if (!cursors.Close(*index, id)) return ctx.reply().Error("ERR Cursor does not exist");
  ctx.reply().Ok();
}

void FtExplain(CommandContext& ctx, Args args) {
  if (const auto lines = ExplainOrReply(ctx, args))
    ctx.reply().Bulk(absl::StrJoin(*lines, "\n") + "\n");
}

void FtExplainCli(CommandContext& ctx, Args args) {
  const auto lines = ExplainOrReply(ctx, args);
  if (!lines) return;
  ctx.reply().Array(lines->size());
  for (const std::string& line : *lines) ctx.reply().Bulk(line);
}

void FtConfig(CommandContext& ctx, Args args) {
  if (!HasWordsOrReply(ctx, args, 2)) return;
  if (!EqualsIgnoreCase(args[1], "GET") || args.size() != 3) {
    return ctx.reply().Error(
        "ERR Only FT.CONFIG GET is supported by the built-in search. Change the search-* "
        "directives with CONFIG SET");
  }
  auto settings = SearchSettings(ctx.engine().config);
  std::erase_if(settings, [&](const auto& setting) {
    return args[2] != "*" && !EqualsIgnoreCase(args[2], setting.first);
  });
  Reply& reply = ctx.reply();
  reply.resp3() ? reply.Map(settings.size()) : reply.Array(settings.size());
  for (const auto& [name, value] : settings) {
    if (!reply.resp3()) reply.Array(2);
    reply.Simple(name);
    reply.Bulk(value);
  }
}

void FtUnsupported(CommandContext& ctx, Args /*args*/) {
  const std::string name = absl::AsciiStrToUpper(std::string(ctx.command().full_name()));
  ctx.reply().Error(StrCat("ERR ", name, " is not supported by the built-in search"));
}

void DeleteDocuments(CommandContext& ctx, const std::shared_ptr<const Definition>& definition,
                     std::function<void(Client&)> then) {
  const std::string_view words[] = {definition->name};
  std::shared_ptr<LiveIndex> index = OpenIndex(ctx, definition->name, AclAccess::kWrite);
  if (index == nullptr) return;
  // A deletion travels as an FT.INFO request, which like it has no argument but the index.
  ctx.family<SearchFamily>().queries.Run(
      ctx, std::move(index), words,
      {.kind = RequestKind::kInfo, .deletes = true, .synced = IsSynced(ctx.engine(), ctx.client())},
      std::move(then));
}

}  // namespace slotmesh::node::search

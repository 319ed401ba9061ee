#include "node/search/commands/search_handlers.h"

#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "node/search/commands/index_checks.h"
#include "node/search/commands/search.h"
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

// Step 1 of the route in search.h.
void RunRequest(CommandContext& ctx, Args args, RequestKind kind) {
  std::shared_ptr<LiveIndex> index = OpenIndex(ctx, args[1], AclAccess::kRead);
  if (index == nullptr) return;
  const Client& client = ctx.client();
  // READONLY is the client's consent to the older data of replicas. The single port acts as one
  // server, so READONLY has no effect there.
  const bool prefers_replicas = client.readonly && !client.single_port;
  ctx.family<SearchFamily>().queries.Run(ctx, std::move(index), args,
                                         {.kind = kind,
                                          .synced = IsSynced(ctx.engine(), client),
                                          .prefers_replicas = prefers_replicas,
                                          .protocol = ctx.reply().protocol()});
}

}  // namespace

void FtSearch(CommandContext& ctx, Args args) { RunRequest(ctx, args, RequestKind::kSearch); }

void FtAggregate(CommandContext& ctx, Args args) { RunRequest(ctx, args, RequestKind::kAggregate); }

void FtInfo(CommandContext& ctx, Args args) { RunRequest(ctx, args, RequestKind::kInfo); }

void FtUnsupported(CommandContext& ctx, Args /*args*/) {
  const std::string name = absl::AsciiStrToUpper(std::string(ctx.command().full_name()));
  ctx.reply().Error(StrCat("ERR ", name, " is not supported by the built-in search"));
}

void DeleteDocuments(CommandContext& ctx, const std::shared_ptr<const Definition>& definition,
                     std::function<void(Client&)> then) {
  const std::string_view words[] = {"FT.INFO", definition->name};
  std::shared_ptr<LiveIndex> index = OpenIndex(ctx, definition->name, AclAccess::kWrite);
  if (index == nullptr) return;
  // A deletion travels as an FT.INFO request, which like it has no argument but the index.
  ctx.family<SearchFamily>().queries.Run(
      ctx, std::move(index), words,
      {.kind = RequestKind::kInfo, .deletes = true, .synced = IsSynced(ctx.engine(), ctx.client())},
      std::move(then));
}

}  // namespace slotmesh::node::search

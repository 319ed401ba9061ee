#include "node/search/commands/index_checks.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "node/engine/access_control.h"
#include "node/json/json_type.h"
#include "slots/base/strings.h"

namespace slotmesh::node::search {
namespace {

AclLog::Context AclContextOf(RequestOrigin origin) {
  if (origin == RequestOrigin::kScript) return AclLog::Context::kLua;
  if (origin == RequestOrigin::kModule) return AclLog::Context::kModule;
  return origin == RequestOrigin::kExec ? AclLog::Context::kMulti : AclLog::Context::kTopLevel;
}

const std::string* FindDeniedPrefix(CommandContext& ctx, const Definition& definition,
                                    AclAccess access) {
  const Args args = ctx.engine().running.args;
  for (const std::string& prefix : definition.prefixes) {
    if (!AccessControl::AllowsPrefix(ctx.client(), ctx.command(), args, prefix, access))
      return &prefix;
  }
  return nullptr;
}

}  // namespace

bool MayUseIndex(CommandContext& ctx, const Definition& definition, AclAccess access) {
  return FindDeniedPrefix(ctx, definition, access) == nullptr;
}

bool MayUseIndexOrReply(CommandContext& ctx, const Definition& definition, AclAccess access) {
  const std::string* const prefix = FindDeniedPrefix(ctx, definition, access);
  if (prefix == nullptr) return true;
  Client& client = ctx.client();
  ctx.engine().access.Report(
      &client, {AclDenial::kKey, AclContextOf(ctx.origin()), *prefix + "*", client.user->name()});
  ctx.reply().Error(StrCat("NOPERM User does not have the required permissions to ",
                           access == AclAccess::kRead ? "query" : "delete the documents of",
                           " the index"));
  return false;
}

bool MayExpireIndexOrReply(CommandContext& ctx, const Definition& definition) {
  if (!MayUseIndexOrReply(ctx, definition, AclAccess::kWrite)) return false;
  const std::string_view words[] = {"FT.DROPINDEX", definition.name, "DD"};
  const Command* const drop = ctx.engine().registry.ResolveOriginal(words);
  const auto allows = [&](const std::string& prefix) {
    return AccessControl::AllowsPrefix(ctx.client(), *drop, words, prefix, AclAccess::kWrite);
  };
  if (drop != nullptr && std::ranges::all_of(definition.prefixes, allows)) return true;
  ctx.reply().Error(
      "NOPERM TEMPORARY deletes documents, so it needs the permission for FT.DROPINDEX");
  return false;
}

bool CanReadDocumentsOrReply(CommandContext& ctx, const Definition& definition) {
  const ExtensionTypes* const types = ctx.engine().type_settings.extension_types;
  if (!definition.on_json || (types != nullptr && std::ranges::contains(*types, &JsonType())))
    return true;
  ctx.reply().Error(
      "ERR ON JSON needs the built-in JSON, which is off or replaced by a module. A JSON module "
      "needs a search module");
  return false;
}

}  // namespace slotmesh::node::search

#include "node/dispatch/refusal_wording.h"

#include <string_view>

#include "node/dispatch/module_call.h"
#include "node/dispatch/module_hint.h"
#include "node/dispatch/script_errors.h"
#include "node/resp/errors.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

using Code = RefusalCode;

constexpr std::string_view kNotLocal = "ERR Attempted to access a non local key in a cluster node";

// The switches below list only the codes that an origin rewords, so they have a default.

std::string Plain(const Refusal& refusal) {
  return refusal.code == Code::kAccessDenied ? StrCat("NOPERM ", refusal.text) : refusal.text;
}

std::string ForClient(const Request& request, const Refusal& refusal) {
  // A client that has not logged in must not learn which commands exist.
  const auto after_login = [&](const Command* command, const std::string& text) {
    const bool hidden = NeedsLogin(request.engine, request.client, command);
    return hidden ? std::string(errors::kNoAuth) : text;
  };
  switch (refusal.code) {
    case Code::kUnknownCommand:
      return after_login(nullptr,
                         WithModuleHint(refusal.text, request.args[0], request.engine.registry));
    case Code::kUnknownSubcommand:
      return after_login(nullptr, refusal.text);
    case Code::kMissingSubcommand:
    case Code::kWrongArity:
      return after_login(request.command, refusal.text);
    default:
      return Plain(refusal);
  }
}

std::string_view WhatIsDenied(AclDenial denial) {
  switch (denial) {
    case AclDenial::kNone:
    case AclDenial::kAuth:
    case AclDenial::kCertificate:
    case AclDenial::kCommand:
      return "no permission to execute the command or subcommand";
    case AclDenial::kDatabase:
      return "no permission to access the database";
    case AclDenial::kKey:
      return "no permission to touch the specified keys";
    case AclDenial::kChannel:
      return "no permission to access one of the channels used as arguments to the command";
  }
  return {};
}

std::string ForQueuedCommand(const Refusal& refusal) {
  if (refusal.code != Code::kAccessDenied) return refusal.text;
  return StrCat(errors::kNoPermSinceQueued, WhatIsDenied(refusal.acl.denial));
}

std::string ForScript(const Request& request, const Refusal& refusal) {
  switch (refusal.code) {
    case Code::kUnknownCommand:
      return WithModuleHint(errors::kScriptUnknownCommand, request.args[0],
                            request.engine.registry);
    case Code::kMissingSubcommand:
    case Code::kWrongArity:
      return std::string(errors::kScriptWrongArity);
    case Code::kAccessDenied:
      return StrCat("ERR ACL failure in script: ", refusal.text);
    case Code::kStale:
      return std::string(errors::kScriptStale);
    case Code::kMoved:
    case Code::kAsk:
      return "ERR Script attempted to access a non local key in a cluster node";
    case Code::kCrossSlot:
      return StrCat("ERR Command '", request.command->full_name(),
                    "' in script attempted to access keys that don't hash to the same slot");
    case Code::kTryAgain:
      // An open slot refuses a second database even if the script has declared the key.
      if (Has(request.command->flags(), Flag::kMovesAcrossDatabases)) return std::string(kNotLocal);
      return StrCat("ERR Unable to execute command '", request.command->full_name(),
                    "' in script because undeclared keys were accessed during rehashing of the "
                    "slot");
    case Code::kSlotNotServed:
      return std::string(errors::kScriptSlotNotServed);
    case Code::kClusterDown:
      return std::string(errors::kScriptClusterDown);
    case Code::kClusterReadOnly:
      return "ERR Script attempted to execute a write command while the cluster is down and "
             "readonly";
    default:
      return refusal.text;
  }
}

// A module cannot follow a redirect, so its errors name no other node.
std::string ForModule(const Request& request, const Refusal& refusal) {
  switch (refusal.code) {
    case Code::kUnknownCommand: {
      // Redis 8 omits an empty list of arguments. Valkey prints it, as it does for clients.
      const bool bare = request.call->redis_wording && request.args.size() == 1;
      return bare ? UnknownCommandName(request.args[0]) : refusal.text;
    }
    case Code::kNotForScripts:
      return StrCat("ERR command '", request.command->full_name(),
                    "' is not allowed on script mode");
    case Code::kMoved:
    case Code::kAsk:
    case Code::kCrossSlot:
    case Code::kTryAgain:
      return std::string(kNotLocal);
    case Code::kSlotNotServed:
    case Code::kClusterDown:
      return StrCat("ERR Can not execute a command '", request.command->full_name(),
                    "' while the cluster is down");
    case Code::kClusterReadOnly:
      return StrCat("ERR Can not execute a write command '", request.command->full_name(),
                    "' while the cluster is down and readonly");
    default:
      return Plain(refusal);
  }
}

}  // namespace

std::string ErrorText(const Request& request, const Refusal& refusal) {
  switch (request.origin) {
    case RequestOrigin::kClient:
      return ForClient(request, refusal);
    case RequestOrigin::kExec:
      return ForQueuedCommand(refusal);
    case RequestOrigin::kScript:
      return ForScript(request, refusal);
    case RequestOrigin::kModule:
      return request.call != nullptr ? ForModule(request, refusal) : Plain(refusal);
    case RequestOrigin::kAof:
    case RequestOrigin::kReplication:
    case RequestOrigin::kMigration:
      break;
  }
  return Plain(refusal);
}

}  // namespace slotmesh::node

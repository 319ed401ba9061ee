#include "node/replication/single_port_handlers.h"

#include <string_view>

#include "node/engine/single_port.h"
#include "node/resp/errors.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kNoReplicasHere =
    "ERR the single port has no replicas; use 'redis-cli --rdb' or 'slotmesh export'";

}  // namespace

void RoleOnSinglePort(CommandContext& ctx, Args /*args*/) {
  ctx.reply().Array(3);
  ctx.reply().Bulk("master");
  ctx.reply().Integer(0);
  ctx.reply().EmptyArray();
}

void ReplConfOnSinglePort(CommandContext& ctx, Args args) {
  using File = SinglePortState::File;
  if (args.size() % 2 == 0) return ctx.reply().Error(errors::kSyntax);
  File& file = ctx.client().single.file;
  for (size_t i = 1; i < args.size(); i += 2) {
    if (EqualsIgnoreCase(args[i], "rdb-only") && args[i + 1] == "1") {
      if (file == File::kNone) file = File::kAll;
    } else if (EqualsIgnoreCase(args[i], "rdb-filter-only") &&
               EqualsIgnoreCase(args[i + 1], "functions")) {
      file = File::kLibraries;
    } else if (!EqualsIgnoreCase(args[i], "capa")) {
      return ctx.reply().Error(kNoReplicasHere);
    }
  }
  ctx.reply().Ok();
}

void SyncOnSinglePort(CommandContext& ctx, Args /*args*/) {
  Client& client = ctx.client();
  if (client.single.file == SinglePortState::File::kNone) return ctx.reply().Error(kNoReplicasHere);
  const bool gets_pushes =
      client.subscriptions != nullptr || client.tracking != nullptr || client.monitor;
  if (!ctx.may_block() || gets_pushes) {
    return ctx.reply().Error("ERR SYNC needs a connection of its own");
  }
  ctx.engine().single_port->SendFile(client);
}

}  // namespace slotmesh::node

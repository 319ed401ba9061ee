// CLIENT PAUSE and CLIENT UNPAUSE.
#include <optional>

#include "node/commands/connection/client_handlers.h"
#include "node/engine/expiry_role.h"
#include "node/resp/errors.h"
#include "node/resp/numbers.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kPauseMode = "ERR CLIENT PAUSE mode must be WRITE or ALL";

// The end of a pause in wall time; nothing, with the error replied.
std::optional<int64_t> PauseEnd(CommandContext& ctx, std::string_view word) {
  const std::optional<int64_t> millis = ParseInt64(word);
  int64_t end = 0;
  if (!millis.has_value()) {
    ctx.reply().Error(errors::kTimeoutNotInteger);
    return std::nullopt;
  }
  if (*millis < 0) {
    ctx.reply().Error(errors::kTimeoutNegative);
    return std::nullopt;
  }
  if (__builtin_add_overflow(*millis, ctx.now_ms(), &end)) {
    ctx.reply().Error("ERR timeout is out of range");
    return std::nullopt;
  }
  return end;
}

}  // namespace

void ClientPause(CommandContext& ctx, Args args) {
  Pause::Kind kind = Pause::Kind::kAll;
  if (args.size() > 4) return ctx.reply().Error(SubcommandSyntax("client", args[1]));
  if (args.size() == 4) {
    if (EqualsIgnoreCase(args[3], "write")) {
      kind = Pause::Kind::kWrite;
    } else if (!EqualsIgnoreCase(args[3], "all")) {
      return ctx.reply().Error(kPauseMode);
    }
  }
  const std::optional<int64_t> end = PauseEnd(ctx, args[2]);
  if (!end.has_value()) return;
  ctx.engine().pause.Start(Pause::Purpose::kClients, kind, *end, ctx.now_ms());
  FollowPause(ctx.engine());
  ctx.reply().Ok();
}

void ClientUnpause(CommandContext& ctx, Args) {
  ctx.engine().pause.Lift(Pause::Purpose::kClients);
  FollowPause(ctx.engine());
  ctx.engine().parking.Release(
      [](const ParkingLot::Place& place) { return place.reason == ParkReason::kPause; });
  ctx.reply().Ok();
}

}  // namespace slotmesh::node

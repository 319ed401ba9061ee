#include "node/app/server_log.h"

#include <cstdint>
#include <optional>
#include <vector>

#include "node/engine/command_context.h"
#include "node/process/log_ring.h"
#include "node/resp/errors.h"
#include "node/resp/numbers.h"

namespace slotmesh::node {
namespace {

void ServerLog(CommandContext& ctx, Args args) {
  const std::optional<int64_t> count = ParseInt64(args[1]);
  const std::optional<int64_t> after = ParseInt64(args[2]);
  if (count.value_or(-1) < 0 || after.value_or(-1) < 0)
    return ctx.reply().Error(errors::kNotInteger);
  const std::vector<LogRing::Line> lines =
      ctx.family<LogRing>().After(static_cast<uint64_t>(*after), static_cast<size_t>(*count));
  ctx.reply().Array(lines.size());
  for (const LogRing::Line& line : lines) {
    ctx.reply().Array(4);
    ctx.reply().Integer(static_cast<int64_t>(line.number));
    ctx.reply().Integer(line.wall_micros / 1000);
    ctx.reply().Bulk(line.level());
    ctx.reply().Bulk(line.text);
  }
}

constexpr CommandSpec kServerLogRows[] = {{
    .name = "serverlog",
    .handler = &ServerLog,
    .arity = Arity::Exactly(3),
    .flags = Flag::kAdmin | Flag::kNoScript | Flag::kLoading | Flag::kStale | Flag::kAllowBusy,
    .place = CommandPlace::kNotOnSinglePort,
    .group = "server",
    .since = "8.8.0",
    .summary = "The latest log lines after a line number: number, Unix milliseconds, level, text.",
    .complexity = "O(N) for the at most 1000 lines that the node keeps",
    .arguments = "count:integer after:integer",
}};
static_assert(AllValid(kServerLogRows));

}  // namespace

absl::Span<const CommandSpec> ServerLogCommands() { return kServerLogRows; }

}  // namespace slotmesh::node

// Generic commands over a whole database: KEYS, SCAN, RANDOMKEY, DBSIZE.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "node/commands/common/key_scan.h"
#include "node/commands/common/lookup.h"
#include "node/commands/common/random_key.h"
#include "node/commands/common/scan_request.h"
#include "node/commands/generic/generic.h"
#include "node/commands/generic/generic_handlers.h"
#include "node/resp/glob.h"
#include "slots/hash_slot.h"
#include "slots/slot_set.h"

namespace slotmesh::node {
namespace {

std::optional<slots::SlotSet> LeftoverOf(CommandContext& ctx) {
  if (ctx.db().whole()) return std::nullopt;  // Its keys are in no hash slot.
  const auto* family = static_cast<const GenericFamily*>(ctx.command().family());
  return family == nullptr || family->leftover == nullptr ? std::nullopt : family->leftover();
}

}  // namespace

// KEYS pattern: all keys that match.
void Keys(CommandContext& ctx, Args args) {
  const std::string_view pattern = args[1];
  const bool all = pattern == "*";
  const std::optional<slots::SlotSet> leftover = LeftoverOf(ctx);
  const Reply::Deferred keys = ctx.reply().DeferArray();
  size_t count = 0;
  ctx.db().ForEach([&](int slot, const Entry& entry) {
    if (leftover && leftover->Contains(static_cast<slots::Slot>(slot))) return;
    if (!all && !GlobMatches(pattern, entry.key())) return;
    if (IsHidden(ctx, entry)) return;
    ctx.reply().Bulk(entry.key());
    ++count;
  });
  ctx.reply().Finish(keys, count);
}

// SCAN cursor [MATCH pattern] [COUNT n] [TYPE type]: the next cursor (0: done) and some keys.
void Scan(CommandContext& ctx, Args args) {
  ScanRequest request;
  const std::optional<uint64_t> cursor = CursorOrReply(ctx, args[1]);
  if (!cursor) return;
  request.cursor = *cursor;
  if (!ParseScanOptions(ctx, args.subspan(2), ScanTarget::kKeys, &request)) return;
  KeyScan scan(ctx, request, LeftoverOf(ctx).value_or(slots::SlotSet()));
  const uint64_t next =
      request.Run(scan.met(), [&](uint64_t at) { return scan.Step(at, /*slot=*/-1); });
  scan.Finish(CursorText(ctx, next));
}

// RANDOMKEY: nil if there is none.
void RandomKey(CommandContext& ctx, Args args) {
  constexpr int kLeftoverMax = 100;  // As many of them are met before there counts as none.
  const std::optional<slots::SlotSet> leftover = LeftoverOf(ctx);
  std::optional<std::string> key;
  int met = 0;
  do {
    key = RandomLiveKey(ctx.engine(), ctx.db());
    if (!leftover || !key.has_value() || !leftover->Contains(slots::HashSlot(*key))) break;
    key.reset();
  } while (++met < kLeftoverMax);
  if (!key.has_value()) return ctx.reply().Null();
  ctx.reply().Bulk(*key);
}

// DBSIZE
void DbSize(CommandContext& ctx, Args args) {
  uint64_t size = ctx.db().size();
  if (const std::optional<slots::SlotSet> leftover = LeftoverOf(ctx)) {
    leftover->ForEach([&](slots::Slot slot) { size -= ctx.db().slot_size(slot); });
  }
  ctx.reply().Integer(static_cast<int64_t>(size));
}

}  // namespace slotmesh::node

// CLUSTERSCAN: the keys of a whole cluster, slot by slot, each from the node that has it.
//
// A cursor reads "process-{tag}-place". By its tag, clients bring it to the owner of the slot.
// `place` is one in the tables of that process: another one hashes keys in its own way, so there
// the slot begins again. Whatever happens to a slot, its keys are met at least once.
//
// While a slot moves key by key (CLUSTER SETSLOT) keys go from its owner to the importing node
// only. So the owner's part is scanned first, then the other: a cursor with '+' before its process
// is in that second part, and the owner answers it with ASK.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "node/cluster/commands/cluster_family.h"
#include "node/commands/common/key_scan.h"
#include "node/commands/common/scan_request.h"
#include "node/data/hash.h"
#include "node/resp/numbers.h"
#include "slots/base/strings.h"
#include "slots/hash_slot.h"
#include "slots/slot_tag.h"

namespace slotmesh::node::cluster_commands {
namespace {

constexpr std::string_view kEnd = "0";  // And the beginning.

struct ScanCursor {
  std::string_view process = "0";  // In hexadecimal; "0" is none.
  bool second_part = false;
  slots::Slot slot = 0;
  uint64_t place = 0;  // As Database::Scan has it.

  std::string Text() const {
    return StrCat(second_part ? "+" : "", process, "-{", slots::SlotTag(slot), "}-", place);
  }
};

std::optional<ScanCursor> ParseCursor(std::string_view word) {
  const size_t tag = word.find('-');
  const size_t place = word.find('-', tag + 1);
  if (tag == word.npos || place == word.npos) return std::nullopt;
  const std::optional<uint64_t> number = ParseUint64(word.substr(place + 1));
  if (!number) return std::nullopt;
  ScanCursor cursor{
      .process = word.substr(0, tag), .slot = slots::HashSlot(word), .place = *number};
  cursor.second_part = cursor.process.starts_with('+');
  if (cursor.second_part) cursor.process.remove_prefix(1);
  return cursor;
}

// The slot of all keys that a pattern can match. Nothing if a wildcard comes before the end of its
// hash tag.
std::optional<slots::Slot> SlotOfPattern(std::string_view pattern) {
  const std::string_view literal = pattern.substr(0, pattern.find_first_of("*?[\\"));
  const size_t open = literal.find('{');
  const size_t close = literal.find('}', open);
  const bool tagged = close != literal.npos && close > open + 1;
  if (!tagged && literal.size() < pattern.size()) return std::nullopt;
  return slots::HashSlot(literal);
}

// The same for no two processes, of one node or of several.
std::string ProcessName(const ClusterState& state) {
  return StrCat(absl::Hex(HashBytes(state.self_id().ToHex(), /*seed=*/state.link().boot())));
}

bool IsMigrating(const slots::OpenSlot* open) {
  return open != nullptr && !open->migrating_to.is_zero();
}

bool IsImporting(const slots::OpenSlot* open) {
  return open != nullptr && !open->importing_from.is_zero();
}

// Sends the client to the node that has the second part.
void ReplyAsk(CommandContext& ctx, const ClusterState& state, slots::Slot slot,
              const slots::NodeId& target_id) {
  const slots::NodeInfo* const target = state.map().FindNode(target_id);
  const auto outcome =
      target == nullptr ? slots::RouteOutcome::kTryAgain : slots::RouteOutcome::kAsk;
  ctx.reply().Error(state.RefusalText({outcome, slot, target}, ctx.client()));
}

// Where a scan goes on that has met all keys of a slot here: its second part, the next slot with
// keys as long as this node has all of them, or the next slot of another node. Nothing if it is
// done.
std::optional<ScanCursor> Behind(CommandContext& ctx, const ClusterState& state, slots::Slot slot,
                                 bool only_slot) {
  if (IsMigrating(state.open_slots().Find(slot))) {
    return ScanCursor{.second_part = true, .slot = slot};
  }
  if (only_slot) return std::nullopt;
  for (int next = slot + 1; next < slots::kSlotCount; ++next) {
    const ScanCursor cursor{.slot = static_cast<slots::Slot>(next)};
    if (!state.HasAllOf(cursor.slot) || ctx.db().slot_size(next) > 0) return cursor;
  }
  return std::nullopt;
}

}  // namespace

// CLUSTERSCAN cursor [MATCH pattern] [COUNT n] [TYPE type] [SLOT n]: the next cursor (0: done) and
// some keys.
void ClusterScan(CommandContext& ctx, Args args) {
  const ClusterState* const state = StateOrRefuse(ctx);
  if (state == nullptr) return;
  ScanRequest request;
  if (!ParseScanOptions(ctx, args.subspan(2), ScanTarget::kClusterKeys, &request)) return;
  KeyScan scan(ctx, request);
  const bool begins = args[1] == kEnd;
  std::optional<ScanCursor> cursor =
      begins ? ScanCursor{.slot = request.slot.value_or(0)} : ParseCursor(args[1]);
  if (!cursor) return ctx.reply().Error("ERR Invalid cursor");
  if (request.slot.value_or(cursor->slot) != cursor->slot) {
    return ctx.reply().Error("ERR Cursor slot mismatch with SLOT argument");
  }
  if (const auto slot = request.pattern ? SlotOfPattern(*request.pattern) : std::nullopt) {
    if (request.slot.value_or(*slot) != *slot || cursor->slot > *slot) return scan.Finish(kEnd);
    if (cursor->slot < *slot) return scan.Finish(ScanCursor{.slot = *slot}.Text());
    request.slot = slot;
  }
  if (begins) return scan.Finish(cursor->Text());

  const std::string self = ProcessName(*state);
  const bool goes_on = cursor->process == self;
  const slots::OpenSlot* const open = state->open_slots().Find(cursor->slot);
  if (cursor->second_part && !goes_on && IsMigrating(open)) {
    return ReplyAsk(ctx, *state, cursor->slot, open->migrating_to);
  }
  request.cursor = goes_on ? cursor->place : cursor->slot;
  cursor->process = self;
  cursor->second_part = IsImporting(open);
  const uint64_t place = request.Run(scan.met(), [&](uint64_t at) -> uint64_t {
    const uint64_t next = scan.Step(at, cursor->slot);
    if (next != 0) return next;
    cursor = Behind(ctx, *state, cursor->slot, request.slot.has_value());
    if (!cursor || !state->HasAllOf(cursor->slot)) return 0;
    cursor->process = self;
    return cursor->slot;  // Its beginning.
  });
  if (!cursor) return scan.Finish(kEnd);
  cursor->place = place;
  scan.Finish(cursor->Text());
}

}  // namespace slotmesh::node::cluster_commands

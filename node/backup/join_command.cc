#include "node/backup/join_command.h"

#include <string>
#include <string_view>

#include "node/codec/dump.h"
#include "node/commands/common/lookup.h"
#include "node/keyspace/entry_codec.h"
#include "node/resp/errors.h"
#include "node/types/list.h"

namespace slotmesh::node {
namespace {

std::string JoinPieces(const List& pieces) {
  size_t bytes = 0;
  pieces.type->VisitElements(pieces, [&bytes](std::string_view piece) { bytes += piece.size(); });
  std::string payload;
  payload.reserve(bytes);
  pieces.type->VisitElements(pieces, [&payload](std::string_view piece) { payload += piece; });
  return payload;
}

}  // namespace

void BackupJoin(CommandContext& ctx, Args /*args*/) {
  const HashedKey source = ctx.Key(2);
  const HashedKey destination = ctx.Key(3);
  if (ctx.db().FindWrite(destination, ctx.now_ms())) return ctx.reply().Error(errors::kBusyKey);
  EntryRef ref;
  List* pieces = nullptr;
  if (!FindObjectToWrite(ctx, source, &ref, &pieces)) return;
  if (pieces == nullptr) return ctx.reply().Error(errors::kNoSuchKey);
  const UnixMillis expiry = ref->expiry();
  const std::string payload = JoinPieces(*pieces);
  // The list goes first, so that the node holds the data twice and not three times.
  ctx.db().Delete(source, ctx.now_ms(), /*lazy=*/false);
  ctx.MarkChanged();

  const bool from_copy = IsFromAnotherCopy(ctx.origin());
  TypeSettings settings = ctx.engine().type_settings;
  settings.sanitize = !from_copy;
  const absl::StatusOr<DumpedValue> value = OpenDump(payload, /*any_version=*/from_copy);
  const absl::StatusOr<Entry*> entry =
      value.ok() ? LoadEntry(destination.bytes, *value, expiry, settings, ctx.client().database)
                 : value.status();
  if (entry.ok()) ctx.db().Insert(destination, *entry, ctx.now_ms());
  ctx.Notify(kNotifyGeneric, "del", source.bytes);
  if (!entry.ok()) {
    if (ctx.wants_effects()) ctx.Effect({"DEL", source.bytes});
    return ctx.reply().Error(value.ok() ? errors::kBadDataFormat : errors::kBadPayload);
  }
  ctx.Notify(kNotifyGeneric, "restore", destination.bytes);
  ctx.reply().Ok();
}

}  // namespace slotmesh::node

// Generic commands that put a value elsewhere: RENAME, RENAMENX, COPY, MOVE.
#include <climits>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "node/commands/common/linked_keys.h"
#include "node/commands/common/lookup.h"
#include "node/commands/common/other_database.h"
#include "node/commands/generic/generic_handlers.h"
#include "node/engine/memory_limit.h"
#include "node/keyspace/entry_codec.h"
#include "node/types/module_values.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// Takes the key out of its database, for insertion at `to`.
Entry* ExtractFor(const KeyPlace& to, Database& db, EntryRef& ref, const HashedKey& key) {
  Entry* const entry = db.Extract(ref, key);
  if (entry->has_metadata()) entry->metadata()->OnMoved({key.bytes, db.index()}, to);
  return entry;
}

void RenameKey(CommandContext& ctx, Args args, bool only_if_new) {
  Database& db = ctx.db();
  const HashedKey from = ctx.Hash(args[1]);
  const HashedKey to = ctx.Hash(args[2]);
  const EntryRef found = db.FindWrite(from, ctx.now_ms());
  if (!found) return ctx.reply().Error(errors::kNoSuchKey);
  const bool may_have_links = found->kind() == ValueKind::kExtension;
  std::optional<std::string_view> replaced;
  if (const EntryRef there = db.FindWrite(to, ctx.now_ms())) replaced = there->type_name();
  if (only_if_new && replaced) return ctx.reply().Integer(0);
  if (from.bytes != to.bytes) {
    if (may_have_links) {
      if (const Verdict refusal = RenameLinks(ctx, from, to))
        return ctx.reply().Error(refusal->text);
    }
    // As in Valkey, the old name is invalidated first.
    if (replaced && ctx.engine().messages.tracking.active()) db.SignalModified(from);
    if (replaced) db.Delete(to, ctx.now_ms());
    EntryRef ref = db.FindWrite(from, ctx.now_ms());
    const std::string_view type = ref->type_name();
    Entry* const entry = ExtractFor({to.bytes, db.index()}, db, ref, from);
    db.Insert(to, Entry::MoveToKey(entry, to.bytes), ctx.now_ms());
    ctx.MarkChanged();
    ctx.Notify(kNotifyGeneric, "rename_from", from.bytes);
    ctx.Notify(kNotifyGeneric, "rename_to", to.bytes);
    if (replaced) NotifyOverwritten(ctx, to, db.index(), *replaced, type);
  }
  if (only_if_new) return ctx.reply().Integer(1);
  ctx.reply().Ok();
}

// A database's number. False, with the error replied, if there is none of that number.
bool ParseDatabase(CommandContext& ctx, std::string_view word, int* database) {
  const std::optional<int64_t> value = IntegerOrReply(ctx, word);
  if (!value) return false;
  if (*value < INT_MIN || *value > INT_MAX) {
    ctx.reply().Error(
        StrCat("ERR value is out of range, value must between ", INT_MIN, " and ", INT_MAX));
    return false;
  }
  const std::optional<int> named = OtherDatabaseOrReply(ctx, *value);
  if (named.has_value()) *database = *named;
  return named.has_value();
}

// The dispatcher checks the memory limit of the selected database only.
bool HasRoomOrReply(CommandContext& ctx, const Database& target) {
  const MemoryLimit* limit = ctx.engine().memory_limit;
  const bool applies = limit != nullptr && target.whole() && !IsReplayed(ctx.origin()) &&
                       target.index() != ctx.client().database;
  if (!applies || limit->DatabaseState(target.index()) != MemoryLimit::State::kFull) return true;
  ctx.reply().Error(errors::kOom);
  return false;
}

// Journals the key's value, because a slot move may carry its database without the key's source.
void JournalValue(CommandContext& ctx, int database, const HashedKey& key, const Entry& entry) {
  if (!ctx.wants_effects()) return;
  const std::string expiry = entry.has_expiry() ? StrCat(entry.expiry()) : "0";
  const std::string value = DumpEntry(entry, /*compress=*/false, database);
  EffectIn(ctx, database, key.slot, {"RESTORE", key.bytes, expiry, value, "REPLACE", "ABSTTL"});
}

struct CopyRequest {
  int database = 0;
  bool replace = false;
};

bool ParseCopyOptions(CommandContext& ctx, Args args, CopyRequest* request) {
  for (size_t i = 3; i < args.size(); ++i) {
    if (EqualsIgnoreCase(args[i], "REPLACE")) {
      request->replace = true;
    } else if (EqualsIgnoreCase(args[i], "DB") && i + 1 < args.size()) {
      if (!ParseDatabase(ctx, args[++i], &request->database)) return false;
    } else {
      ctx.reply().Error(errors::kSyntax);
      return false;
    }
  }
  return true;
}

}  // namespace

// RENAME key newkey
void Rename(CommandContext& ctx, Args args) { RenameKey(ctx, args, /*only_if_new=*/false); }

// RENAMENX key newkey: 1, or 0 if newkey exists.
void RenameNx(CommandContext& ctx, Args args) { RenameKey(ctx, args, /*only_if_new=*/true); }

// A module's value: its type cannot be copied, or this one could not.
void ReplyNotCopied(CommandContext& ctx, const Entry& source) {
  const ModuleValues* modules = ctx.engine().type_settings.module_values;
  const bool failed = modules != nullptr && modules->CanCopy(*source.object());
  ctx.reply().Error(failed ? "ERR module key failed to copy"
                           : "ERR not supported for this module key");
}

// COPY source destination [DB n] [REPLACE]: 1 if it was copied, with its expiry.
void Copy(CommandContext& ctx, Args args) {
  CopyRequest request = {.database = ctx.client().database};
  if (!ParseCopyOptions(ctx, args, &request)) return;
  if (request.database == ctx.client().database && args[1] == args[2]) {
    return ctx.reply().Error(errors::kSameObject);
  }
  const HashedKey from = ctx.Hash(args[1]);
  const HashedKey to = ctx.Hash(args[2]);
  Database& target = ctx.keyspace().database(request.database);
  if (!HasRoomOrReply(ctx, target)) return;
  if (FindForReading(ctx, from, ClientLookup(ctx)) == nullptr) return ctx.reply().Integer(0);
  std::optional<std::string_view> replaced;
  if (const EntryRef there = target.FindWrite(to, ctx.now_ms())) replaced = there->type_name();
  if (replaced && !request.replace) return ctx.reply().Integer(0);
  const Entry* source = ctx.db().FindRead(from, ctx.now_ms(), {.touch = false, .count = false});
  if (source == nullptr) return ctx.reply().Integer(0);
  Entry* copy = Entry::CopyToKey(*source, to.bytes, ctx.client().database, request.database);
  if (copy == nullptr) return ReplyNotCopied(ctx, *source);
  const std::string_view type = source->type_name();
  if (replaced) target.Delete(to, ctx.now_ms());
  const EntryRef placed = target.Insert(to, copy, ctx.now_ms());
  ctx.MarkChanged();
  if (target.whole() && request.database != ctx.client().database) {
    JournalValue(ctx, request.database, to, *placed);
  } else if (target.whole()) {
    // The request may name the database by the client's number, which the journal does not use.
    ctx.Effect({"COPY", from.bytes, to.bytes, "REPLACE"});
  }
  ctx.engine().notifier.Notify(kNotifyGeneric, "copy_to", to.bytes, request.database);
  if (replaced) NotifyOverwritten(ctx, to, request.database, *replaced, type);
  ctx.reply().Integer(1);
}

// MOVE key db [REPLACE]: 1 if it is there now.
void Move(CommandContext& ctx, Args args) {
  const bool replace = args.size() == 4 && EqualsIgnoreCase(args[3], "REPLACE");
  if (args.size() > 3 && !replace) return ctx.reply().Error(errors::kSyntax);
  int database = 0;
  if (!ParseDatabase(ctx, args[2], &database)) return;
  if (database == ctx.client().database) return ctx.reply().Error(errors::kSameObject);
  const HashedKey key = ctx.Key(1);
  Database& target = ctx.keyspace().database(database);
  if (!HasRoomOrReply(ctx, target)) return;
  if (!ctx.db().FindWrite(key, ctx.now_ms())) return ctx.reply().Integer(0);
  std::optional<std::string_view> replaced;
  if (const EntryRef there = target.FindWrite(key, ctx.now_ms())) replaced = there->type_name();
  if (replaced && !replace) return ctx.reply().Integer(0);
  if (replaced) target.Delete(key, ctx.now_ms());
  EntryRef ref = ctx.db().FindWrite(key, ctx.now_ms());
  const std::string_view type = ref->type_name();
  const EntryRef placed =
      target.Insert(key, ExtractFor({key.bytes, database}, ctx.db(), ref, key), ctx.now_ms());
  ctx.MarkChanged();
  if (target.whole()) {
    ctx.Effect({"UNLINK", key.bytes});
    JournalValue(ctx, database, key, *placed);
  } else if (replace) {
    // Older servers lack REPLACE.
    const int slot = ctx.keyspace().cluster() ? key.slot : kNoSlot;
    if (replaced) EffectIn(ctx, database, slot, {"UNLINK", key.bytes});
    ctx.Effect({"MOVE", key.bytes, args[2]});
  }
  ctx.Notify(kNotifyGeneric, "move_from", key.bytes);
  ctx.engine().notifier.Notify(kNotifyGeneric, "move_to", key.bytes, database);
  if (replaced) NotifyOverwritten(ctx, key, database, *replaced, type);
  ctx.reply().Integer(1);
}

}  // namespace slotmesh::node

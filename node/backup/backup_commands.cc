#include "node/backup/backup_commands.h"

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "node/backup/backups.h"
#include "node/codec/dump.h"
#include "node/codec/rdb_reader.h"
#include "node/commands/common/help.h"
#include "node/commands/common/lookup.h"
#include "node/engine/command_context.h"
#include "node/keyspace/entry_codec.h"
#include "node/resp/errors.h"
#include "node/resp/numbers.h"
#include "node/types/list.h"
#include "node/types/module_form.h"
#include "node/types/module_values.h"

namespace slotmesh::node {
namespace {

using slots::KeyFlag;
using slots::KeySpec;

// The engine reads the file itself, and its other clients wait meanwhile.
constexpr size_t kReadBytesMax = 1 << 20;

void ReplyFault(CommandContext& ctx, const absl::Status& fault) {
  ctx.reply().Error(StrCat("ERR ", fault.message()));
}

void BackupLayout(CommandContext& ctx, Args) {
  ctx.reply().Bulk(backup::ToJson(ctx.family<Backups>().source().LayoutFor(ctx.client())));
}

void BackupConfig(CommandContext& ctx, Args) {
  ctx.reply().Bulk(backup::ToJson(ctx.family<Backups>().source().Record()));
}

void BackupPosition(CommandContext& ctx, Args) {
  Backups& backups = ctx.family<Backups>();
  ctx.reply().Bulk(backup::ToJson(backups.readers().Position(backups.source())));
}

// SERVERBACKUP SNAPSHOT slots history offset
void BackupSnapshot(CommandContext& ctx, Args args) {
  const std::optional<slots::SlotSet> slots = slots::SlotSet::ParseAny(args[2]);
  const std::optional<uint64_t> offset = ParseUint64(args[4]);
  if (!slots.has_value() || !offset.has_value()) return ctx.reply().Error(errors::kSyntax);
  Backups& backups = ctx.family<Backups>();
  const absl::Status started = backups.readers().Start(
      ctx.client(), {slots->empty() ? std::nullopt : slots, std::string(args[3]), *offset},
      backups.source());
  if (!started.ok()) return ReplyFault(ctx, started);
  ctx.reply().Ok();
}

void BackupProgress(CommandContext& ctx, Args) {
  const auto progress = ctx.family<Backups>().readers().Progress(ctx.client());
  if (!progress.ok()) return ReplyFault(ctx, progress.status());
  ctx.reply().Bulk(backup::ToJson(*progress));
}

// SERVERBACKUP READ offset bytes
void BackupRead(CommandContext& ctx, Args args) {
  const std::optional<uint64_t> offset = ParseUint64(args[2]);
  const std::optional<uint64_t> bytes = ParseUint64(args[3]);
  if (!offset.has_value() || !bytes.has_value() || *bytes > kReadBytesMax) {
    return ctx.reply().Error(errors::kSyntax);
  }
  auto content = ctx.family<Backups>().readers().Read(ctx.client(), *offset, *bytes);
  if (!content.ok()) return ReplyFault(ctx, content.status());
  ctx.reply().BulkOwned(*std::move(content));
}

// A restore cannot use the single port, because it knows no user's password.
void BackupSelect(CommandContext& ctx, Args args) {
  const int64_t slot = ParseInt64(args[2]).value_or(0);
  const bool exists = ctx.keyspace().allows_whole() && slot >= slots::kSlotCount &&
                      slot < slots::kAllSlotCount &&
                      ctx.keyspace().database(static_cast<int>(slot)).record().has_value();
  if (!exists)
    return ctx.reply().Error("TRYAGAIN this node knows no whole database with that slot");
  ctx.client().database = static_cast<int>(slot);
  ctx.reply().Ok();
}

void BackupHasType(CommandContext& ctx, Args args) {
  ctx.reply().Integer(IsModuleFormName(args[2], ctx.engine().type_settings) ? 1 : 0);
}

void BackupModuleData(CommandContext& ctx, Args args) {
  ModuleValues* const modules = ctx.engine().type_settings.module_values;
  if (modules == nullptr) return ctx.reply().Error("ERR no module is loaded");
  RdbReader reader(args[2]);
  const absl::Status loaded = modules->LoadAux(reader);
  if (!loaded.ok()) return ReplyFault(ctx, loaded);
  ctx.MarkChanged();
  ctx.reply().Ok();
}

std::string JoinPieces(const List& pieces) {
  size_t bytes = 0;
  pieces.type()->VisitElements(pieces, [&bytes](std::string_view piece) { bytes += piece.size(); });
  std::string payload;
  payload.reserve(bytes);
  pieces.type()->VisitElements(pieces, [&payload](std::string_view piece) { payload += piece; });
  return payload;
}

// SERVERBACKUP JOIN pieces destination
//
// This is RESTORE for a payload that is too large for one request. The pieces wait in an ordinary
// list, so they replicate, move with their slot, count towards maxmemory and expire as any key
// does. The destination must be absent, and gets the list's deadline. The list is deleted even if
// its payload is bad.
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

  // A replica or a replay gets only payloads that a primary has checked.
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
    // A replica does not check the payload, so it gets only the deletion.
    if (ctx.wants_effects()) ctx.Effect({"DEL", source.bytes});
    return ctx.reply().Error(value.ok() ? errors::kBadDataFormat : errors::kBadPayload);
  }
  ctx.Notify(kNotifyGeneric, "restore", destination.bytes);
  ctx.reply().Ok();
}

template <void (Recorder::*Demand)()>
void DemandOfRecorder(CommandContext& ctx, Args) {
  Recorder* const recorder = ctx.family<Backups>().recorder();
  if (recorder == nullptr || ctx.engine().replication.is_replica)
    return ctx.reply().Error("ERR this node is not a primary with a backup-target");
  (recorder->*Demand)();
  ctx.reply().Ok();
}

void BackupHelp(CommandContext& ctx, Args) {
  constexpr std::string_view kLines[] = {
      "LAYOUT | CONFIG | POSITION | SNAPSHOT | PROGRESS | READ",
      "    Used by 'slotmesh backup now'.",
      "AUDIT | KEEP | BASE",
      "    Used by 'slotmesh backup start' and 'slotmesh backup base'.",
      "SELECT | HASTYPE | MODULEDATA | JOIN",
      "    Used by 'slotmesh restore'.",
  };
  ReplyHelp(ctx.reply(), "SERVERBACKUP", kLines);
}

constexpr Flag kBackupFlags = Flag::kAdmin | Flag::kNoScript | Flag::kNoMulti | Flag::kStale;

constexpr CommandSpec kBackupSubcommands[] = {
    {.name = "layout",
     .handler = &BackupLayout,
     .arity = Arity::Exactly(2),
     .flags = kBackupFlags,
     .group = "server",
     .since = "8.8.0",
     .summary = "The shards with their slots and addresses, as JSON.",
     .complexity = "O(N) for the size of the reply or argument"},
    {.name = "config",
     .handler = &BackupConfig,
     .arity = Arity::Exactly(2),
     .flags = kBackupFlags,
     .group = "server",
     .since = "8.8.0",
     .summary = "The users and settings that a backup holds, as JSON.",
     .complexity = "O(N) for the size of the reply or argument"},
    {.name = "position",
     .handler = &BackupPosition,
     .arity = Arity::Exactly(2),
     .flags = kBackupFlags,
     .group = "server",
     .since = "8.8.0",
     .summary = "The node's replication offset and slots, as JSON.",
     .complexity = "O(1)"},
    {.name = "snapshot",
     .handler = &BackupSnapshot,
     .arity = Arity::Exactly(5),
     .flags = kBackupFlags | Flag::kTouchesArbitraryKeys,
     .group = "server",
     .since = "8.8.0",
     .summary = "Starts a snapshot for this connection. Empty arguments set no condition.",
     .complexity = "O(N) for the N keys, in the background",
     .arguments = "slots:string history:string offset:integer"},
    {.name = "progress",
     .handler = &BackupProgress,
     .arity = Arity::Exactly(2),
     .flags = kBackupFlags,
     .group = "server",
     .since = "8.8.0",
     .summary = "The progress of this connection's snapshot, as JSON.",
     .complexity = "O(1)"},
    {.name = "read",
     .handler = &BackupRead,
     .arity = Arity::Exactly(4),
     .flags = kBackupFlags,
     .group = "server",
     .since = "8.8.0",
     .summary = "Bytes of this connection's snapshot.",
     .complexity = "O(N) for the size of the reply or argument",
     .arguments = "offset:integer bytes:integer"},
    {.name = "audit",
     .handler = &DemandOfRecorder<&Recorder::DemandAudit>,
     .arity = Arity::Exactly(2),
     .flags = kBackupFlags,
     .group = "server",
     .since = "8.8.0",
     .summary = "Checks that the continuous backup can restore this shard.",
     .complexity = "O(N) for the N objects, in the background"},
    {.name = "keep",
     .handler = &DemandOfRecorder<&Recorder::ConfirmRetention>,
     .arity = Arity::Exactly(2),
     .flags = kBackupFlags | Flag::kAudited,
     .group = "server",
     .since = "8.8.0",
     .summary = "Confirms backup-keep, also if the repository has had a longer retention.",
     .complexity = "O(1)"},
    {.name = "base",
     .handler = &DemandOfRecorder<&Recorder::DemandBase>,
     .arity = Arity::Exactly(2),
     .flags = kBackupFlags | Flag::kAudited,
     .group = "server",
     .since = "8.8.0",
     .summary = "Adds a snapshot of this shard to the continuous backup.",
     .complexity = "O(N) for the N keys, in the background"},
    {.name = "select",
     .handler = &BackupSelect,
     .arity = Arity::Exactly(3),
     .flags = kBackupFlags,
     .group = "server",
     .since = "8.8.0",
     .summary = "Selects a whole database by its slot.",
     .complexity = "O(1)",
     .arguments = "slot:integer"},
    {.name = "hastype",
     .handler = &BackupHasType,
     .arity = Arity::Exactly(3),
     .flags = kBackupFlags,
     .group = "server",
     .since = "8.8.0",
     .summary = "Tells whether the node can load this module type.",
     .complexity = "O(1)",
     .arguments = "name:string"},
    {.name = "moduledata",
     .handler = &BackupModuleData,
     .arity = Arity::Exactly(3),
     .flags = kBackupFlags | Flag::kWrite | Flag::kDenyOom | Flag::kAudited,
     .group = "server",
     .since = "8.8.0",
     .summary = "Gives a module the data that it has saved besides keys.",
     .complexity = "O(N) for the size of the reply or argument",
     .arguments = "record:string"},
    {.name = "join",
     .handler = &BackupJoin,
     .arity = Arity::Exactly(4),
     .flags = Flag::kWrite | Flag::kDenyOom | Flag::kNoScript,
     .place = CommandPlace::kOwner,
     .keys = {KeySpec::At(2, KeyFlag::kRw | KeyFlag::kAccess | KeyFlag::kDelete),
              KeySpec::At(3, KeyFlag::kOw | KeyFlag::kInsert)},
     .acl = Acl::kKeyspace | Acl::kDangerous,
     .group = "server",
     .since = "8.8.0",
     .summary = "Makes a key of a list that has the pieces of a DUMP payload.",
     .complexity = "O(N) for the size of the value",
     .arguments = "pieces:key#0 destination:key#1"},
    {.name = "help",
     .handler = &BackupHelp,
     .arity = Arity::Exactly(2),
     .flags = Flag::kLoading | Flag::kStale,
     .group = "server",
     .since = "8.8.0",
     .summary = "Describes the subcommands.",
     .complexity = "O(1)"},
};

constexpr CommandSpec kBackupRows[] = {{
    .name = "serverbackup",
    .arity = Arity::AtLeast(2),
    .place = CommandPlace::kNotOnSinglePort,
    .group = "server",
    .since = "8.8.0",
    .summary = "The commands by which the tool takes and restores backups.",
    .complexity = "Depends on the subcommand.",
    .subcommands = kBackupSubcommands,
}};
static_assert(AllValid(kBackupRows));

}  // namespace

absl::Span<const CommandSpec> BackupCommands() { return kBackupRows; }

}  // namespace slotmesh::node

#include "node/engine/undo_log.h"

#include <algorithm>

#include "node/engine/script_run.h"
#include "slots/base/check.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// Each record or held event counts with this many bytes in addition to its key and value.
constexpr size_t kRecordBytes = 128;
// MemoryUsage() is exact for most types. The others extrapolate from this many elements.
constexpr size_t kSizeSamples = 16;
// The log gives back the memory of a run that has saved more.
constexpr size_t kKeptRecordsMax = 256;

Verdict CannotUndo(const Command& command, std::string_view why) {
  return Refusal(RefusalCode::kCallerMayNotWrite,
                 StrCat("ERR '", command.full_name(), "' cannot be rolled back, because ", why));
}

bool NamesDatabase(const Command& command, Args args) {
  const DatabaseSpec& spec = command.spec().databases;
  for (size_t word = spec.first; spec.first != 0 && word < args.size(); ++word) {
    if (spec.NamedBy(args, word, INT32_MAX).has_value()) return true;
  }
  return false;
}

// Empty if the request changes nothing but the keys that it names.
std::string_view OtherChanges(const Command& command, Args args) {
  if (Has(command.flags(), Flag::kMigrate)) return "it changes another server";
  if (Has(command.acl(), Acl::kSearch)) return "it changes a search index";
  if (!command.has_keys()) return "it does not name the keys that it changes";
  return NamesDatabase(command, args) ? "it changes another database" : "";
}

// XREADGROUP changes a key that its row only reads. So a write without any written key counts as
// writing all of its keys.
slots::KeyRefs WrittenKeys(const Command& command, Args args) {
  using slots::KeyFlag;
  slots::KeyRefs keys;
  // The handler refuses a malformed request before it changes anything.
  if (!command.FindKeys(args, &keys, slots::KeyDetail::kAccess)) return {};
  const auto only_read = [](const slots::KeyRef& key) {
    return !Has(key.flags, KeyFlag::kRw | KeyFlag::kOw | KeyFlag::kRm);
  };
  if (!std::ranges::all_of(keys, only_read))
    keys.erase(std::remove_if(keys.begin(), keys.end(), only_read), keys.end());
  return keys;
}

}  // namespace

void UndoLog::Begin(Engine& engine, size_t bytes_max) {
  CHECK(engine_ == nullptr);
  engine_ = &engine;
  bytes_ = 0;
  bytes_max_ = bytes_max;
  first_effect_ = engine.journal.unit_size();
  changes_before_ = engine.stats.keyspace_changes;
  engine.notifier.set_holder(this);
}

bool UndoLog::Charge(size_t bytes) {
  if (bytes_ + bytes > bytes_max_) return false;
  bytes_ += bytes;
  return true;
}

Verdict UndoLog::TooLarge(const Command& command) const {
  return CannotUndo(command, StrCat("the run would need more than script-undo-max-bytes (",
                                    bytes_max_, ") to save what it changes"));
}

Verdict UndoLog::Prepare(Client& client, const Command& command, Args args,
                         const HashedKey* single_key) {
  const Flag flags = command.flags();
  // Many modules write in commands that declare no flag.
  if (Has(flags, Flag::kModule) && !Has(flags, Flag::kReadOnly))
    return CannotUndo(command, "it is a module's command that may write");
  if (!Has(flags, Flag::kWrite | Flag::kMayReplicate)) return std::nullopt;
  if (Has(flags, Flag::kPubSub)) {
    size_t bytes = kRecordBytes;
    for (const std::string_view word : args) bytes += word.size();
    return Charge(bytes) ? std::nullopt : TooLarge(command);
  }
  if (const std::string_view why = OtherChanges(command, args); !why.empty())
    return CannotUndo(command, why);
  // Held events count too, and only a write can be refused for them.
  if (!Charge(0)) return TooLarge(command);
  CommandContext ctx(*engine_, client, command, args, RequestOrigin::kScript);
  if (single_key != nullptr) return SaveNamedKey(ctx, args, command.single_key(), *single_key);
  for (const slots::KeyRef& key : WrittenKeys(command, args)) {
    if (Verdict refusal = SaveNamedKey(ctx, args, key.word, ctx.Hash(args[key.word])))
      return refusal;
  }
  return std::nullopt;
}

Verdict UndoLog::SaveNamedKey(CommandContext& ctx, Args args, size_t word, const HashedKey& key) {
  return SaveKey(ctx, key, [&](const Entry& entry, size_t bytes_max) -> std::unique_ptr<SavedPart> {
    const SavePart save_part = ctx.command().spec().save_part;
    if (save_part == nullptr) return nullptr;
    const uint64_t reply_begin = ctx.reply().buffer().end_position();
    std::unique_ptr<SavedPart> part = save_part({ctx, args, word, entry, bytes_max});
    ctx.reply().buffer().TruncateTo(reply_begin);
    ctx.reply().ClearErrors();
    return part;
  });
}

Verdict UndoLog::SaveKey(CommandContext& ctx, const HashedKey& key, MakePart make_part) {
  Record record{.key = {ctx.client().database, std::string(key.bytes)}};
  const auto known = saved_.find(record.key);
  if (known != saved_.end() && known->second.whole) return std::nullopt;
  // The look-up removes an expired key, which then needs no copy. Where it only hides the key, the
  // write may still remove it, so the copy is of the expired key.
  const Entry* entry = ctx.db().FindRead(key, ctx.now_ms(), {.touch = false, .count = false});
  if (entry == nullptr) entry = ctx.db().FindRaw(key);
  if (!Charge(kRecordBytes + 2 * key.bytes.size())) return TooLarge(ctx.command());
  if (entry != nullptr) {
    if (Verdict refusal = SaveValue(ctx, *entry, make_part, &record)) return refusal;
  }
  const SavedKey first{.first_effect = engine_->journal.unit_size()};
  saved_.try_emplace(record.key, first).first->second.whole = record.part == nullptr;
  records_.push_back(std::move(record));
  return std::nullopt;
}

Verdict UndoLog::SaveValue(CommandContext& ctx, const Entry& entry, MakePart make_part,
                           Record* record) {
  const Command& command = ctx.command();
  if (entry.kind() == ValueKind::kModule || entry.has_metadata())
    return CannotUndo(command, "the key holds a module's data");
  record->access_clock = entry.access_clock();
  const size_t bytes = entry.MemoryUsage(kSizeSamples);
  if (bytes > kSmallValueBytes && !entry.IsExpired(ctx.now_ms())) {
    record->part = make_part(entry, bytes_max_ - bytes_);
    if (record->part != nullptr && Charge(record->part->bytes())) return std::nullopt;
    record->part = nullptr;
  }
  if (!Charge(bytes)) return TooLarge(command);
  record->copy.reset(Entry::CopyToKey(entry, entry.key()));
  return record->copy != nullptr ? std::nullopt : CannotUndo(command, "its type has no copy");
}

// An event of a key that the run has not written is an expiry or a miss, which a rollback keeps.
void UndoLog::OnEvent(const KeyEvent& event) {
  KeyId key(event.database, event.key);
  const bool survives = !saved_.contains(key);
  std::vector<std::string> fields;
  for (size_t i = 0; i < event.fields.words.size(); i += event.fields.step)
    bytes_ += fields.emplace_back(event.fields.words[i]).size();
  bytes_ += kRecordBytes + event.key.size();
  // A run that only reads is never refused, so beyond the limit its misses are not reported.
  if (event.kind == kNotifyKeyMiss && bytes_ > bytes_max_) return;
  held_.push_back(
      {[&notifier = engine_->notifier, kind = event.kind, name = std::string(event.name),
        key = std::move(key), fields = std::move(fields)] {
         const std::vector<std::string_view> words(fields.begin(), fields.end());
         notifier.Notify({kind, name, key.second, key.first, {words}});
       },
       survives});
}

void UndoLog::Commit() { End(/*committed=*/true); }

void UndoLog::RollBack() {
  Keyspace& keyspace = engine_->keyspace;
  // A restored key must replace even one that the run has left expired.
  const ExpiryMode mode = keyspace.expiry_mode();
  keyspace.set_expiry_mode(ExpiryMode::kIgnore);
  for (auto record = records_.rbegin(); record != records_.rend(); ++record) Restore(*record);
  keyspace.set_expiry_mode(mode);
  // Restoring causes events too, which must arrive here while they are still held.
  engine_->notifier.TellNoted();
  engine_->journal.Withdraw(first_effect_, [this](size_t position, const Effect& effect) {
    return !SurvivesRollback(position, effect);
  });
  engine_->stats.keyspace_changes = changes_before_;
  End(/*committed=*/false);
}

void UndoLog::Restore(Record& record) {
  Database& db = engine_->keyspace.database(record.key.first);
  const HashedKey key = HashKey(engine_->keyspace, record.key.second);
  if (record.part != nullptr) {
    EntryRef ref = db.FindWrite(key, engine_->now_ms);
    CHECK(ref);
    record.part->Restore(*engine_, db, ref, key);
    db.SignalModified(key);
    ref->set_access_clock(record.access_clock);
  } else if (record.copy != nullptr) {
    db.Replace(key, record.copy.release(), engine_->now_ms)->set_access_clock(record.access_clock);
  } else {
    db.Delete(key, engine_->now_ms);
  }
}

// The deletion of an expired key must reach the copies, unless the rollback brings that key back.
bool UndoLog::SurvivesRollback(size_t position, const Effect& effect) const {
  if (effect.origin != Origin::kExpiry) return false;
  const auto saved = saved_.find(KeyId(effect.database, effect.argv[1]));
  return saved == saved_.end() || position < saved->second.first_effect;
}

void UndoLog::End(bool committed) {
  std::exchange(engine_, nullptr)->notifier.set_holder(nullptr);
  if (records_.size() > kKeptRecordsMax) std::vector<Record>().swap(records_);
  records_.clear();
  saved_.clear();
  for (const Held& held : std::exchange(held_, {})) {
    if (committed || held.survives_rollback) held.send();
  }
}

UndoLog* UndoLogOf(const Engine& engine) {
  return engine.script != nullptr ? engine.script->undo : nullptr;
}

}  // namespace slotmesh::node

#include "node/cluster/migration/staging.h"

#include <algorithm>
#include <string>
#include <utility>

#include "node/codec/dump.h"
#include "node/codec/rdb_reader.h"
#include "node/engine/server_observer.h"
#include "node/keyspace/entry_codec.h"
#include "node/types/load_value.h"
#include "slots/base/strings.h"
#include "slots/hash_slot.h"
#include "slots/key_spec.h"

namespace slotmesh::node {
namespace {

// No command is logged as slow.
constexpr int64_t kNeverSlow = -1;

constexpr const char* kOtherKey = "the source sent a key of other slots or databases";

// A server alone may have so many databases that it reaches whole ones by their indexes. A staging
// area keeps keys by slot, and needs these indexes for the whole databases themselves. Each of its
// ordinary databases is large, so such a server may name the cluster's number of them.
int OrdinaryDatabases(const Engine& live, const slots::SlotSet& slots) {
  const int count = live.keyspace.database_count();
  if (live.keyspace.cluster() || count <= slots::kSlotCount) return count;
  const int64_t named = live.config.cluster_databases;
  if (named > 1 && named <= slots::kSlotCount) return static_cast<int>(named);
  return slots.WholeSlots().empty() ? count : slots::kSlotCount;
}

}  // namespace

bool FlushesSelectedDatabase(const Command& command) {
  const DatabaseSpec& databases = command.spec().databases;
  return command.changes_all_keys() && !Has(command.flags(), Flag::kModule) && !databases.all &&
         databases.first == 0;
}

Staging::Staging(Engine& live, const slots::SlotSet& slots, Reclaimer* reclaimer)
    : live_(live),
      slots_(slots),
      clock_(live.clock),
      keyspace_({.databases = OrdinaryDatabases(live, slots),
                 .cluster = true,
                 .hash_seed = live.keyspace.hash_seed()}),
      engine_{.registry = live.registry,
              .keyspace = keyspace_,
              .journal = journal_,
              .config = live.config,
              .stats = stats_,
              .slow_log = slow_log_,
              .watches = watches_,
              .parking = parking_,
              .blocked = blocked_,
              .key_waiters = key_waiters_,
              .messages = messages_,
              .notifier = notifier_,
              .pause = pause_,
              .access = live.access,
              .clock = clock_,
              .micros_per_tick = live.micros_per_tick,
              .random = random_,
              .type_settings = live.type_settings},
      dispatcher_(engine_) {
  // Keys arrive before the source tells its time, and active expiry finds them by notes that are
  // relative to it (expiry_note.h).
  clock_.now_ms = live.clock.WallMicros() / 1000;
  engine_.now_ms = clock_.now_ms;
  keyspace_.set_expiry_mode(ExpiryMode::kIgnore);
  keyspace_.set_access_policy(live.keyspace.access_policy());
  keyspace_.set_lfu_settings(live.keyspace.lfu_settings());
  keyspace_.set_reclaimer(reclaimer);
  // The source has admitted the writes, so min-replicas-to-write must not stop a script here.
  engine_.replication.good_replicas = INT64_MAX;
  slow_log_.set_threshold(kNeverSlow);
  notifier_.set_classes(0);
  if (!keyspace_.allows_whole()) return;
  // A database that arrives without keys must still replace leftover keys in AdoptInto.
  slots.WholeSlots().ForEach([&](slots::Slot slot) {
    Database& staged = keyspace_.database(slot);
    // The record's policy decides what the access clocks of the staged keys mean.
    if (live.keyspace.allows_whole()) staged.set_record(live.keyspace.database(slot).record());
  });
}

Staging::~Staging() {
  DropOpenValues();
  // A module may have indexed the keys that its commands created here.
  if (keyspace_.size() > 0) Tell(live_, &ServerObserver::OnKeysLeaving, keyspace_, slots_);
  keyspace_.Flush();
}

Entry* Staging::OpenValue::Release() {
  if (string != nullptr) return string->Release();
  Object* const object = loader->Release();
  return object == nullptr ? nullptr : Entry::NewObject(key, object, expiry);
}

// To where all garbage goes: they may be as big as any.
void Staging::Discard(Entry* entry) {
  if (keyspace_.reclaimer() != nullptr) {
    keyspace_.reclaimer()->TakeEntry(entry);
  } else {
    Entry::Free(entry);
  }
}

void Staging::DropOpenValues() {
  for (OpenValue& value : open_) {
    if (Entry* const entry = value.Release()) Discard(entry);
  }
  open_.clear();
}

absl::Status Staging::Apply(const Record& record) {
  switch (record.kind) {
    case RecordKind::kTime:
      clock_.now_ms = record.time;
      dispatcher_.BeginTurn();
      return absl::OkStatus();
    case RecordKind::kEntry:
      return ApplyEntry(record.entry);
    case RecordKind::kEffect:
      return ApplyEffect(record.database, record.words);
    case RecordKind::kFinal:
      return absl::OkStatus();
    case RecordKind::kValue:
      return BeginValue(record.entry, record.form);
    case RecordKind::kPart:
      return AddPart(record.part);
    case RecordKind::kValueEnd:
      return EndValue(record.checksum);
  }
  return absl::InternalError("a record of no kind");
}

bool Staging::IsPlaceOf(int database, std::string_view key) const {
  if (database >= keyspace_.database_count()) return StagesWhole(database);
  return slots_.Contains(slots::HashSlot(key));
}

bool Staging::StagesWhole(int database) const {
  return keyspace_.IsWhole(database) && keyspace_.Has(database) &&
         slots_.Contains(static_cast<slots::Slot>(database));
}

// In place of what the key had.
void Staging::Insert(int database, Entry* entry, uint32_t access_clock) {
  const HashedKey key = HashKey(keyspace_, entry->key());
  Database& db = keyspace_.database(database);
  db.Delete(key, engine_.now_ms);
  db.Insert(key, entry, engine_.now_ms)->set_access_clock(access_clock);
  ++entries_;
}

absl::Status Staging::ApplyEntry(const EntryRecord& entry) {
  if (!IsPlaceOf(entry.database, entry.key)) return absl::InvalidArgumentError(kOtherKey);
  const absl::StatusOr<DumpedValue> dumped = OpenDump(entry.payload);
  if (!dumped.ok()) return dumped.status();
  const absl::StatusOr<Entry*> value =
      LoadEntry(entry.key, *dumped, entry.expiry, engine_.type_settings, entry.database);
  if (!value.ok()) return value.status();
  Insert(entry.database, *value, entry.access_clock);
  return absl::OkStatus();
}

absl::Status Staging::BeginValue(const EntryRecord& entry, RdbType form) {
  if (!IsPlaceOf(entry.database, entry.key)) return absl::InvalidArgumentError(kOtherKey);
  OpenValue value = {entry.database, std::string(entry.key), entry.expiry, entry.access_clock,
                     ValueChecksum(form)};
  if (form == RdbType::kString) {
    value.string = std::make_unique<StringArrival>(entry.key, entry.expiry);
  } else {
    value.loader = NewValueLoader(form, engine_.type_settings);
  }
  if ((value.string == nullptr && value.loader == nullptr) || open_.size() >= kValuesOpenMax) {
    return absl::InvalidArgumentError("the source sent a value in parts that comes whole");
  }
  open_.push_back(std::move(value));
  return absl::OkStatus();
}

absl::Status Staging::AddPart(std::string_view elements) {
  if (open_.empty()) return absl::InvalidArgumentError("the source sent a part of no value");
  OpenValue& value = open_.back();
  value.checksum.Add(elements);
  RdbReader reader(elements);
  reader.set_place({value.key, value.database});
  if (!value.Add(reader)) return reader.status();
  if (reader.at_end()) return absl::OkStatus();
  return absl::DataLossError("bytes behind a value's end");
}

absl::Status Staging::EndValue(uint64_t checksum) {
  if (open_.empty()) return absl::InvalidArgumentError("the source sent the end of no value");
  OpenValue& value = open_.back();
  if (!value.complete() || value.checksum.value() != checksum) {
    return absl::DataLossError(StrCat("the value of a key arrived damaged: ", value.key));
  }
  OpenValue whole = std::move(value);
  open_.pop_back();
  Entry* const entry = whole.Release();
  if (entry == nullptr) {
    return absl::DataLossError(
        StrCat("no module that is loaded here can read the value of ", whole.key));
  }
  if (whole.flushed) {
    Discard(entry);
  } else {
    Insert(whole.database, entry, whole.access_clock);
  }
  return absl::OkStatus();
}

// The keys go to the reclaimer even if the source freed them at once, because no client waits here.
void Staging::FlushWhole(int database) {
  for (OpenValue& value : open_) value.flushed = value.flushed || value.database == database;
  const auto slot = static_cast<slots::Slot>(database);
  Tell(live_, &ServerObserver::OnKeysLeaving, keyspace_, slots::SlotSet::Of(slot, slot));
  keyspace_.database(database).Flush();
}

// A built-in command without keys would act on the node instead of these slots. The first key
// decides, because the files of earlier releases may hold effects that span slots.
bool Staging::IsPlaceOf(int database, const Command& command, Args words) const {
  const bool of_module = Has(command.flags(), Flag::kModule);
  if (database >= keyspace_.database_count()) {
    return StagesWhole(database) && (of_module || command.has_keys());
  }
  slots::KeyRefs keys;
  if (!command.FindKeys(words, &keys) || keys.empty()) return of_module;
  return IsPlaceOf(database, words[keys[0].word]);
}

absl::Status Staging::ApplyEffect(int database, Args words) {
  const Command* const command = engine_.registry.ResolveOriginal(words);
  if (command == nullptr || command->spec().handler == nullptr) {
    constexpr size_t kShownBytesMax = 32;
    return absl::InvalidArgumentError(StrCat(
        "this node lacks the command '", words[0].substr(0, kShownBytesMax), "' or its module"));
  }
  if (StagesWhole(database) && FlushesSelectedDatabase(*command)) {
    FlushWhole(database);
    return absl::OkStatus();
  }
  if (!IsPlaceOf(database, *command, words)) {
    return absl::InvalidArgumentError("the source sent a command on other slots");
  }
  client_.database = database;
  const uint64_t changes = stats_.keyspace_changes;
  dispatcher_.Execute(client_, words, RequestOrigin::kMigration);
  const std::string_view error = ErrorIn(client_.output);
  // A module's command may write and then reply with an error, as it did on the source.
  if (!error.empty() && stats_.keyspace_changes == changes) [[unlikely]] {
    last_failure_ = StrCat(command->full_name(), " failed on the target: ", error);
    ++live_.stats.replayed_errors;
    // The source may have run a module's version of this command, which accepts more.
    if (IsExtensionRow(command->spec())) return absl::FailedPreconditionError(last_failure_);
  }
  client_.output.Clear();
  return absl::OkStatus();
}

void Staging::AdoptInto(Keyspace& live) {
  Tell(live_, &ServerObserver::OnKeysLeaving, live, slots_);
  for (const int i : keyspace_.indexes()) {
    Database& from = keyspace_.database(i);
    Database& to = live.database(i);
    if (from.size() == 0 && to.size() == 0) continue;
    // What stands there is left over from an earlier owner's time.
    if (to.size() > 0) to.FlushSlots(slots_);
    slots_.ForEach([&](slots::Slot slot) {
      if (std::unique_ptr<SlotTable> table = from.TakeSlot(slot)) to.AdoptSlot(std::move(table));
    });
  }
  Tell(live_, &ServerObserver::OnKeysArrived, slots_);
}

void Staging::AdoptEach(Keyspace& live, absl::FunctionRef<void(int database, const Entry&)> told) {
  for (const int i : keyspace_.indexes()) {
    Database& from = keyspace_.database(i);
    if (from.size() == 0) continue;
    Database& to = live.database(i);
    std::vector<std::string> names;
    from.ForEach([&names](int, const Entry& entry) { names.emplace_back(entry.key()); });
    for (const std::string& name : names) {
      const HashedKey staged = HashKey(keyspace_, name);
      EntryRef ref = from.FindWrite(staged, engine_.now_ms);
      const uint32_t access_clock = ref->access_clock();
      Entry* const entry = from.Extract(ref, staged);
      const HashedKey key = live.Hash(name);
      to.Delete(key, engine_.now_ms);
      const EntryRef placed = to.Insert(key, entry, engine_.now_ms);
      placed->set_access_clock(access_clock);
      told(i, *placed);
      live_.notifier.Notify(kNotifyLoaded, "loaded", name, i);
    }
  }
}

}  // namespace slotmesh::node

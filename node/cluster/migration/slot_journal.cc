#include "node/cluster/migration/slot_journal.h"

#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "node/cluster/migration/records.h"
#include "node/engine/flush.h"
#include "node/keyspace/entry_codec.h"
#include "slots/base/strings.h"
#include "slots/hash_slot.h"

namespace slotmesh::node {
namespace {

constexpr size_t kAll = std::numeric_limits<size_t>::max();
// StagingWalk journals pieces of about this size.
constexpr size_t kPieceBytes = 64 << 10;

void AppendToJournal(Engine& engine, int database, int slot,
                     std::initializer_list<std::string_view> words) {
  engine.journal.Append({.database = database,
                         .slot = slot,
                         .origin = Origin::kMigration,
                         .argv = absl::Span<const std::string_view>(words.begin(), words.size())});
}

void AppendStaged(Engine& engine, const StagedPlan& plan,
                  std::initializer_list<std::string_view> rest) {
  const std::string id = plan.plan.ToHex();
  std::vector<std::string_view> words = {"CLUSTER", "STAGED", id};
  words.insert(words.end(), rest);
  engine.journal.Append({.slot = *plan.slots.First(), .origin = Origin::kMigration, .argv = words});
}

}  // namespace

void JournalKey(Engine& engine, int database, int slot, const Entry& entry) {
  if (!engine.journal.streams()) return;
  const std::string expiry = entry.has_expiry() ? StrCat(entry.expiry()) : "0";
  const std::string value = DumpEntry(entry, engine.config.rdbcompression, database);
  AppendToJournal(engine, database, slot,
                  {"RESTORE", entry.key(), expiry, value, "REPLACE", "ABSTTL"});
}

void JournalArrival(Engine& engine, const slots::SlotSet& slots) {
  if (!engine.journal.streams()) return;
  for (const int i : engine.keyspace.indexes()) {
    Database& db = engine.keyspace.database(i);
    if (db.size() == 0) continue;
    slots.ForEach([&](slots::Slot slot) {
      db.KeysInSlot(slot, kAll, engine.now_ms,
                    [&](const Entry& entry) { JournalKey(engine, i, slot, entry); });
    });
  }
}

void JournalDeparture(Engine& engine, const slots::SlotSet& slots) {
  if (!engine.journal.streams()) return;
  for (const int i : engine.keyspace.whole_indexes()) {
    if (!slots.Contains(static_cast<slots::Slot>(i))) continue;
    if (engine.keyspace.database(i).size() > 0) AppendToJournal(engine, i, i, {"FLUSHDB", "ASYNC"});
  }
  slots.HashSlots().ForEach([&](slots::Slot slot) {
    bool any = false;
    for (int i = 0; i < engine.keyspace.database_count(); ++i) {
      any = any || engine.keyspace.database(i).slot_size(slot) > 0;
    }
    if (any) AppendToJournal(engine, 0, slot, {"CLUSTER", "FLUSHSLOT", StrCat(slot)});
  });
}

void RemoveKeysOfSlots(Engine& engine, const slots::SlotSet& slots) {
  JournalDeparture(engine, slots);
  ++engine.stats.keyspace_changes;
  FlushKeysOfSlots(engine, slots);
}

void JournalStagingBegin(Engine& engine, const StagedPlan& plan) {
  AppendStaged(engine, plan, {"BEGIN", MapVersionText(plan.known_at), plan.slots.ToString()});
}

void JournalStagingData(Engine& engine, const StagedPlan& plan, std::string_view bytes) {
  AppendStaged(engine, plan, {"DATA", bytes});
}

void JournalStagingEnd(Engine& engine, const StagedPlan& plan, StagedEnd end) {
  if (!engine.journal.streams()) return;
  AppendStaged(engine, plan, {end == StagedEnd::kAdopt ? "ADOPT" : "DROP"});
}

void JournalLeaving(Engine& engine, const StagedPlan& plan) {
  if (!engine.journal.streams()) return;
  AppendStaged(engine, plan, {"LEAVE", MapVersionText(plan.known_at), plan.slots.ToString()});
}

std::string MapVersionText(const slots::MapVersion& version) {
  return StrCat(version.log.ToHex(), ":", version.generation, ":", version.sequence);
}

std::optional<slots::MapVersion> ParseMapVersion(std::string_view text) {
  const std::vector<std::string> parts = absl::StrSplit(ToAbsl(text), ':');
  if (parts.size() != 3) return std::nullopt;
  const std::optional<slots::LogId> log = slots::LogId::FromHex(parts[0]);
  slots::MapVersion version;
  if (!log.has_value() || !absl::SimpleAtoi(parts[1], &version.generation) ||
      !absl::SimpleAtoi(parts[2], &version.sequence)) {
    return std::nullopt;
  }
  version.log = *log;
  return version;
}

bool StagingWalk::FindTable() {
  for (; database_ >= 0; database_ = staged_.NextIndex(database_), slot_ = 0) {
    slot_ = staged_.database(database_).NextSlotWithKeys(slot_);
    if (slot_ >= 0) return true;
  }
  return false;
}

void StagingWalk::AppendKey(const Entry& entry) {
  if (parts_.Takes(entry)) return big_.push_back(&entry);
  AppendWholeEntry(database_, entry, &bytes_);
}

bool StagingWalk::AppendMore() {
  if (!big_.empty()) {
    if (parts_.Append(big_database_, *big_.front(), &bytes_)) big_.pop_front();
    return true;
  }
  if (!FindTable()) return false;
  big_database_ = database_;
  cursor_ = staged_.database(database_).Scan(cursor_, slot_, [&](const Entry& e) { AppendKey(e); });
  if (cursor_ == 0) ++slot_;
  return true;
}

bool StagingWalk::Step(Engine& engine, absl::FunctionRef<bool()> out_of_time) {
  if (!begun_) JournalStagingBegin(engine, plan_);
  begun_ = true;
  while (AppendMore()) {
    if (bytes_.size() < kPieceBytes) continue;
    JournalStagingData(engine, plan_, bytes_);
    bytes_.clear();
    if (out_of_time()) return false;
  }
  if (is_final_) AppendFinal(&bytes_);
  if (!bytes_.empty()) JournalStagingData(engine, plan_, bytes_);
  return true;
}

}  // namespace slotmesh::node

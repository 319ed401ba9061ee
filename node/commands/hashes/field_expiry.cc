#include "node/commands/hashes/field_expiry.h"

#include <string>
#include <vector>

namespace slotmesh::node {
namespace {

// Servers differ in the class of this event: for one it is about a hash, for the other about
// expiry. Whoever has asked for either hears of it.
constexpr auto kNotifyFieldsExpired = static_cast<NotifyFlag>(kNotifyHash | kNotifyExpired);

void Journalise(Engine& engine, int database, const HashedKey& key,
                const std::vector<std::string_view>& fields) {
  std::vector<std::string_view> words = {"HDEL", key.bytes};
  words.insert(words.end(), fields.begin(), fields.end());
  engine.journal.Append({.database = database,
                         .slot = engine.keyspace.cluster() ? key.slot : kNoSlot,
                         .origin = Origin::kExpiry,
                         .argv = words});
}

}  // namespace

uint64_t ExpireFieldsOf(Engine& engine, int database, std::string_view key_bytes,
                        const Hash::Sweep& bounds, bool* done) {
  *done = true;
  Database& db = engine.keyspace.database(database);
  const HashedKey key = HashKey(engine.keyspace, key_bytes);
  EntryRef ref = db.FindWrite(key, engine.now_ms);
  if (!ref || ref->kind() != Hash::kKind) return 0;
  auto& hash = static_cast<Hash&>(*ref->object());
  const bool had = hash.expiring() > 0;
  const bool listened =
      engine.journal.active() || engine.notifier.AnybodyHears(kNotifyFieldsExpired);
  uint64_t removed = 0;
  std::vector<std::string> names;
  *done = hash.RemoveDue(engine.now_ms, bounds, [&](std::string_view field) {
    ++removed;
    if (listened) names.emplace_back(field);
  });
  db.PartsChanged(ref, had);
  if (removed == 0) return 0;
  engine.stats.expired_fields += removed;
  const std::vector<std::string_view> fields(names.begin(), names.end());
  if (engine.journal.active()) Journalise(engine, database, key, fields);
  db.SignalModified(key);
  const bool emptied = hash.empty();
  if (emptied) db.Delete(key, engine.now_ms);
  engine.notifier.Notify({kNotifyFieldsExpired, "hexpired", key.bytes, database, {fields}});
  if (emptied) engine.notifier.Notify(kNotifyGeneric, "del", key.bytes, database);
  return removed;
}

}  // namespace slotmesh::node

#include "node/search/local/deletion.h"

#include "node/engine/request_filter.h"
#include "node/engine/too_few_copies.h"
#include "node/resp/errors.h"

namespace slotmesh::node::search {

std::string_view RefusalOfDeletions(const Engine& engine, bool synced) {
  if (engine.replication.is_replica) return errors::kReadOnly;
  if (TooFewReplicas(engine)) return errors::kNoReplicas;
  if (synced && !engine.role->EnoughInSync()) return errors::kNotEnoughInSync;
  return engine.disk_refusal;
}

bool DeleteDocument(Engine& engine, int database, const Definition& definition,
                    const HashedKey& key) {
  if (engine.pause.Holds(Flag::kWrite, engine.now_ms) || engine.held_keys.Contains(key.bytes))
    return false;
  Database& keys = engine.keyspace.database(database);
  const Entry* entry = keys.FindRaw(key);
  if (entry == nullptr || entry->type_name() != (definition.on_json ? "ReJSON-RL" : "hash"))
    return true;
  const JournalScope unit(engine.journal);
  if (!keys.Delete(key, engine.now_ms, /*lazy=*/true)) return true;
  ++engine.stats.keyspace_changes;
  if (engine.journal.active()) {
    const std::string_view words[] = {"UNLINK", key.bytes};
    engine.journal.Append({.database = database,
                           .slot = engine.keyspace.cluster() ? key.slot : kNoSlot,
                           .origin = Origin::kClient,
                           .argv = words});
  }
  engine.notifier.Notify(kNotifyGeneric, "del", key.bytes, database);
  UnitEnd* const unit_end = engine.unit_end;
  if (engine.journal.depth() == 1 && unit_end != nullptr && unit_end->pending()) unit_end->Run();
  return true;
}

}  // namespace slotmesh::node::search

// Emptying the whole keyspace.
#ifndef SLOTMESH_NODE_ENGINE_FLUSH_H_
#define SLOTMESH_NODE_ENGINE_FLUSH_H_

#include <cstdint>
#include <string_view>

#include "node/engine/engine.h"
#include "node/engine/server_observer.h"

namespace slotmesh::node {

// While it lives, removed keys are freed on the spot if `sync`.
class FreeingMode {
 public:
  FreeingMode(Keyspace& keyspace, bool sync) : keyspace_(keyspace), before_(keyspace.reclaimer()) {
    if (sync) keyspace_.set_reclaimer(nullptr);
  }
  ~FreeingMode() { keyspace_.set_reclaimer(before_); }
  FreeingMode(const FreeingMode&) = delete;
  FreeingMode& operator=(const FreeingMode&) = delete;

 private:
  Keyspace& keyspace_;
  Reclaimer* before_;
};

// All keys of all databases go; observers hear of it before and after. Nothing is journaled.
// Unless `in_background`, modules' values are freed on this thread, as observers are told.
inline void FlushKeyspace(Engine& engine, bool in_background) {
  const FreeingMode mode(engine.keyspace, /*sync=*/!in_background);
  Tell(engine, &ServerObserver::OnFlush, -1, in_background, true);
  engine.keyspace.Flush();
  Tell(engine, &ServerObserver::OnFlush, -1, in_background, false);
}

// Empties one database, and returns the number of keys that it removed. Journals nothing.
inline int64_t FlushDatabase(Engine& engine, int index, bool sync) {
  const FreeingMode mode(engine.keyspace, sync);
  Database& database = engine.keyspace.database(index);
  const uint64_t keys = database.size();
  Tell(engine, &ServerObserver::OnFlush, index, !sync, true);
  database.Flush();
  Tell(engine, &ServerObserver::OnFlush, index, !sync, false);
  return static_cast<int64_t>(keys);
}

// The keys of `slots` go from all databases. Nothing is journaled. REQUIRES: cluster mode.
inline void FlushKeysOfSlots(Engine& engine, const slots::SlotSet& slots) {
  Tell(engine, &ServerObserver::OnKeysLeaving, engine.keyspace, slots);
  for (const int i : engine.keyspace.indexes()) {
    Database& database = engine.keyspace.database(i);
    if (database.size() > 0) database.FlushSlots(slots);
  }
}

// Empties all databases of the node's own accord, and journals that. FLUSHALL spares whole
// databases, so each of them needs a FLUSHDB.
inline void RemoveAllKeys(Engine& engine) {
  const JournalScope unit(engine.journal);
  for (const int index : engine.keyspace.whole_indexes()) {
    if (engine.keyspace.database(index).size() == 0) continue;
    const std::string_view words[] = {"FLUSHDB", "ASYNC"};
    engine.journal.Append({.database = index, .origin = Origin::kClient, .argv = words});
  }
  FlushKeyspace(engine, /*in_background=*/true);
  const std::string_view words[] = {"FLUSHALL"};
  engine.journal.Append({.origin = Origin::kClient, .argv = words});
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ENGINE_FLUSH_H_

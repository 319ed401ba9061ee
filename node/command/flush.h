// Emptying the whole keyspace.
#ifndef SLOTMESH_NODE_COMMAND_FLUSH_H_
#define SLOTMESH_NODE_COMMAND_FLUSH_H_

#include <string_view>

#include "node/command/engine.h"
#include "node/command/server_observer.h"

namespace slotmesh::node {

// All keys of all databases go; observers hear of it before and after. Nothing is journaled.
// `in_background`: what observers are told of how memory is freed.
inline void FlushKeyspace(Engine& engine, bool in_background) {
  Tell(engine, &ServerObserver::OnFlush, -1, in_background, true);
  engine.keyspace.Flush();
  Tell(engine, &ServerObserver::OnFlush, -1, in_background, false);
}

// The keys of `slots` go from all databases. Nothing is journaled. REQUIRES: cluster mode.
inline void FlushKeysOfSlots(Engine& engine, const slots::SlotSet& slots) {
  Tell(engine, &ServerObserver::OnKeysLeaving, engine.keyspace, slots);
  for (int i = 0; i < engine.keyspace.database_count(); ++i) {
    Database& database = engine.keyspace.database(i);
    if (database.size() > 0) database.FlushSlots(slots);
  }
}

// FLUSHALL of the node's own accord: files and replicas hear of it.
inline void RemoveAllKeys(Engine& engine) {
  FlushKeyspace(engine, /*in_background=*/true);
  const std::string_view words[] = {"FLUSHALL"};
  engine.journal.Append({.origin = Origin::kClient, .argv = words});
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMAND_FLUSH_H_

// Whether a primary has the copies that its settings require for a write. Engine thread only.
#ifndef SLOTMESH_NODE_ENGINE_TOO_FEW_COPIES_H_
#define SLOTMESH_NODE_ENGINE_TOO_FEW_COPIES_H_

#include "node/engine/engine.h"
#include "node/engine/shard_role.h"

namespace slotmesh::node {

// True if fewer good replicas are connected than min-replicas-to-write requires.
inline bool TooFewReplicas(const Engine& engine) {
  const Config& config = engine.config;
  return config.min_replicas_to_write > 0 && config.min_replicas_max_lag > 0 &&
         engine.replication.good_replicas < config.min_replicas_to_write;
}

// True if the client writes in synced mode and fewer than min-in-sync copies are in sync.
inline bool TooFewInSync(const Engine& engine, const Client& client) {
  return IsSynced(engine, client) && !engine.role->EnoughInSync();
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ENGINE_TOO_FEW_COPIES_H_

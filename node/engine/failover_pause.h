// Whether clients are paused because another node is to take over. Engine thread only.
#ifndef SLOTMESH_NODE_ENGINE_FAILOVER_PAUSE_H_
#define SLOTMESH_NODE_ENGINE_FAILOVER_PAUSE_H_

#include "node/engine/engine.h"

namespace slotmesh::node {

// A shutdown that hands over has a pause of its own, which hides that of the failover.
inline bool IsPausedForFailover(const Engine& engine) {
  return engine.pause.active(engine.now_ms) != Pause::Kind::kNone &&
         engine.pause.purpose(engine.now_ms) != Pause::Purpose::kClients;
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ENGINE_FAILOVER_PAUSE_H_

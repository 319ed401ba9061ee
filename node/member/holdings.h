// Describes the data that a node holds, and whether its files keep it.
//
// Engine thread only. A walk over the slots costs one look-up for each slot and database.
#ifndef SLOTMESH_NODE_MEMBER_HOLDINGS_H_
#define SLOTMESH_NODE_MEMBER_HOLDINGS_H_

#include <cstdint>

#include "admin/view/cluster_control.h"
#include "node/config/config.h"
#include "node/engine/engine.h"
#include "slots/slot_map.h"
#include "slots/slot_set.h"

namespace slotmesh::node {

// True if an append-only file is on disk that no later write has left behind.
bool HasCurrentAof(const Config& config);

// True if the node has neither save points nor an append-only file. False also if a current
// append-only file is on disk, because the node may have been started with a wrong configuration.
bool KeepsNoFiles(const Config& config);

// `view` is this node's own. `serves_as_primary` is ShardRole::GivesCopies().
admin::OwnCopy OwnCopyIn(const admin::ClusterView& view, bool serves_as_primary);

admin::Holdings GatherHoldings(const Engine& engine, const slots::SlotMap& map);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_HOLDINGS_H_

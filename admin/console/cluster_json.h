// The console's /api/cluster: shards, members, moves and findings. Pure functions.
#ifndef SLOTMESH_ADMIN_CONSOLE_CLUSTER_JSON_H_
#define SLOTMESH_ADMIN_CONSOLE_CLUSTER_JSON_H_

#include <string>

#include "admin/diagnosis/standalone_state.h"
#include "admin/view/cluster_view.h"

namespace slotmesh::admin {

std::string ClusterJson(const ClusterView& view);

// The same form for a node outside cluster mode. It appears as one shard without slots.
std::string StandaloneJson(const StandaloneState& node);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CONSOLE_CLUSTER_JSON_H_

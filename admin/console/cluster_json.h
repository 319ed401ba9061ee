// The console's /api/cluster: shards, members, moves and findings. Pure functions.
#ifndef SLOTMESH_ADMIN_CONSOLE_CLUSTER_JSON_H_
#define SLOTMESH_ADMIN_CONSOLE_CLUSTER_JSON_H_

#include <cstdint>
#include <string>

#include "admin/view/cluster_view.h"
#include "admin/view/info_fields.h"

namespace slotmesh::admin {

std::string ClusterJson(const ClusterView& view);

// The same form for a node outside cluster mode. It appears as one shard without slots.
std::string StandaloneJson(const std::string& address, const InfoFields& info,
                           uint64_t min_replicas);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CONSOLE_CLUSTER_JSON_H_

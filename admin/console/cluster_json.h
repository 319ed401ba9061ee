// The console's /api/cluster: shards, members, moves and findings. Pure functions.
#ifndef SLOTMESH_ADMIN_CONSOLE_CLUSTER_JSON_H_
#define SLOTMESH_ADMIN_CONSOLE_CLUSTER_JSON_H_

#include <string>

#include "absl/time/time.h"
#include "admin/diagnosis/standalone_state.h"
#include "admin/view/cluster_view.h"

namespace slotmesh::admin {

struct ConsoleHeading {
  std::string cluster_name;  // May be empty.
  absl::Time now;  // The page takes ages from the node's clock, because the browser's may differ.
};

std::string ClusterJson(const ConsoleHeading& heading, const ClusterView& view);

// The same form for a node outside cluster mode. It appears as one shard without slots.
std::string StandaloneJson(const ConsoleHeading& heading, const StandaloneState& node);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CONSOLE_CLUSTER_JSON_H_

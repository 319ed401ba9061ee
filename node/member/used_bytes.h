// Measures memory and data, for the placement and the balancing of whole databases.
//
// Engine thread only. No cost grows with the number of keys.
#ifndef SLOTMESH_NODE_MEMBER_USED_BYTES_H_
#define SLOTMESH_NODE_MEMBER_USED_BYTES_H_

#include <cstdint>
#include <optional>

#include "admin/view/cluster_control.h"
#include "node/cluster/serving/cluster_state.h"
#include "node/config/config_store.h"
#include "node/engine/engine.h"
#include "node/replication/replicas.h"
#include "slots/ids.h"

namespace slotmesh::node {

// The memory that a member uses. Absent if no report of that member has arrived.
std::optional<uint64_t> UsedBytesOf(const Engine& engine, const ClusterState& state,
                                    const slots::NodeId& member);

// The bytes of hash slots are extrapolated from a sample. Unchanged data gives the same result.
admin::DataSizes MeasureData(const Engine& engine, const ConfigStore& settings,
                             const Replicas& replicas);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_USED_BYTES_H_

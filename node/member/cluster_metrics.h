// Gathers the cluster's metrics, as this node sees the cluster. Engine thread only.
#ifndef SLOTMESH_NODE_MEMBER_CLUSTER_METRICS_H_
#define SLOTMESH_NODE_MEMBER_CLUSTER_METRICS_H_

#include "admin/monitoring/metrics.h"
#include "gossip/bus/transport.h"
#include "node/cluster/driver/disk_health.h"
#include "node/cluster/migration/migration_history.h"
#include "node/cluster/serving/cluster_state.h"
#include "node/cluster/single/relay_stats.h"
#include "node/engine/engine.h"

namespace slotmesh::node {

admin::ClusterMetrics GatherClusterMetrics(const Engine& engine, const ClusterState& state,
                                           const MigrationHistory& history, bus::TransportStats bus,
                                           const RelayStats& relay, const DiskCondition& disk,
                                           std::vector<admin::Finding> findings);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_CLUSTER_METRICS_H_

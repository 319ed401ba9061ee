// Builds this node's report of its own condition (admin/view/health_report.h).
//
// Engine thread only. The cost is independent of the data, except for a walk over the records of
// slot moves while one is running.
#ifndef SLOTMESH_NODE_MEMBER_OWN_HEALTH_H_
#define SLOTMESH_NODE_MEMBER_OWN_HEALTH_H_

#include "admin/view/health_report.h"
#include "node/clients/client_table.h"
#include "node/cluster/migration/migration_history.h"
#include "node/cluster/serving/cluster_state.h"
#include "node/commands/server/persistence.h"
#include "node/engine/engine.h"
#include "node/replication/replication.h"

namespace slotmesh::node {

struct HealthSources {
  const Engine& engine;
  const ClientTable& clients;
  const Persistence& files;
  const Replication& replication;
  const ClusterState& state;
  const MigrationHistory& moves;
};

// The report lacks the faults that LastingFaults adds.
admin::HealthReport GatherOwnHealth(const HealthSources& sources);

// The kind of the running CLIENT PAUSE. kNone while a failover or a shutdown pauses the clients.
Pause::Kind ClientPauseOf(const Engine& engine);
// True if the clients use at least nine tenths of maxclients.
bool IsNearClientLimit(const Engine& engine, const ClientTable& clients);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_OWN_HEALTH_H_

// Builds this node's report of its own condition (admin/health_report.h).
//
// Engine thread only. The cost is independent of the data, except for a walk over the records of
// slot moves while one is running.
#ifndef SLOTMESH_NODE_APP_OWN_HEALTH_H_
#define SLOTMESH_NODE_APP_OWN_HEALTH_H_

#include "admin/health_report.h"
#include "node/cluster/cluster_state.h"
#include "node/cluster/migration/migration_book.h"
#include "node/command/client_table.h"
#include "node/command/engine.h"
#include "node/commands/persistence.h"
#include "node/replication/replication.h"

namespace slotmesh::node {

struct HealthSources {
  const Engine& engine;
  const ClientTable& clients;
  const Persistence& files;
  const Replication& replication;
  const ClusterState& state;
  const MigrationBook& moves;
};

admin::HealthReport GatherOwnHealth(const HealthSources& sources);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_APP_OWN_HEALTH_H_

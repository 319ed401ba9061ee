// Reports a node's slow log and its notable clients for the console. Engine thread only.
#ifndef SLOTMESH_NODE_LOAD_CLIENT_REPORTS_H_
#define SLOTMESH_NODE_LOAD_CLIENT_REPORTS_H_

#include <cstddef>

#include "admin/load/reports.h"
#include "node/clients/client_table.h"
#include "node/engine/engine.h"

namespace slotmesh::node {

// The latest `count` entries.
admin::SlowReport ReportSlowLog(const Engine& engine, size_t count);

// The `count` clients with most memory, and as many with most commands. Each is listed once.
admin::ClientReport ReportClients(const Engine& engine, const ClientTable& clients, size_t count);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_LOAD_CLIENT_REPORTS_H_

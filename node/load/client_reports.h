// Reports a node's slow log and its notable clients. Engine thread only.
#ifndef SLOTMESH_NODE_LOAD_CLIENT_REPORTS_H_
#define SLOTMESH_NODE_LOAD_CLIENT_REPORTS_H_

#include <cstddef>
#include <cstdint>

#include "absl/types/span.h"
#include "admin/load/reports.h"
#include "node/clients/client_table.h"
#include "node/engine/engine.h"

namespace slotmesh::node {

// The latest `count` entries.
admin::SlowReport ReportSlowLog(const Engine& engine, size_t count);

enum class ClientOrder : uint8_t { kMemory, kCommands, kAge, kIdle };

// The `count` greatest clients in each of the `orders`, and as many links between nodes. Each
// client is listed once.
admin::ClientReport ReportClients(const Engine& engine, const ClientTable& clients,
                                  absl::Span<const ClientOrder> orders, size_t count);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_LOAD_CLIENT_REPORTS_H_

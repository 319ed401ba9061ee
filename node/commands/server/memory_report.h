// Where the process's memory is: what INFO memory and MEMORY say in their own words.
#ifndef SLOTMESH_NODE_COMMANDS_SERVER_MEMORY_REPORT_H_
#define SLOTMESH_NODE_COMMANDS_SERVER_MEMORY_REPORT_H_

#include <algorithm>
#include <cstdint>

#include "node/commands/server/server.h"
#include "node/stats/memory.h"

namespace slotmesh::node {

// Of all clients together.
struct ClientTotals {
  uint64_t memory_bytes = 0;
  uint64_t largest_input = 0;
  uint64_t largest_output = 0;
  uint64_t replicas = 0;
};
ClientTotals MeasureClients(const Engine& engine, const ClientTable& clients);

// a / b, 0 where there is no b; and what a has more than b.
inline double Ratio(uint64_t a, uint64_t b) {
  return b == 0 ? 0 : static_cast<double>(a) / static_cast<double>(b);
}
inline double Percent(uint64_t part, uint64_t whole) { return 100 * Ratio(part, whole); }
inline uint64_t Above(uint64_t a, uint64_t b) { return a - std::min(a, b); }

// All in bytes.
struct MemoryReport {
  MemoryUse allocator;
  uint64_t resident = 0;
  uint64_t peak = 0;
  uint64_t startup = 0;
  uint64_t backlog = 0;   // Of the replication stream,
  uint64_t replicas = 0;  // and what slow replicas need beyond it.
  uint64_t clients = 0;
  uint64_t cluster_links = 0;  // Frames that wait to be sent to other nodes.
  uint64_t bus_buffers = 0;
  uint64_t aof_buffer = 0;
  uint64_t snapshot_buffers = 0;
  uint64_t scripts = 0;       // Texts of scripts that are cached,
  uint64_t libraries = 0;     // and of function libraries.
  uint64_t tables = 0;        // Of the keyspace.
  uint64_t shared_names = 0;  // Of hashes. They are part of the dataset.
  uint64_t uncounted = 0;
  uint64_t keys = 0;  // Their number.

  uint64_t used() const { return allocator.allocated_bytes; }
  uint64_t overhead() const {
    return startup + backlog + replicas + clients + cluster_links + bus_buffers + aof_buffer +
           snapshot_buffers + scripts + libraries + tables;
  }
  uint64_t dataset() const { return Above(used(), overhead()); }
  // What came after the start.
  uint64_t net() const { return Above(used(), startup); }
  double dataset_percent() const { return std::min(100.0, Percent(dataset(), net())); }
  double peak_percent() const { return Percent(used(), peak); }
};

// Takes some microseconds, and more with many clients. Leaves out `own_bytes`, which the caller has
// allocated only to write its report. A full node would otherwise appear to exceed maxmemory.
MemoryReport MeasureMemory(Engine& engine, const ServerFamily& family, uint64_t own_bytes = 0);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_SERVER_MEMORY_REPORT_H_

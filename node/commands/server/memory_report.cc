#include "node/commands/server/memory_report.h"

namespace slotmesh::node {

ClientTotals MeasureClients(const Engine& engine, const ClientTable& clients) {
  ClientTotals totals;
  clients.ForEach([&](Client& client) {
    if (client.host() != nullptr) client.host()->MeasureBuffers(client);
    totals.memory_bytes += ClientMemory(client, engine.watches.CountOf(client));
    totals.largest_input = std::max<uint64_t>(totals.largest_input, client.query_buffer_bytes);
    totals.largest_output = std::max<uint64_t>(totals.largest_output, client.output.size());
    if (client.is_replica) ++totals.replicas;
  });
  return totals;
}

MemoryReport MeasureMemory(Engine& engine, const ServerFamily& family, uint64_t own_bytes) {
  MemoryReport report;
  report.allocator = family.allocator.Read(engine.now_ms);
  report.allocator.allocated_bytes = Above(report.used(), own_bytes);
  report.resident = family.allocator.process_resident_bytes();
  engine.stats.peak_memory_bytes = std::max(engine.stats.peak_memory_bytes, report.used());
  report.peak = engine.stats.peak_memory_bytes;
  report.startup = engine.stats.startup_memory_bytes;
  if (const ReplicationView* replication = family.replication; replication != nullptr) {
    report.replicas = replication->replicas_bytes();
    report.backlog = Above(replication->backlog_bytes(), report.replicas);
  }
  report.clients = MeasureClients(engine, family.clients).memory_bytes;
  report.cluster_links = engine.stats.bus.queued_bytes;
  report.aof_buffer = family.persistence.StatusOfAof().buffer_memory_bytes;
  report.snapshot_buffers = family.snapshot_buffers.bytes();
  if (family.scripts != nullptr) {
    const ScriptUsage scripts = family.scripts->Measure();
    report.scripts = scripts.eval_cache_bytes;
    report.libraries = scripts.libraries_bytes;
  }
  for (const int i : engine.keyspace.indexes()) {
    report.tables += engine.keyspace.database(i).TableMemory();
  }
  report.shared_names = engine.shared_names.MemoryUsage();
  report.uncounted = family.memory_limit.uncounted_bytes();
  if (family.bus_buffers != nullptr) {
    // Tools subtract the uncounted memory from the used one, so both must be of the same moment.
    // The limit's own figure of these buffers may be a second old, and megabytes off.
    report.bus_buffers = family.allocator.bus_buffer_bytes();
    report.uncounted = report.uncounted - family.bus_buffers->bytes() + report.bus_buffers;
  }
  report.keys = engine.keyspace.size();
  return report;
}

}  // namespace slotmesh::node

#include "node/app/metrics_source.h"

#include <sys/resource.h>

#include <utility>
#include <vector>

#include "node/app/version.h"
#include "node/stats/memory.h"

namespace slotmesh::node {
namespace {

double Seconds(const timeval& time) {
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
}

// Appends `command` and its subcommands, except those that no client has sent.
void AddCommand(const Command& command, std::vector<admin::CommandMetrics>* out) {
  const CommandStats& stats = command.stats();
  if (stats.calls > 0 || stats.rejected > 0) {
    out->push_back({
        .name = std::string(command.full_name()),
        .rejected = stats.rejected,
        .failed = stats.failed,
        .latency =
            stats.latency != nullptr ? admin::SnapshotOf(*stats.latency) : admin::EmptyLatency(),
    });
  }
  for (const auto& sub : command.subcommands()) AddCommand(*sub, out);
}

std::vector<admin::CommandMetrics> GatherCommands(const Engine& engine) {
  std::vector<admin::CommandMetrics> commands;
  for (const auto& command : engine.registry.commands()) AddCommand(*command, &commands);
  return commands;
}

std::vector<admin::ErrorMetrics> GatherErrors(const ServerStats& stats) {
  std::vector<admin::ErrorMetrics> errors;
  for (const auto& [code, count] : stats.errors) errors.push_back({.code = code, .count = count});
  return errors;
}

std::vector<admin::ErrorMetrics> GatherAclDenials(const ServerStats::AclDenials& denials) {
  return {{"auth", denials.auth},         {"command", denials.command},
          {"key", denials.key},           {"channel", denials.channel},
          {"database", denials.database}, {"tls-cert", denials.certificate}};
}

// Returns database 0 and every other database that has keys.
std::vector<admin::DatabaseMetrics> GatherDatabases(const Engine& engine) {
  std::vector<admin::DatabaseMetrics> databases;
  for (int i = 0; i < engine.keyspace.database_count(); ++i) {
    const Database& db = engine.keyspace.database(i);
    if (db.size() == 0 && i != 0) continue;
    databases.push_back({.database = i, .keys = db.size(), .expiring_keys = db.expiring()});
  }
  return databases;
}

}  // namespace

admin::MetricsSnapshot GatherMetrics(MetricsSources sources) {
  const Engine& engine = sources.engine;
  const ServerStats& stats = engine.stats;
  const KeyspaceStats& keys = engine.keyspace.stats();
  const int64_t uptime_micros = engine.clock.WallMicros() - sources.start_micros;
  rusage used{};
  getrusage(RUSAGE_SELF, &used);
  return {
      .version = std::string(kVersion),
      .node_id = std::move(sources.node_id),
      .uptime_seconds = static_cast<double>(uptime_micros) / 1e6,
      .cpu_user_seconds = Seconds(used.ru_utime),
      .cpu_system_seconds = Seconds(used.ru_stime),
      .connected_clients = sources.clients.size(),
      .blocked_clients = engine.blocked.with_connection() + engine.parking.size(),
      .max_clients = engine.config.maxclients,
      .connections_received = stats.connections_received,
      .connections_rejected = stats.connections_rejected,
      .input_bytes = stats.net_input_bytes,
      .output_bytes = stats.net_output_bytes,
      .commands_processed = stats.commands_processed,
      .commands = GatherCommands(engine),
      .errors = GatherErrors(stats),
      .protocol_errors = stats.protocol_errors,
      .acl_denials = GatherAclDenials(stats.acl_denials),
      .memory_used_bytes = engine.used_memory_bytes,
      .memory_peak_bytes = stats.peak_memory_bytes,
      .memory_resident_bytes = ProcessResidentBytes(),
      .memory_max_bytes = engine.config.maxmemory,
      .databases = GatherDatabases(engine),
      .expired_keys = keys.expired,
      .evicted_keys = keys.evicted,
      .keyspace_hits = keys.hits,
      .keyspace_misses = keys.misses,
      .discarded_bytes = sources.replication.discarded().bytes,
      .discarded_commands = sources.replication.discarded().commands,
      .cluster = std::move(sources.cluster),
  };
}

}  // namespace slotmesh::node

// INFO's sections about the process and its state; counters are in info_statistics.cc.
#include "node/commands/server/info_sections.h"

#include <algorithm>
#include <optional>
#include <string_view>

#include "absl/strings/str_replace.h"
#include "node/commands/connection/connection.h"
#include "node/commands/server/memory_report.h"
#include "node/engine/user_accounts.h"
#include "node/keyspace/access_clock.h"
#include "node/stats/memory.h"
#include "node/stats/process.h"
#include "node/tls/certificates.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {
namespace {

constexpr InfoSection kSections[] = {
    {"server", true, InfoPlace::kClientsNode, &InfoServer},
    {"tls", false, InfoPlace::kClientsNode, &InfoTls},
    {"clients", true, InfoPlace::kAllNodes, &InfoClients},
    {"memory", true, InfoPlace::kOwner, &InfoMemory},
    {"persistence", true, InfoPlace::kOwner, &InfoPersistence},
    {"stats", true, InfoPlace::kOwner, &InfoStats},
    {"replication", true, InfoPlace::kClientsNode, &InfoReplication},
    {"cpu", true, InfoPlace::kOwner, &InfoCpu},
    {"hotkeys", true, InfoPlace::kOwner, &InfoHotKeys},
    {"modules", true, InfoPlace::kOwner, &InfoModules},
    {"search", false, InfoPlace::kOwner, &InfoSearch, /*only_by_name=*/true},
    {"commandstats", false, InfoPlace::kOwner, &InfoCommandStats},
    {"errorstats", true, InfoPlace::kOwner, &InfoErrorStats},
    {"latencystats", false, InfoPlace::kOwner, &InfoLatencyStats},
    {"cluster", true, InfoPlace::kClientsNode, &InfoCluster},
    {"scriptingengines", false, InfoPlace::kOwner, &InfoScriptingEngines},
    {"keyspace", true, InfoPlace::kAllNodes, &InfoKeyspace},
    {"keysizes", false, InfoPlace::kAllNodes, &InfoKeySizes, /*only_by_name=*/true},
    {"debug", false, InfoPlace::kOwner, &InfoDebug, /*only_by_name=*/true},
};

void Allocator(const MemoryUse& use, uint64_t resident, InfoText& text) {
  text.Add("allocator_frag_ratio", Ratio(use.active_bytes, use.allocated_bytes), 2);
  text.Add("allocator_frag_bytes", Above(use.active_bytes, use.allocated_bytes));
  text.Add("allocator_rss_ratio", Ratio(use.resident_bytes, use.active_bytes), 2);
  text.Add("allocator_rss_bytes", Above(use.resident_bytes, use.active_bytes));
  text.Add("rss_overhead_ratio", Ratio(resident, use.resident_bytes), 2);
  text.Add("rss_overhead_bytes",
           static_cast<int64_t>(resident) - static_cast<int64_t>(use.resident_bytes));
  text.Add("mem_fragmentation_ratio", Ratio(resident, use.allocated_bytes), 2);
  text.Add("mem_fragmentation_bytes",
           static_cast<int64_t>(resident) - static_cast<int64_t>(use.allocated_bytes));
}

void Scripts(const ScriptUsage& usage, InfoText& text) {
  const uint64_t scripts = usage.eval_cache_bytes + usage.libraries_bytes;
  text.AddBytes("used_memory_lua", usage.eval_vm_bytes);
  text.Add("used_memory_vm_eval", usage.eval_vm_bytes);
  text.Add("used_memory_scripts_eval", usage.eval_cache_bytes);
  text.Add("number_of_cached_scripts", usage.cached_scripts);
  text.Add("number_of_functions", usage.functions);
  text.Add("number_of_libraries", usage.libraries);
  text.Add("used_memory_vm_functions", usage.functions_vm_bytes);
  text.AddBytes("used_memory_vm_total", usage.eval_vm_bytes + usage.functions_vm_bytes);
  text.Add("used_memory_functions", usage.libraries_bytes);
  text.AddBytes("used_memory_scripts", scripts);
}

bool ShowsCluster(const InfoSource& source) {
  return source.single == nullptr && source.engine.role->in_cluster();
}

ClientCounts CountsOf(const InfoSource& source, const ClientTotals& totals) {
  if (source.single != nullptr) return source.single->clients;
  const Engine& engine = source.engine;
  return {.connected = static_cast<int64_t>(source.family.clients.size() - totals.replicas),
          .blocked = static_cast<int64_t>(CountBlockedClients(engine)),
          .tracking = static_cast<int64_t>(engine.messages.tracking.clients()),
          .subscribed = static_cast<int64_t>(engine.messages.pubsub.clients())};
}

// The single port is a primary without replicas, whatever this node is in its shard.
void WriteLonePrimary(const ServerIdentity& identity, InfoText& text) {
  text.Add("role", "master");
  text.Add("connected_slaves", 0);
  text.Add("master_failover_state", "no-failover");
  text.Add("master_replid", identity.run_id);
  text.Add("master_replid2", std::string(identity.run_id.size(), '0'));
  text.Add("master_repl_offset", 0);
  text.Add("second_repl_offset", -1);
  for (const std::string_view field : {"repl_backlog_active", "repl_backlog_size",
                                       "repl_backlog_first_byte_offset", "repl_backlog_histlen"}) {
    text.Add(field, 0);
  }
}

}  // namespace

absl::Span<const InfoSection> InfoSections() { return kSections; }

void InfoServer(const InfoSource& source, InfoText& text) {
  const ServerIdentity& identity = source.family.identity;
  const int64_t now_ms = source.engine.now_ms;
  const int64_t uptime = (now_ms - identity.start_ms) / kMillisPerSecond;
  text.Section("Server");
  text.Add("redis_version", source.engine.config.reported_redis_version);
  text.Add("server_name", "slotmesh");
  text.Add("slotmesh_version", identity.version);
  text.Add("valkey_version", kValkeyVersion);
  text.Add("valkey_release_stage", "ga");
  text.Add("redis_git_sha1", "00000000");
  text.Add("redis_git_dirty", 0);
  text.Add("redis_build_id", "0");
  // Tools that find valkey_version expect Valkey's name for this field.
  for (const std::string_view field : {"redis_mode", "server_mode"}) {
    text.Add(field, ShowsCluster(source) ? "cluster" : "standalone");
  }
  text.Add("os", OperatingSystem());
  text.Add("arch_bits", 8 * sizeof(void*));
  text.Add("multiplexing_api", "epoll");
  text.Add("gcc_version", absl::StrCat(__GNUC__, ".", __GNUC_MINOR__, ".", __GNUC_PATCHLEVEL__));
  text.Add("process_id", ProcessId());
  text.Add("process_supervised", identity.supervisor);
  text.Add("run_id", identity.run_id);
  text.Add("tcp_port",
           source.single != nullptr ? source.single->port : source.family.control.port());
  text.Add("server_time_usec", source.engine.clock.WallMicros());
  text.Add("uptime_in_seconds", uptime);
  text.Add("uptime_in_days", uptime / kSecondsPerDay);
  text.Add("hz", source.family.control.timer_hz());
  text.Add("configured_hz", source.engine.config.hz);
  text.Add("lru_clock", LruClock(now_ms));
  text.Add("executable", identity.executable);
  text.Add("config_file", source.family.settings.file());
  text.Add("io_threads_active", source.engine.config.io_threads > 1 ? 1 : 0);
  // A line break in the configured text would add a field.
  text.Add("availability_zone",
           absl::StrReplaceAll(source.engine.config.availability_zone, {{"\r", " "}, {"\n", " "}}));
  const std::optional<int64_t> shutdown_ms = source.family.shutdown.millis_left();
  if (shutdown_ms.has_value()) text.Add("shutdown_in_milliseconds", *shutdown_ms);
  if (source.family.write_findings_info != nullptr) source.family.write_findings_info(text);
}

void InfoTls(const InfoSource& source, InfoText& text) {
  const int64_t now_s = source.engine.now_ms / kMillisPerSecond;
  const auto add = [&](std::string_view role, const std::optional<Certificate>& certificate) {
    const Certificate shown = certificate.value_or(Certificate{.serial = "none"});
    text.Add(StrCat("tls_", role, "_cert_serial"), shown.serial);
    text.Add(StrCat("tls_", role, "_cert_expires_in_seconds"),
             std::max<int64_t>(shown.expires_s - now_s, 0));
  };
  const Certificates all =
      source.family.certificates == nullptr ? Certificates() : *source.family.certificates;
  text.Section("TLS");
  add("server", all.server);
  add("client", all.client);
  add("ca", all.authority);
}

std::string_view PauseReason(const Pause& pause, int64_t now_ms) {
  switch (pause.purpose(now_ms)) {
    case Pause::Purpose::kClients:
      return pause.active(now_ms) == Pause::Kind::kNone ? "none" : "client_pause";
    case Pause::Purpose::kFailover:
      return "failover_in_progress";
    case Pause::Purpose::kShutdown:
      return "shutdown_in_progress";
  }
  return "";
}

void InfoClients(const InfoSource& source, InfoText& text) {
  const Engine& engine = source.engine;
  const ClientTotals totals = MeasureClients(engine, source.family.clients);
  const Pause::Kind pause = engine.pause.active(engine.now_ms);
  const ClientCounts counts = CountsOf(source, totals);
  text.Section("Clients");
  text.Add("connected_clients", counts.connected);
  text.Add("cluster_connections", ShowsCluster(source) ? engine.stats.bus.connections : 0);
  text.Add("maxclients", engine.config.maxclients);
  text.Add("client_recent_max_input_buffer", totals.largest_input);
  text.Add("client_recent_max_output_buffer", totals.largest_output);
  text.Add("blocked_clients", counts.blocked);
  text.Add("tracking_clients", counts.tracking);
  text.Add("pubsub_clients", counts.subscribed);
  const WaitCounts waits = source.single != nullptr ? source.single->waits : CountWaits(engine);
  for (size_t i = 0; i < waits.size(); ++i) text.Add(kWaitFields[i], waits[i]);
  text.Add("paused_reason", PauseReason(engine.pause, engine.now_ms));
  text.Add("paused_actions", pause == Pause::Kind::kNone    ? "none"
                             : pause == Pause::Kind::kWrite ? "write"
                                                            : "all");
  text.Add("paused_timeout_milliseconds",
           pause == Pause::Kind::kNone ? 0 : engine.pause.until_ms(engine.now_ms) - engine.now_ms);
}

void InfoMemory(const InfoSource& source, InfoText& text) {
  Engine& engine = source.engine;
  const MemoryReport report = MeasureMemory(engine, source.family, text.memory_bytes());
  const MemoryUse& use = report.allocator;
  // Monitoring divides used_memory by maxmemory, so a database with its own limit supplies both.
  const Database* selected = source.single == nullptr ? nullptr : source.single->selected;
  const bool own_limit = selected != nullptr && selected->limit().maxmemory != 0;
  const bool own_policy = selected != nullptr && !selected->limit().policy.empty();
  text.Section("Memory");
  text.AddBytes("used_memory", own_limit ? selected->bytes() : report.used());
  text.AddBytes("used_memory_rss", report.resident);
  text.AddBytes("used_memory_peak", report.peak);
  text.Add("used_memory_peak_perc", FixedPoint(report.peak_percent(), 2) + "%");
  text.Add("used_memory_overhead", report.overhead());
  text.Add("used_memory_startup", report.startup);
  text.Add("used_memory_dataset", report.dataset());
  text.Add("used_memory_dataset_perc", FixedPoint(report.dataset_percent(), 2) + "%");
  text.Add("allocator_allocated", use.allocated_bytes);
  text.Add("allocator_active", use.active_bytes);
  text.Add("allocator_resident", use.resident_bytes);
  text.Add("allocator_muzzy", use.muzzy_bytes);
  static const uint64_t kSystemBytes = TotalSystemMemory();
  text.AddBytes("total_system_memory", kSystemBytes);
  Scripts(source.family.scripts == nullptr ? ScriptUsage() : source.family.scripts->Measure(),
          text);
  text.AddBytes("maxmemory", own_limit ? selected->limit().maxmemory : engine.config.maxmemory);
  text.Add("maxmemory_policy", own_policy ? selected->limit().policy
                                          : source.family.settings.Value("maxmemory-policy"));
  Allocator(use, report.resident, text);
  text.Add("mem_not_counted_for_evict", report.uncounted);
  text.Add("mem_replication_backlog", report.backlog);
  text.Add("mem_total_replication_buffers", report.backlog + report.replicas);
  text.Add("mem_snapshot_buffers", report.snapshot_buffers);
  text.Add("mem_clients_slaves", report.replicas);
  text.Add("mem_clients_normal", report.clients);
  text.Add("mem_cluster_links", report.cluster_links);
  text.Add("mem_cluster_bus_buffers", report.bus_buffers);
  text.Add("mem_shared_field_names", report.shared_names);
  text.Add("mem_aof_buffer", report.aof_buffer);
  static const std::string kAllocator = AllocatorName();
  text.Add("mem_allocator", kAllocator);
  // Tables grow bucket by bucket: there is never a second one.
  text.Add("mem_overhead_db_hashtable_rehashing", 0);
  text.Add("active_defrag_running", engine.stats.defrag.running_percent);
  text.Add("lazyfree_pending_objects", source.family.control.lazyfree_pending());
  text.Add("lazyfreed_objects", source.family.control.lazyfreed());
}

void WriteAof(const AofStatus& aof, InfoText& text) {
  text.Add("aof_enabled", aof.on ? 1 : 0);
  text.Add("aof_rewrite_in_progress", aof.rewriting ? 1 : 0);
  text.Add("aof_rewrite_scheduled", aof.scheduled ? 1 : 0);
  text.Add("aof_last_rewrite_time_sec", aof.last_rewrite_seconds);
  text.Add("aof_current_rewrite_time_sec", aof.current_rewrite_seconds);
  text.Add("aof_last_bgrewrite_status", aof.last_rewrite_ok ? "ok" : "err");
  text.Add("aof_rewrites", aof.rewrites);
  text.Add("aof_rewrites_consecutive_failures", aof.failures_in_a_row);
  text.Add("aof_last_write_status", aof.last_write_ok ? "ok" : "err");
  text.Add("aof_last_cow_size", aof.last_cow_bytes);
  if (!aof.on) return;
  text.Add("aof_current_size", aof.bytes);
  text.Add("aof_base_size", aof.base_bytes);
  text.Add("aof_pending_rewrite", aof.scheduled ? 1 : 0);
  text.Add("aof_buffer_length", aof.buffered_bytes);
  text.Add("aof_pending_bio_fsync", aof.syncing ? 1 : 0);
  text.Add("aof_delayed_fsync", aof.syncs_awaited);
}

// A module cannot open the keys of staged values. Unless the server is loading, RediSearch 1.2
// takes that for a deletion and frees what it still uses.
void WriteLoading(const InfoSource& source, InfoText& text) {
  // Clients wait while they see loading:1, but the single port relays to the primaries meanwhile.
  const LoadProgress loading = source.single != nullptr ? LoadProgress() : source.engine.loading;
  const int64_t now_ms = source.engine.now_ms;
  const bool stages = source.for_module && source.engine.role->StagesMoves();
  text.Add("loading", loading.active || stages ? 1 : 0);
  text.Add("async_loading", loading.beside ? 1 : 0);
  if (!loading.any()) return;
  const double done = static_cast<double>(loading.loaded_bytes);
  // Of a file that arrives nobody may know the size; what its writer had in use is near it.
  const uint64_t all = loading.total_bytes != 0 ? loading.total_bytes : loading.memory_of_writer;
  const double total = std::max(static_cast<double>(all), done);
  const double seconds = static_cast<double>(now_ms - loading.begin_ms) / kMillisPerSecond;
  text.Add("loading_start_time", loading.begin_ms / kMillisPerSecond);
  text.Add("loading_total_bytes", loading.total_bytes);
  text.Add("loading_rdb_used_mem", loading.memory_of_writer);
  text.Add("loading_loaded_bytes", loading.loaded_bytes);
  text.Add("loading_loaded_perc", total == 0 ? 0 : done * 100 / total, 2);
  text.Add("loading_eta_seconds",
           done == 0 ? 1 : static_cast<int64_t>(seconds * (total - done) / done));
}

void InfoPersistence(const InfoSource& source, InfoText& text) {
  const PersistenceStatus status = source.family.persistence.Status();
  text.Section("Persistence");
  WriteLoading(source, text);
  text.Add("current_cow_peak", status.cow_bytes);
  text.Add("current_cow_size", status.cow_bytes);
  text.Add("current_cow_size_age", status.cow_age_s);
  const auto keys_total = static_cast<double>(std::max<uint64_t>(status.keys_total, 1));
  text.Add("current_fork_perc", 100 * static_cast<double>(status.keys_done) / keys_total, 2);
  text.Add("current_save_keys_processed", status.keys_done);
  text.Add("current_save_keys_total", status.keys_total);
  text.Add("rdb_changes_since_last_save", source.engine.stats.keyspace_changes);
  const ReplicationView* replication = source.family.replication;
  text.Add("rdb_bgsave_in_progress",
           status.saving || (replication != nullptr && replication->copying()));
  text.Add("rdb_last_save_time", status.last_save_s);
  text.Add("rdb_last_bgsave_status", status.last_background_ok ? "ok" : "err");
  text.Add("rdb_last_bgsave_time_sec", status.last_seconds);
  text.Add("rdb_current_bgsave_time_sec", status.current_seconds);
  text.Add("rdb_saves", status.saves);
  text.Add("rdb_last_cow_size", status.last_cow_bytes);
  text.Add("rdb_last_load_keys_expired", status.keys_expired);
  text.Add("rdb_last_load_keys_loaded", status.keys_loaded);
  WriteAof(source.family.persistence.StatusOfAof(), text);
  const ModulesReport* modules = source.family.modules;
  text.Add("module_fork_in_progress", modules != nullptr && modules->has_child());
  text.Add("module_fork_last_cow_size", source.engine.stats.module_fork_cow_bytes);
  text.Add("snapshot_spilled_bytes", source.family.snapshot_buffers.spilled_bytes());
  if (source.family.write_backup_info != nullptr) source.family.write_backup_info(text);
}

void InfoReplication(const InfoSource& source, InfoText& text) {
  text.Section("Replication");
  if (source.single != nullptr) return WriteLonePrimary(source.family.identity, text);
  if (source.family.replication != nullptr) source.family.replication->WriteInfo(text);
}

void InfoCpu(const InfoSource& source, InfoText& text) {
  const CpuUse process = ProcessCpuUse();
  const CpuUse children = ChildrenCpuUse();
  const CpuUse thread = ThreadCpuUse();
  text.Section("CPU");
  text.Add("used_cpu_sys", SecondsOfMicros(process.system_micros));
  text.Add("used_cpu_user", SecondsOfMicros(process.user_micros));
  text.Add("used_cpu_sys_children", SecondsOfMicros(children.system_micros));
  text.Add("used_cpu_user_children", SecondsOfMicros(children.user_micros));
  text.Add("used_cpu_sys_main_thread", SecondsOfMicros(thread.system_micros));
  text.Add("used_cpu_user_main_thread", SecondsOfMicros(thread.user_micros));
  const auto active_micros = static_cast<int64_t>(source.engine.stats.loop.micros);
  text.Add("used_active_time_main_thread", SecondsOfMicros(active_micros));
}

void InfoModules(const InfoSource& source, InfoText& text) {
  text.Section("Modules");
  if (source.family.modules == nullptr) return;
  for (const std::string& line : source.family.modules->DescribeModules()) {
    text.Add("module", std::string_view(line));
  }
}

void InfoHotKeys(const InfoSource& source, InfoText& text) {
  text.Section("Hotkeys");
  const HotKeys* const hot = source.family.hot_keys.get();
  if (hot == nullptr) return;
  const bool is_active = source.engine.hot_keys != nullptr && !hot->IsOver(source.engine.now_ms);
  text.Add("hotkeys-tracking-active", is_active ? 1 : 0);
}

void InfoSearch(const InfoSource& source, InfoText& text) {
  if (source.family.write_search_info != nullptr) source.family.write_search_info(text);
}

void InfoScriptingEngines(const InfoSource& source, InfoText& text) {
  text.Section("Scripting Engines");
  if (source.family.scripts == nullptr) return;
  const ScriptUsage usage = source.family.scripts->Measure();
  const std::vector<std::string> engines = source.family.scripts->DescribeEngines();
  text.Add("engines_count", engines.size());
  text.Add("engines_total_used_memory", usage.eval_vm_bytes + usage.functions_vm_bytes);
  text.Add("engines_total_memory_overhead", usage.eval_cache_bytes + usage.libraries_bytes);
  for (size_t i = 0; i < engines.size(); ++i) {
    text.Add(StrCat("engine_", i), std::string_view(engines[i]));
  }
}

void InfoCluster(const InfoSource& source, InfoText& text) {
  text.Section("Cluster");
  text.Add("cluster_enabled", ShowsCluster(source));
}

}  // namespace slotmesh::node

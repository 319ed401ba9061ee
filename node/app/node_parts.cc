#include "node/app/node_parts.h"

#include <unistd.h>

#include <string>

#include "modules/api/groups.h"
#include "modules/defragmenter.h"
#include "node/data/hash.h"
#include "node/persist/output_file.h"
#include "node/process/version.h"
#include "node/stats/process.h"
#include "slots/base/strings.h"
#include "slots/ids.h"

namespace slotmesh::node {
std::string TemporaryRdb() { return StrCat("temp-", getpid(), ".rdb"); }

Node::Parts::Parts(const Environment& environment)
    : env(environment),
      log(environment.log, environment.clock),
      start_micros(environment.clock.WallMicros()),
      io(BOOST_ASIO_CONCURRENCY_HINT_UNSAFE_IO),
      random(environment.seed),
      keyspace(
          {.databases = static_cast<int>(config().cluster_enabled ? config().cluster_databases
                                                                  : config().databases),
           .cluster = config().cluster_enabled,
           .hash_seed = config().hash_seed.empty() ? random() : HashBytes(config().hash_seed, 0)}),
      engine{.registry = registry,
             .keyspace = keyspace,
             .journal = journal,
             .config = config(),
             .stats = stats,
             .slow_log = slow_log,
             .watches = watches,
             .parking = parking,
             .blocked = blocked,
             .key_waiters = key_waiters,
             .messages = messages,
             .notifier = notifier,
             .pause = pause,
             .access = access,
             .clock = environment.clock,
             .micros_per_tick = 1 / environment.clock.ticks_per_micro(),
             .random = random,
             .latency_monitor = &latency_monitor,
             .large_requests = &large_requests,
             .large_replies = &large_replies,
             .slot_stats = config().cluster_enabled ? &slot_stats : nullptr},
      memory_limit(engine, gauge),
      client_limit(engine, clients),
      dispatcher(engine),
      listener(engine),
      keyspace_events(engine),
      snapshots(keyspace, journal, MakeSnapshotHost()),
      reclaimer([this] { gauge.FollowThisThread(); }),
      server(io, engine, dispatcher, clients, tls, gauge),
      cron(io, engine, server, gauge),
      rdb_files({.engine = engine,
                 .snapshots = snapshots,
                 .refusal = disk_refusal,
                 .functions = function_texts,
                 .log = log,
                 .post = executor.poster(),
                 .post_after = Delayer(),
                 .create =
                     [this](const std::string& path) {
                       return DeferredOutputFile(path, TemporaryRdb(),
                                                 config().rdb_save_incremental_fsync);
                     },
                 .origin = [this] { return replication.Notes(); },
                 .slot_commands = &slot_commands,
                 .report_progress = [this] { ReportProgress(); }}),
      aof_files({.engine = engine,
                 .dispatcher = dispatcher,
                 .snapshots = snapshots,
                 .refusal = disk_refusal,
                 .functions = function_texts,
                 .log = log,
                 .post = executor.poster(),
                 .post_after = Delayer(),
                 .slot_commands = &slot_commands,
                 .report_progress = [this] { ReportProgress(); },
                 .replication_id = [this]() -> std::string_view {
                   if (replication.kept_offset() == 0) return "";
                   return replication.replicas().history().id;
                 }}),
      data_files(rdb_files, aof_files, engine, log),
      control(io, cron, server, reclaimer, log),
      peer_connections(io, engine.config.bind_source_addr,
                       {.mptcp = config().repl_mptcp, .mark_id = config().socket_mark_id},
                       EncryptIf(&Config::tls_replication),
                       config().cluster_enabled ? &engine.config.cluster_node_timeout : nullptr),
      replication({.engine = engine,
                   .dispatcher = dispatcher,
                   .clients = clients,
                   .snapshots = snapshots,
                   .settings = environment.settings,
                   .network = peer_connections,
                   .log = log,
                   .data = data_files,
                   .post = executor.poster(),
                   .post_after = Delayer(),
                   .port =
                       [this] {
                         const int64_t tls_port = config().tls_replication ? config().tls_port : 0;
                         return tls_port != 0 ? static_cast<int>(tls_port)
                                              : server.listeners().port();
                       },
                   .modules_load_beside = [this] { return modules.AllHandleAsyncLoad(); },
                   .holds_replies = [this] { return server.holds_replies(); },
                   .fail = environment.fail,
                   .on_role =
                       [this](bool is_replica) {
                         settings.FollowRole();
                         env.on_role(is_replica);
                       },
                   .slot_commands = &slot_commands}),
      backups({.snapshots = {.save = {engine, snapshots, executor.poster(), Delayer()},
                             .notes =
                                 [this] {
                                   RdbNotes notes = data_files.NotesOfNow();
                                   notes.graphs = nullptr;  // A restore writes key by key.
                                   return notes;
                                 }},
               .replication = replication,
               .clients = clients,
               .log = log,
               .sleep = [this](int64_t micros) { control.Sleep(micros); }}),
      load({.engine = engine,
            .accounting = dispatcher.accounting(),
            .clients = clients,
            .replicas = replication.replicas(),
            .functions = functions,
            .post_after = Delayer(),
            .cpu_micros =
                [] {
                  const CpuUse use = ThreadCpuUse();
                  return use.user_micros + use.system_micros;
                }}),
      migrate_connections(io, engine.config.bind_source_addr, {.mark_id = config().socket_mark_id},
                          EncryptIf(&Config::tls_cluster)),
      migrator(engine, dispatcher, migrate_connections, &migrate_connections.blocking()),
      settings(environment.settings, engine, tls, server, log),
      shutdown({.engine = engine,
                .persistence = data_files,
                .log = log,
                .replication = &replication,
                .exit =
                    [this](bool again, int64_t grace_ms) {
                      restart = again;
                      control.Shutdown(grace_ms, [this] {
                        return cluster == nullptr || cluster->WindDownRelay();
                      });
                    },
                .on_going_on = [this] { signals.Forget(); },
                .serves_slots = [this] { return engine.role->ServesSlots(); }}),
      server_family{.dispatcher = dispatcher,
                    .settings = environment.settings,
                    .clients = clients,
                    .control = control,
                    .persistence = data_files,
                    .log = log,
                    .memory_limit = memory_limit,
                    .client_limit = client_limit,
                    .shutdown = shutdown,
                    .identity = {.version = std::string(kVersion),
                                 .executable = environment.executable,
                                 .run_id = slots::NodeId::Random(random).ToHex(),
                                 .start_ms = start_micros / 1000,
                                 .supervisor = environment.supervisor.name()},
                    .scripts = &functions,
                    .replication = &replication,
                    .modules = &modules,
                    .restore = &generic_family,
                    .certificates = &tls.certificates(),
                    .write_backup_info = [this](InfoText& text) { backups.WriteInfo(text); },
                    .snapshot_buffers = snapshots.buffers(),
                    .bus_buffers = &gauge.bus_buffers()},
      functions({.engine = engine,
                 .dispatcher = dispatcher,
                 .log = log,
                 .version = std::string(kVersion),
                 .serve_others = [this] { ServeOthers(); }}),
      modules({.engine = engine,
               .dispatcher = dispatcher,
               .clients = clients,
               .settings = environment.settings,
               .persistence = data_files,
               .log = log,
               .post = executor.poster(),
               .post_after = Delayer(),
               .version = std::string(kVersion),
               .descriptors = &module_descriptors,
               .cluster = [this]() -> modules::ClusterView* {
                 return cluster == nullptr ? nullptr : &cluster->module_view();
               },
               .replace_data =
                   [this](const std::string& path, absl::FunctionRef<void()> between) {
                     return replication.ReplaceData(path, between);
                   },
               .fail = environment.fail,
               .serve_others = [this] { ServeOthers(); },
               .functions = &functions,
               .on_child = [this] { settings.FollowFork(); }},
              modules::WholeApi()),
      defragmentation(io, engine, gauge, modules.defragmenter(),
                      [this] { return ValuesMustStay(); }),
      console({engine, [this] { return standalone.Gather(); }, load, executor.poster(),
               [this] {
                 return cluster == nullptr ? std::nullopt : std::optional(cluster->BuildView());
               }}) {
  // Sockets that Asio serves, such as a replica's link, must not wait for clients' requests.
  server.trigger().AllowWaiting(executor.waker(), [this] {
    return !peer_connections.has_connections() && !migrate_connections.has_connections() &&
           module_descriptors.empty();
  });
}

SnapshotHost Node::Parts::MakeSnapshotHost() {
  return {
      .now = [this] { return absl::FromUnixNanos(env.clock.MonotonicNanos()); },
      .limits =
          [this] { return SnapshotLimits::For(engine.used_memory_bytes, config().maxmemory != 0); },
      .may_fork = [this] { return !modules.runs_module_code(); },
      .fork =
          [this](std::string_view cause) {
            const pid_t child = modules.Fork();
            if (child > 0) {
              log.Notice(
                  StrCat("A snapshot continues in the child process ", child, ", because ", cause));
            }
            return child;
          },
      .discard = [this](std::shared_ptr<void> garbage) { closer.TakeOther(std::move(garbage)); }};
}

PeerTls Node::Parts::EncryptIf(bool Config::*setting) {
  return {.begin = [this, setting] { return config().*setting ? tls.Connect() : nullptr; },
          .on_failure = [this](const std::string& why) { log.Warning(why); }};
}

}  // namespace slotmesh::node

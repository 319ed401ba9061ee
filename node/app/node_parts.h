// What a node is made of, and how its parts know each other: the object graph. Order of members is
// order of construction. Engine thread; for node.cc alone.
#ifndef SLOTMESH_NODE_APP_NODE_PARTS_H_
#define SLOTMESH_NODE_APP_NODE_PARTS_H_

#include <chrono>
#include <functional>
#include <memory>
#include <random>
#include <utility>

#include "admin/http/http_server.h"
#include "boost/asio/io_context.hpp"
#include "boost/asio/steady_timer.hpp"
#include "functions/functions.h"
#include "modules/modules.h"
#include "modules/net/asio_descriptors.h"
#include "node/app/built_in_search.h"
#include "node/app/console_routes.h"
#include "node/app/cron.h"
#include "node/app/defragmentation.h"
#include "node/app/file_libraries.h"
#include "node/app/node.h"
#include "node/app/process_control.h"
#include "node/app/settings.h"
#include "node/app/standalone_source.h"
#include "node/backup/backups.h"
#include "node/clients/client_table.h"
#include "node/cluster/commands/cluster_family.h"
#include "node/cluster/migration/slot_command_runner.h"
#include "node/commands/acl/acl.h"
#include "node/commands/connection/client.h"
#include "node/commands/connection/connection.h"
#include "node/commands/generic/generic.h"
#include "node/commands/migrate/migrate.h"
#include "node/commands/pubsub/pubsub.h"
#include "node/commands/server/command_listings.h"
#include "node/commands/server/server.h"
#include "node/commands/sort/sort.h"
#include "node/commands/transactions/transactions.h"
#include "node/dispatch/dispatcher.h"
#include "node/engine/access_control.h"
#include "node/engine/client_limit.h"
#include "node/engine/keyspace_events.h"
#include "node/engine/keyspace_listener.h"
#include "node/engine/memory_limit.h"
#include "node/keyspace/reclaimers.h"
#include "node/load/load_reports.h"
#include "node/member/cluster_node.h"
#include "node/member/engine_executor.h"
#include "node/net/migrate_connections.h"
#include "node/net/peer_connections.h"
#include "node/net/server.h"
#include "node/persist/aof_files.h"
#include "node/persist/data_files.h"
#include "node/persist/disk_refusal.h"
#include "node/persist/rdb_files.h"
#include "node/process/engine_pulse.h"
#include "node/process/file_claims.h"
#include "node/process/huge_pages.h"
#include "node/process/log_ring.h"
#include "node/process/stop_signals.h"
#include "node/process/supervisor.h"
#include "node/replication/replication.h"
#include "node/snapshot/snapshots.h"
#include "node/stats/memory.h"
#include "node/tls/tls.h"

namespace slotmesh::node {

// Where an RDB file is written before it gets its name.
std::string TemporaryRdb();

struct Node::Parts {
  explicit Parts(const Environment& environment);

  const Config& config() const { return env.settings.config(); }

  // Runs a task after a delay. Engine thread.
  std::function<void(std::chrono::nanoseconds, std::function<void()>)> Delayer() {
    return [this](std::chrono::nanoseconds time, std::function<void()> task) {
      auto timer = std::make_shared<boost::asio::steady_timer>(io, time);
      timer->async_wait([timer, task = std::move(task)](const boost::system::error_code& error) {
        if (!error) task();
      });
    };
  }
  // What connections to other nodes are encrypted by while the setting says so.
  PeerTls EncryptIf(bool Config::*setting);
  // Within a long request (Server::ServeOthers).
  void ServeOthers();
  // Shows the cluster and /livez that the engine is not stuck.
  void ReportProgress();
  SnapshotHost MakeSnapshotHost();
  absl::Status AddFamilies();
  absl::Status AddBuiltInFamilies();
  void HandleSignals();
  void Stop(int signal);
  void SetLimits();
  void BeginAccess();
  absl::Status LoadUsers();
  absl::Status StartCluster();
  admin::MetricsSnapshot Metrics() const;
  admin::HttpRoutes Pages();
  absl::Status StartIoThreads();
  absl::Status StartHttp();
  void RetryHttp();
  void BeginLoading();
  void StepLoading();
  void EndLoading(bool had_files);
  void FailLoading(const absl::Status& status);
  // In few words, for people.
  std::string_view Condition() const;
  // True while defragmentation must wait.
  bool ValuesMustStay();

  Environment env;
  DeferredHugePages huge_pages;  // Before any member starts a thread.
  LogRing log;
  int64_t start_micros;
  boost::asio::io_context io;
  EngineExecutor executor{io, [this] { ReadClock(engine); }};
  std::mt19937_64 random;
  Registry registry;
  Keyspace keyspace;
  Journal journal;
  ServerStats stats;
  SlotStats slot_stats;
  SlowLog slow_log;
  SlowLog large_requests;
  SlowLog large_replies;
  LatencyMonitor latency_monitor;
  WatchTable watches;
  ParkingLot parking;
  BlockedClients blocked;
  KeyWaiters key_waiters{blocked};
  Notifier notifier;
  Pause pause;
  ClientTable clients;
  Messages messages{clients};
  Engine engine;
  AccessControl access{engine, clients};
  AllocatorGauge gauge;
  MemoryLimit memory_limit;
  ClientLimit client_limit;
  Dispatcher dispatcher;
  KeyspaceListener listener;
  KeyspaceEvents keyspace_events;
  Snapshots snapshots;
  BackgroundReclaimer reclaimer;
  // Destroys what may wait for a disk or a child, which must not hold up the freeing of keys.
  BackgroundReclaimer closer;
  Tls tls;
  Server server;
  Cron cron;
  DiskRefusal disk_refusal{engine};
  SlotCommandRunner slot_commands{engine, log, &reclaimer};
  FileLibraries function_texts{functions};
  RdbFiles rdb_files;
  AofFiles aof_files;
  DataFiles data_files;
  ProcessControl control;
  PeerConnections peer_connections;
  Replication replication;
  Backups backups;
  LoadReports load;
  MigrateConnections migrate_connections;
  Migrator migrator;
  Settings settings;
  ShutdownSequence shutdown;
  GenericFamily generic_family{.log = &log};
  MigrateFamily migrate_family{&migrator};
  SortFamily sort_family{env.settings};
  TransactionFamily transaction_family{dispatcher};
  ConnectionFamily connection_family{
      dispatcher, [this](Reply& reply) { modules.List(reply, /*details=*/false); }};
  AclFamily acl_family{log};
  ClientFamily client_family{clients};
  PubSubFamily pubsub_family;
  CommandListings command_listings;
  ServerFamily server_family;
  functions::Functions functions;
  modules::AsioDescriptors module_descriptors{io};
  modules::Modules modules;
  Defragmentation defragmentation;
  std::unique_ptr<FileClaims> file_claims;  // Null outside cluster mode.
  ClusterFamily no_cluster;
  std::unique_ptr<ClusterNode> cluster;   // Null outside cluster mode.
  std::unique_ptr<BuiltInSearch> search;  // Null before AddFamilies().
  StandaloneObserver standalone{
      {engine, clients, replication, data_files, backups, functions.exported()}};
  ConsoleRoutes console;
  EnginePulse pulse{engine.clock};
  std::unique_ptr<admin::HttpServer> http;
  StopSignals signals;                      // Goes before what it tells.
  std::function<absl::Status()> open_http;  // Null: there is to be none.
  int64_t next_http_try_ms = 0;
  int exit_code = 0;
  bool restart = false;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_APP_NODE_PARTS_H_

#include "node/app/node.h"

#include <unistd.h>

#include <csignal>
#include <functional>
#include <utility>

#include "admin/monitoring/health_text.h"
#include "modules/built_in_families.h"
#include "modules/key.h"
#include "node/app/certificate_login.h"
#include "node/app/config_check.h"
#include "node/app/connection_log.h"
#include "node/app/http_access.h"
#include "node/app/http_probes.h"
#include "node/app/metrics_source.h"
#include "node/app/node_parts.h"
#include "node/app/server_log.h"
#include "node/backup/backup_commands.h"
#include "node/commands/connection/client_line.h"
#include "node/commands/data_families.h"
#include "node/commands/pubsub/pubsub.h"
#include "node/commands/sentinel/sentinel.h"
#include "node/commands/server/command_family.h"
#include "node/commands/sort/sort.h"
#include "node/dispatch/every_node.h"
#include "node/engine/ignored_password.h"
#include "node/engine/server_observer.h"
#include "node/extensions/families.h"
#include "node/load/load_commands.h"
#include "node/member/bus_access.h"
#include "node/member/cluster_settings.h"
#include "node/process/cpu_list.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr int64_t kHttpRetryMillis = 1000;

// REQUIRES: the node has applied the shared users, which hide its own.
void LogOwnUsers(const Engine& engine, Log& log) {
  for (const auto& [name, user] : engine.access.users().all()) {
    if (user->enabled() || engine.access.IsShared(name)) continue;
    log.Notice(StrCat("The user '", name, "' is disabled: there is no 'on' among its rules."));
  }
  const std::string ignored_password = WarningOfIgnoredPassword(engine);
  if (!ignored_password.empty()) log.Warning(ignored_password);
}

}  // namespace

absl::Status Node::Parts::AddBuiltInFamilies() {
  // FT.DROPINDEX DD deletes keys, for which clients may wait.
  const auto post = [this](std::function<void()> task) {
    executor.Post([this, task = std::move(task)] {
      task();
      dispatcher.ServeReadyKeys();
    });
  };
  search = std::make_unique<BuiltInSearch>(engine, listener, dispatcher.accounting(), log,
                                           search::Scheduler::Host{engine.clock, post, Delayer()},
                                           cluster.get());
  data_files.KeepGraphs(search->graphs(), {engine, snapshots, executor.poster(), Delayer()});
  server_family.write_search_info = [this](InfoText& text) { search->WriteInfo(text); };
  memory_limit.AddUncounted([this] { return search->uncounted_bytes(); });
  auto& built_in = modules.part<modules::BuiltInFamilies>();
  for (ExtensionFamily& family : ExtensionFamilies(&search->label_queries())) {
    RETURN_IF_ERROR(built_in.Add(std::move(family)));
  }
  return built_in.Add(search->AsExtension());
}

absl::Status Node::Parts::AddFamilies() {
  for (const absl::Span<const CommandSpec> rows : DataCommandFamilies()) {
    const absl::Status status = registry.AddFamily(rows, nullptr);
    if (!status.ok()) return status;
  }
  RETURN_IF_ERROR(AddBuiltInFamilies());
  const std::pair<absl::Span<const CommandSpec>, void*> families[] = {
      {GenericCommands(), &generic_family},
      {MigrateCommands(), &migrate_family},
      {SortCommands(), &sort_family},
      {PubSubCommands(), &pubsub_family},
      {functions::ScriptCommands(), &functions},
      {functions::FunctionCommands(), &functions},
      {modules::ModuleCommands(), &modules},
      {TransactionCommands(), &transaction_family},
      {AclCommandRows(), &acl_family},
      {ConnectionCommands(), &connection_family},
      {ClientCommands(), &client_family},
      {ServerContainerCommands(), &server_family},
      {ServerPlainCommands(), &server_family},
      {SentinelCommands(), &server_family},
      {ReplicationCommands(), &replication},
      {CommandCommands(), &command_listings},
      {ServerLogCommands(), &log},
      {BackupCommands(), &backups},
      {LoadCommands(), &load},
      {ClusterCommands(), cluster == nullptr ? &no_cluster : &cluster->family()},
  };
  for (const auto& [rows, state] : families) {
    const absl::Status status = registry.AddFamily(rows, state);
    if (!status.ok()) return status;
  }
  if (config().cluster_enabled) {
    // Node::Check() makes no cluster, and runs no command.
    RETURN_IF_ERROR(
        registry.AddFamily(RelayCommands(), cluster ? &cluster->relay_host() : nullptr));
    RETURN_IF_ERROR(
        registry.AddFamily(UserCallCommands(), cluster ? &cluster->user_calls() : nullptr));
  }
  for (const auto& [from, to] : config().rename_command) {
    const absl::Status status = registry.Rename(from, to);
    if (status.ok()) continue;
    return env.settings.Fatal(
        StrCat(">>> 'rename-command \"", from, "\" \"", to, "\"'\n", ToStd(status.message())));
  }
  return absl::OkStatus();
}

void Node::Parts::BeginAccess() {
  access.FollowSettings(env.settings);
  access.accounts().set_post_after(Delayer());
  access.set_describe_client([this](Client& client) {
    return ClientLine(client, watches.CountOf(client), engine.now_ms);
  });
  access.set_secret_bytes(env.secret_bytes);
}

// When the commands of all modules are known, which rules may name.
absl::Status Node::Parts::LoadUsers() {
  if (!config().aclfile.empty() && !config().user.empty()) {
    return env.settings.Fatal(
        ">>> 'aclfile'\nUsers in an ACL file and users in the configuration file at the same time "
        "would be a likely source of mistakes: use one of them.");
  }
  absl::Status status = access.LoadConfigured(config().user);
  if (!status.ok()) return env.settings.Fatal(ToStd(status.message()));
  if (!config().aclfile.empty()) status = access.LoadFile(config().aclfile);
  if (!status.ok()) {
    return absl::InvalidArgumentError(
        StrCat("Aborting startup because of ACL errors: ", ToStd(status.message())));
  }
  return absl::OkStatus();
}

absl::Status Node::Parts::StartCluster() {
  if (!config().cluster_enabled) return absl::OkStatus();
  absl::StatusOr<std::unique_ptr<ClusterNode>> started = ClusterNode::Start(
      {.io = io,
       .engine = engine,
       .dispatcher = dispatcher,
       .clients = clients,
       .log = log,
       .snapshots = snapshots,
       .reclaimer = reclaimer,
       .settings = env.settings,
       .server = server,
       .network = peer_connections,
       .files = data_files,
       .replication = replication,
       .backups = backups,
       .load = load,
       .functions = functions,
       .modules = modules,
       .executor = executor,
       .bus_buffers = gauge.bus_buffers(),
       .seed = random(),
       .check_restart = env.check_restart,
       .restart =
           [this] {
             shutdown.Ask({.restart = true});
             return absl::OkStatus();
           },
       .on_fatal =
           [this](const absl::Status& status) {
             log.Warning(StrCat("The cluster's state cannot be kept any more, shutting down: ",
                                ToStd(status.message())));
             exit_code = 1;
             io.stop();
           }});
  if (!started.ok()) return started.status();
  cluster = *std::move(started);
  // A read must not evict keys while it waits for a slow member or client.
  memory_limit.AddUncounted([this] {
    return cluster != nullptr ? cluster->MessageBytes([this] { gauge.Refresh(); }) : 0;
  });
  const std::string unreachable = WarningOfUnreachableBus(config());
  if (!unreachable.empty()) log.Warning(unreachable);
  absl::StatusOr<std::unique_ptr<FileClaims>> claimed = FileClaims::Make(config());
  if (!claimed.ok()) return claimed.status();
  file_claims = *std::move(claimed);
  server_family.bus_faults = &cluster->bus_faults();
  server_family.shared = acl_family.shared = &cluster->shared_changes();
  messages.pubsub.set_slot_stats(&slot_stats);
  ServePubSubToNodes(engine);
  ServeClientsToNodes(engine, clients);
  ServeServerToNodes(engine, server_family);
  ServeAclToNodes(engine);
  ServeCommandsToNodes(engine, dispatcher);
  ServeSentinelToNodes(engine);
  functions::ServeScriptsToNodes(functions);
  cron.OnTick([this] {
    cluster->Tick();
    server_family.event_classes.Tick(engine);
  });
  // A hand-over gives up the lease, without which a synced reply closes its connection or relay.
  cron.DeferTimeoutsWhile(
      [this] { return replication.failover().under_way() && engine.role->PromisesSyncedWrites(); });
  cron.DeferExpiryWhile([this] { return cluster->state().holds_all_writes(); });
  settings.set_on_tls_loaded([this] { cluster->ReloadCertificates(); });
  return absl::OkStatus();
}

admin::MetricsSnapshot Node::Parts::Metrics() const {
  MetricsSources sources{
      engine, clients, replication, data_files, backups, functions.exported(), start_micros};
  if (cluster != nullptr) {
    sources.node_id = cluster->id().ToHex();
    sources.cluster = cluster->Metrics();
  }
  return GatherMetrics(std::move(sources), search->Metrics());
}

admin::HttpRoutes Node::Parts::Pages() {
  admin::HttpRoutes routes;
  routes["/metrics"] = [this](const admin::HttpRequest&) {
    return admin::HttpResponse{200, admin::kMetricsContentType, admin::RenderMetrics(Metrics())};
  };
  routes["/healthz"] = [this](const admin::HttpRequest&) {
    return HealthProbe(engine, [this] {
      return cluster != nullptr ? cluster->Findings() : std::vector<admin::Finding>();
    });
  };
  routes["/readyz"] = [this](const admin::HttpRequest&) {
    return ReadinessProbe(engine,
                          [this] { return cluster != nullptr ? cluster->WhyNotReady() : ""; });
  };
  console.AddTo(&routes);
  return routes;
}

// The pages for people and Prometheus. A node runs without them if their port would not exist, and
// while another socket has it (it lies among those that systems give to outgoing connections).
absl::Status Node::Parts::StartHttp() {
  if (config().http_port < 0 || BasePort(config()) == 0) return absl::OkStatus();
  const int64_t port =
      config().http_port != 0 ? config().http_port : BasePort(config()) + kHttpPortOffset;
  if (port > UINT16_MAX) {
    log.Warning(StrCat("No metrics page: its port would be ", port, "; set http-port"));
    return absl::OkStatus();
  }
  admin::HttpOwner owner{.post = std::bind_front(&EngineExecutor::PostUrgent, &executor)};
  for (const char* const probe : {"/healthz", "/readyz"})
    owner.late[probe] = [](const admin::HttpRequest&) { return BusyProbe(); };
  owner.direct["/livez"] = [this](const admin::HttpRequest&) { return LivenessProbe(pulse); };
  if (config().tls_http) owner.tls = &tls;
  const auto guard = [this](std::string_view path, std::string_view authorization) {
    return RefuseHttp(engine, path, authorization);
  };
  open_http = [this, port, guard, owner] {
    absl::StatusOr<std::unique_ptr<admin::HttpServer>> started = admin::StartHttpThread(
        config().http_bind, static_cast<uint16_t>(port), Pages(), guard, owner);
    if (!started.ok()) return started.status();
    http = *std::move(started);
    return absl::OkStatus();
  };
  const auto warn = [this](const Config&) {
    const std::string warning = WarningOfOpenPages(engine);
    if (!warning.empty()) log.Warning(warning);
    return absl::OkStatus();
  };
  (void)warn(config());
  env.settings.OnChange({"http-auth", "requirepass"}, warn);
  const absl::Status status = open_http();
  if (absl::IsUnavailable(status)) {
    log.Warning(StrCat("No metrics page yet, trying again: ", ToStd(status.message())));
    return absl::OkStatus();
  }
  return status;
}

void Node::Parts::RetryHttp() {
  if (http != nullptr || open_http == nullptr || engine.now_ms < next_http_try_ms) return;
  next_http_try_ms = engine.now_ms + kHttpRetryMillis;
  if (open_http().ok()) log.Notice("The metrics page is there now.");
}

void Node::Parts::SetLimits() {
  gauge.FollowThisThread();
  gauge.Refresh();
  engine.memory_limit = &memory_limit;
  engine.client_limit = &client_limit;
  memory_limit.FollowSettings(env.settings);
  // What goes by itself, and would only be more if keys were evicted for it.
  memory_limit.AddUncounted([this] { return replication.replicas_bytes(); });
  memory_limit.AddUncounted([this] { return aof_files.Status().buffer_memory_bytes; });
  memory_limit.AddUncounted([this] { return backups.buffer_bytes(); });
  memory_limit.AddUncounted([this] { return migrator.buffer_bytes(); });
  memory_limit.AddUncounted(
      [this] { return snapshots.buffers().ExemptBytes([this] { gauge.Refresh(); }); });
  // Looking for hot and big keys must not cost keys.
  memory_limit.AddUncounted([this] {
    const HotKeys* const hot = server_family.hot_keys.get();
    return load.census_bytes() + (hot != nullptr ? hot->bytes() : 0);
  });
  // Evicting a hash does not free its names at once, so they would cost other keys too.
  memory_limit.AddUncounted([this] { return engine.shared_names.MemoryUsage(); });
  // This comes last, because the functions above may refresh the gauge and so change the figure.
  memory_limit.AddUncounted([this] { return gauge.bus_buffers().bytes(); });
  memory_limit.set_pending_frees([this] { return reclaimer.pending(); });
  memory_limit.set_wake([this] {
    executor.Post([this] {
      memory_limit.Continue();
      dispatcher.ServeReadyKeys();
    });
  });
  client_limit.FollowSettings(env.settings);
}

// The files are loaded in slices, between which clients are served as far as that goes without the
// data, the control thread takes part in its cluster, and pages are shown. What is small is there
// before anybody is served.
void Node::Parts::BeginLoading() {
  server.BeginTurn();
  const absl::StatusOr<bool> found =
      data_files.BeginLoading(/*synced=*/engine.role->PromisesSyncedWrites());
  if (!found.ok()) return FailLoading(found.status());
  if (*found) {
    using Loading = ServerObserver::Loading;
    Tell(engine, &ServerObserver::OnLoading, config().appendonly ? Loading::kAof : Loading::kRdb);
  }
  if (!*found) return EndLoading(/*had_files=*/false);
  StepLoading();
}

void Node::Parts::StepLoading() {
  const absl::StatusOr<bool> done = data_files.StepLoading();
  if (!done.ok()) return FailLoading(done.status());
  if (*done) return EndLoading(/*had_files=*/true);
  executor.Post([this] { StepLoading(); });
}

void Node::Parts::FailLoading(const absl::Status& status) {
  // What tools look for.
  log.Warning("Terminating server after rdb file reading failure.");
  log.Warning(StrCat("Fatal error loading the DB: ", ToStd(status.message()), ". Exiting."));
  exit_code = 1;
  io.stop();
}

void Node::Parts::EndLoading(bool had_files) {
  engine.loading.End();
  if (had_files) Tell(engine, &ServerObserver::OnLoading, ServerObserver::Loading::kEnded);
  const absl::Status begun = data_files.Begin();
  if (!begun.ok()) return FailLoading(begun);
  slot_commands.EndMoves();
  env.settings.OnChange({"appendonly"}, [this](const Config& changed) {
    return data_files.SwitchAof(changed.appendonly);
  });
  replication.Begin(data_files.loaded_notes());
  if (cluster != nullptr) {
    generic_family.leftover = [this] { return cluster->LeftoverSlots(); };
    cluster->OnLoaded(had_files);
  }
  backups.Begin();
  server.set_before_replies([this] {
    backups.BeforeReplies();
    replication.BeforeReplies();
    return data_files.Flush();
  });
  if (config().port != 0) log.Notice("Ready to accept connections tcp");
  if (config().tls_port != 0) log.Notice("Ready to accept connections tls");
  env.supervisor.SetStatus(Condition());
  env.supervisor.TellReady();
}

std::string_view Node::Parts::Condition() const {
  if (shutdown.millis_left().has_value()) return "Shutting down";
  if (engine.loading.active) return "Loading the data";
  const PrimaryLink* link = replication.link();
  if (link != nullptr && !link->connected()) return "Waiting for the primary's data";
  return "Ready to accept connections";
}

// A forked child would keep a copy of each page that changes. A module that holds a pointer into a
// string works on Redis only without `activedefrag yes`.
bool Node::Parts::ValuesMustStay() {
  return engine.loading.active || snapshots.running() > 0 || modules.has_child() ||
         (config().activedefrag == ActiveDefrag::kAuto && modules.keys().lends_strings());
}

void Node::Parts::HandleSignals() {
  signals.Watch(
      {.on_signal = [this](int signal) { executor.Post([this, signal] { Stop(signal); }); },
       .on_insisting =
           [this] {
             log.Warning("You insist... exiting now.");
             unlink(TemporaryRdb().c_str());
             _exit(1);
           }});
}

// The I/O threads share the engine's processors.
absl::Status Node::Parts::StartIoThreads() {
  const CpuScope place(config().server_cpulist);
  return server.FollowIoThreads();
}

void Node::Parts::ServeOthers() {
  server.ServeOthers();
  if (cluster != nullptr) cluster->TickWhileBusy();
  executor.RunUrgent();
  ReportProgress();
}

void Node::Parts::ReportProgress() {
  engine.role->EngineTurned();
  pulse.Beat(config());
}

void Node::Parts::Stop(int signal) {
  if (engine.loading.active) {
    log.Warning("Received shutdown signal during loading, exiting now.");
    return io.stop();
  }
  const bool term = signal == SIGTERM;
  log.Warning(term ? "Received SIGTERM scheduling shutdown..."
                   : "Received SIGINT scheduling shutdown...");
  const uint32_t wish = term ? config().shutdown_on_sigterm : config().shutdown_on_sigint;
  shutdown.Ask({.save = (wish & kShutdownSave) != 0,
                .nosave = (wish & kShutdownNoSave) != 0,
                .force = (wish & kShutdownForce) != 0,
                .safe = (wish & kShutdownSafe) != 0,
                .now = (wish & kShutdownNow) != 0,
                .failover = (wish & kShutdownFailover) != 0});
}

Node::Node(std::unique_ptr<Parts> parts) : parts_(std::move(parts)) {}

Node::~Node() {
  // Nothing stops a module's threads, and they may call the server until the process has ended.
  if (!parts_->modules.loaded().empty()) {
    parts_->cluster.reset();
    (void)parts_.release();
    return;
  }
  parts_->keyspace.set_removal_listener(nullptr);
  parts_->keyspace.set_touch_listener(nullptr);
  parts_->keyspace.set_reclaimer(nullptr);
  parts_->messages.tracking.set_discard(nullptr);
}

// The threads that work in the background begin with the parts.
std::unique_ptr<Node::Parts> Node::MakeParts(const Environment& environment) {
  const CpuScope place(environment.settings.config().bio_cpulist);
  return std::make_unique<Parts>(environment);
}

// Follows the order of Create(), so that both report the same first error.
absl::Status Node::Check(const Environment& environment) {
  const auto parts = MakeParts(environment);
  parts->dispatcher.BeginTurn();
  const Config& config = parts->config();
  absl::Status status = CheckClusterSettings(config);
  if (status.ok()) status = parts->AddFamilies();
  if (!status.ok()) return status;
  parts->BeginAccess();
  if (!config.loadmodule.empty()) parts->access.AssumeModuleCommands();
  status = parts->modules.CheckConfigured();
  if (status.ok()) status = parts->LoadUsers();
  if (status.ok()) LogOwnUsers(parts->engine, parts->log);
  if (status.ok()) status = parts->settings.Begin();
  if (status.ok()) status = parts->server.listeners().Check();
  if (status.ok()) status = CheckHttpAddresses(config);
  return status;
}

absl::StatusOr<std::unique_ptr<Node>> Node::Create(const Environment& environment) {
  std::unique_ptr<Node> node(new Node(MakeParts(environment)));
  const std::unique_ptr<Parts>& parts = node->parts_;
  parts->dispatcher.BeginTurn();
  absl::Status status = parts->StartCluster();
  if (!status.ok()) return status;
  status = parts->AddFamilies();
  if (!status.ok()) return status;
  parts->BeginAccess();
  status = parts->modules.LoadConfigured();
  if (!status.ok()) return status;
  status = parts->LoadUsers();
  if (!status.ok()) return status;
  parts->keyspace.set_removal_listener(&parts->listener);
  parts->keyspace.set_touch_listener(&parts->listener);
  parts->keyspace.set_reclaimer(&parts->reclaimer);
  parts->notifier.set_listener(&parts->keyspace_events);
  parts->messages.tracking.set_wake([parts = parts.get()] {
    parts->executor.Post([parts] { parts->messages.tracking.SendWaiting(); });
  });
  parts->messages.tracking.set_discard([parts = parts.get()](std::shared_ptr<void> garbage) {
    parts->reclaimer.TakeOther(std::move(garbage));
  });
  parts->migrate_connections.OnWake([parts = parts.get()] { parts->migrator.Tick(); });
  parts->cron.OnTick([parts = parts.get()] { parts->migrator.Tick(); });
  parts->cron.OnTick([parts = parts.get()] {
    parts->defragmentation.Tick();
    const uint64_t used = parts->engine.used_memory_bytes;
    if (parts->stats.defrag.running_percent != 0) return parts->huge_pages.OnDefragmentation(used);
    parts->huge_pages.OnMemoryUse(used);
  });
  status = parts->settings.Begin();
  if (!status.ok()) return status;
  parts->SetLimits();
  parts->peer_connections.set_clock(parts->engine.clock);
  if (parts->cluster != nullptr) parts->cluster->ApplySharedConfig();
  LogOwnUsers(parts->engine, parts->log);
  LogConnectionFaults(parts->server, parts->replication.replicas(), parts->log);
  parts->server.hooks().on_tls_open = [parts = parts.get()](Client& client,
                                                            const TlsSession& session) {
    LogInByCertificate(parts->engine, parts->log, client,
                       session.PeerNames(parts->config().tls_auth_clients_user));
  };
  parts->cron.OnTick([parts = parts.get()] { parts->settings.Tick(); });
  status = parts->server.listeners().Open();
  if (!status.ok()) return status;
  status = parts->StartIoThreads();
  if (!status.ok()) return status;
  status = parts->StartHttp();
  if (!status.ok()) return status;
  parts->cron.OnTick([parts = parts.get()] { parts->RetryHttp(); });
  if (parts->config().write_safety == WriteSafety::kSynced && !parts->config().cluster_enabled) {
    parts->log.Warning(
        "'write-safety synced' has no effect: this node is not in cluster mode, where the ledger "
        "says which replicas are in sync.");
  }
  parts->HandleSignals();
  parts->stats.startup_memory_bytes = ReadMemoryUse().allocated_bytes;
  // Scripts connect or send signals as soon as they see this line.
  parts->log.Notice("Server initialized");
  return node;
}

int Node::Run() {
  const CpuScope place(parts_->config().server_cpulist);
  parts_->cron.OnTick([parts = parts_.get()] {
    parts->env.on_tick();
    parts->pulse.Beat(parts->config());
    parts->env.supervisor.SetStatus(parts->Condition());
    parts->shutdown.Tick();
    Tell(parts->engine, &ServerObserver::OnCron);
    parts->replication.Tick();
    parts->load.Tick();
    parts->console.Tick();
    if (parts->engine.loading.active) return;
    if (parts->cron.active_expiry()) parts->listener.ExpireOwn();
    parts->data_files.Tick();
    parts->backups.Step();
  });
  parts_->env.on_tick();
  parts_->pulse.Beat(parts_->config());
  parts_->load.Tick();
  parts_->dispatcher.accounting().set_on_slow_request(
      [parts = parts_.get()] { parts->ReportProgress(); });
  if (parts_->cluster == nullptr) {
    parts_->cron.OnTick(std::bind_front(&StandaloneObserver::Tick, &parts_->standalone));
    parts_->server_family.write_findings_info =
        std::bind_front(&StandaloneObserver::WriteInfo, &parts_->standalone);
  }
  parts_->cron.Start();
  parts_->BeginLoading();
  parts_->io.run();
  if (!parts_->restart) parts_->env.supervisor.TellStopping();
  Tell(parts_->engine, &ServerObserver::OnShutdown);
  parts_->cron.Stop();
  if (parts_->cluster != nullptr) {
    parts_->cluster->relay_host().SayGoodbye();
    parts_->server.SendLastReplies();
  }
  parts_->backups.Close();
  parts_->server.Stop();
  parts_->data_files.Close();
  parts_->http.reset();
  parts_->search->Stop();
  parts_->cluster.reset();
  parts_->keyspace.LeaveToSystem();
  // After a failure, the log ends with its cause.
  if (parts_->exit_code == 0) parts_->env.log.Warning("slotmesh is now ready to exit, bye bye...");
  return parts_->exit_code;
}

const Engine& Node::engine() const { return parts_->engine; }

const ModulesReport& Node::modules() const { return parts_->modules; }

bool Node::wants_restart() const { return parts_->restart; }

}  // namespace slotmesh::node

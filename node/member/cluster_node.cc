#include "node/member/cluster_node.h"

#include <chrono>
#include <utility>

#include "admin/diagnosis/check.h"
#include "gossip/bus/reader_threads.h"
#include "node/cluster/all_nodes/frames.h"
#include "node/codec/crc64.h"
#include "node/member/bus_access.h"
#include "node/member/cluster_metrics.h"
#include "node/member/cluster_settings.h"
#include "node/member/holdings.h"
#include "node/member/synced_wiring.h"
#include "node/member/used_bytes.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr std::chrono::milliseconds kFastTickPeriod(10);
constexpr int64_t kBusyReportNanos = 100'000'000;
constexpr int64_t kBusSampleNanos = 1'000'000'000;

gossip::StoredPosition StoredPositionOf(const AofLoaded& aof) {
  return {Crc64(0, aof.replication_id), aof.replication_offset};  // No id gives the sum 0.
}

}  // namespace

absl::StatusOr<std::unique_ptr<ClusterNode>> ClusterNode::Start(
    const MemberEnvironment& environment) {
  std::unique_ptr<ClusterNode> node(new ClusterNode(environment));
  absl::Status status = node->Open();
  if (!status.ok()) return status;
  return node;
}

ClusterNode::~ClusterNode() {
  if (admin_ != nullptr) admin_->Stop();
  if (events_ != nullptr) {
    events_->Stop();
    router_->frames().SendBatches();
  }
  declared_.reset();
  load_.reset();
  single_.reset();
  observer_.reset();
  role_.reset();
  events_.reset();
  migrations_.reset();
  staged_.reset();
  driver_.reset();
}

bus::Authenticator::Sources ClusterNode::AuthSources() {
  return {.now = [this] { return absl::FromUnixMicros(env_.engine.clock.WallMicros()); },
          .random = [this] { return Unpredictable(); }};
}

uint64_t ClusterNode::Unpredictable() {
  const std::lock_guard<std::mutex> lock(entropy_mutex_);
  return (uint64_t{entropy_()} << 32) | entropy_();
}

absl::Status ClusterNode::MakeAuthenticator(const std::vector<std::string>& binds) {
  ASSIGN_OR_RETURN(bus::SecurityOptions security, BusSecurity(env_.engine.config));
  ASSIGN_OR_RETURN(std::unique_ptr<bus::Authenticator> auth,
                   bus::Authenticator::Create(std::move(security), binds, AuthSources()));
  auth_ = std::move(auth);
  env_.settings.set_value_in_force("cluster-secret", [this] {
    // Tools that know a secret want every member to prove it.
    return auth_->asks_for_secret() ? auth_->secret() : "";
  });
  return absl::OkStatus();
}

void ClusterNode::ReloadCertificates() {
  if (!env_.engine.config.tls_cluster) return;
  const absl::StatusOr<bus::SecurityOptions> files = BusSecurity(env_.engine.config);
  const absl::Status status = files.ok() ? auth_->ReloadCertificates(*files) : files.status();
  if (status.ok()) return;
  env_.log.Warning(
      StrCat("The cluster bus keeps its old certificates: ", ToStd(status.message()), "."));
}

absl::Status ClusterNode::Open() {
  const Config& config = env_.engine.config;
  RETURN_IF_ERROR(CheckDeclaration(config));
  std::mt19937_64 random(env_.seed);
  ASSIGN_OR_RETURN(const ControlOptions options, ControlOptionsOf(config, random() | 1));
  if (absl::Milliseconds(config.cluster_node_timeout) < options.node_timeout) {
    env_.log.Warning(StrCat(
        "cluster-node-timeout is ", config.cluster_node_timeout, ": failures are looked for at ",
        absl::ToInt64Milliseconds(options.node_timeout), " milliseconds, the shortest there is"));
  }
  ASSIGN_OR_RETURN(const uint16_t port, BusPort(config));
  const std::vector<std::string> binds = BusBinds(config, port);
  absl::Status status = MakeAuthenticator(binds);
  if (!status.ok()) return status;

  env_.bus_buffers.Open();
  // A copy, because gRPC's threads may outlive the node.
  bus::SetReaderThreadSetUp([buffers = env_.bus_buffers] { buffers.AdoptThisThread(); });
  admin_ = std::make_unique<Administration>(env_, *auth_, family_, options.boot, random());
  ControlEnvironment control{.log = env_.log, .clock = env_.engine.clock, .auth = *auth_};
  control.post_to_engine = env_.executor.poster();
  control.on_fatal = env_.on_fatal;
  control.is_urgent = &all_nodes::IsUrgentFrame;
  control.unpredictable = [this] { return Unpredictable(); };
  control.prove_passwords = [this] { return ProvePasswords(env_.engine, AuthSources()); };
  control.proves_administrator = [this](const std::vector<std::string>& proofs) {
    return ProvesAdministrator(env_.engine, proofs, AuthSources());
  };
  control.shares_password = [this] { return shared_->SharesPassword(); };
  control.on_password_notice = [this] { shared_->OnPasswordNotice(); };
  control.seed = random();
  control.node_file = config.cluster_config_file;
  control.binds = binds;
  control.services = {admin_->service().service()};
  ASSIGN_OR_RETURN(std::unique_ptr<ControlDriver> driver, ControlDriver::Start(options, control));
  driver_ = std::move(driver);
  StartShard();
  router_ =
      std::make_unique<MessageRouter>(env_, *driver_, *state_, [this] { ScheduleFastTick(); });
  family_.forwarder = &router_->forwarder();
  StartSharedConfig();
  StartSinglePort();
  admin_->Attach(*driver_, *observer_, *shared_, *events_, *synced_writes_, *own_proposals_,
                 *copy_keeper_);
  env_.settings.OnChange(kAnnounced, [this](const Config& changed) {
    const absl::StatusOr<slots::NodeInfo> info = WhatToAnnounce(changed);
    if (info.ok()) driver_->Announce(*info);
    return info.status();
  });
  driver_->SetSeeds(config.cluster_seeds);
  env_.settings.OnChange(kSeedDirectives, [this](const Config& changed) {
    driver_->SetSeeds(changed.cluster_seeds);
    return absl::OkStatus();
  });
  driver_->OnPicture([this] { TakePicture(); });
  return absl::OkStatus();
}

void ClusterNode::StartShard() {
  state_ = std::make_unique<ClusterState>(*driver_, env_.engine);
  state_->set_on_timed_work([this] { ScheduleFastTick(); });
  synced_writes_ = std::make_unique<SyncedWrites>(*state_, env_.engine, env_.log);
  family_.state = state_.get();
  own_proposals_ = std::make_unique<OwnProposals>(
      *state_, env_.engine, env_.log, [this](uint64_t offset) { return IsDurable(offset); });
  copy_keeper_ = std::make_unique<CopyKeeper>(env_, *state_, *auth_, AuthSources());
  family_.is_settling_copy = [this] {
    return copy_keeper_->Step() == FormerCopy::State::kSettling;
  };
  family_.discard_copy = std::bind_front(&CopyKeeper::WhenSettled, copy_keeper_.get());
  family_.migrations = &history_;
  family_.held_slots = &own_proposals_->held_slots();
  staged_ = std::make_unique<StagedMoves>(env_.engine, env_.log, &env_.reclaimer);
  family_.staged = staged_.get();
  migrations_ = std::make_unique<MigrationManager>(
      MigrationManager::Parts{.engine = env_.engine,
                              .dispatcher = env_.dispatcher,
                              .state = *state_,
                              .snapshots = env_.snapshots,
                              .history = history_,
                              .staged = *staged_,
                              .log = env_.log,
                              .reclaimer = &env_.reclaimer,
                              .post = env_.executor.poster(),
                              .is_durable = [this](uint64_t offset) { return IsDurable(offset); }});
  synced_writes_->set_on_progress([this] { migrations_->Poll(); });
  family_.handover = &migrations_->handover();
  family_.running_moves = &*migrations_;
  family_.health_fields = [this] {
    const Keyspace& keyspace = env_.engine.keyspace;
    return StrCat(observer_->InfoFields(),
                  "cluster_my_whole_database_keys:", keyspace.size() - keyspace.ordinary_size(),
                  "\r\ncluster_id:", state_->picture().Shown().version().log.ToHex(),
                  "\r\ncluster_shares_config:", state_->picture().decided->SharesConfig() ? 1 : 0,
                  "\r\n");
  };
  family_.save_nodes_conf = [this] { return driver_->SaveNodesConf(); };
  family_.bus_stats = [this] { return BusStats(); };
  role_ = std::make_unique<MemberRole>(MemberRole::Dependencies{
      .engine = env_.engine,
      .state = *state_,
      .synced_writes = *synced_writes_,
      .staged = *staged_,
      .replication = env_.replication,
      .stored_view = driver_->stored_view(),
      .imports_running = [this] { return migrations_->imports_running(); },
      .approve_replies =
          [this] {
            if (env_.files.Flush()) env_.server.ApproveReplies();
          },
      .engine_turned = std::bind_front(&ControlDriver::EngineTurned, driver_.get())});
  observer_ = std::make_unique<ClusterObserver>(HealthSources{.engine = env_.engine,
                                                              .clients = env_.clients,
                                                              .files = env_.files,
                                                              .replication = env_.replication,
                                                              .state = *state_,
                                                              .moves = history_},
                                                *role_);
  backups_ =
      std::make_unique<MemberBackups>(env_.engine, *state_, *staged_, *observer_, env_.backups);
}

void ClusterNode::StartSharedConfig() {
  const auto loaded_modules = [this] {
    std::vector<ledger::ModuleVersion> loaded;
    for (const auto& module : env_.modules.loaded()) {
      loaded.push_back({module->name, static_cast<uint32_t>(std::max(module->version, 0))});
    }
    return loaded;
  };
  const auto draw_secret = [this] {
    constexpr size_t kSecretDigits = 64;
    return env_.engine.access.MakePassword(kSecretDigits);
  };
  shared_ =
      std::make_unique<MemberConfig>(MemberConfig::Dependencies{.engine = env_.engine,
                                                                .settings = env_.settings,
                                                                .state = *state_,
                                                                .nodes = router_->nodes(),
                                                                .log = env_.log,
                                                                .loaded_modules = loaded_modules,
                                                                .draw_secret = draw_secret});
  events_ = std::make_unique<MemberEvents>(
      MemberEvents::Dependencies{env_.engine, *state_, router_->nodes(), *shared_, admin_->causes(),
                                 env_.log, env_.executor.poster()});
  role_->set_audit(&events_->clients());
  observer_->set_outages(&events_->outages());
  load_ = std::make_unique<MemberLoad>(env_, *state_, admin_->control(), events_->history());
}

void ClusterNode::ApplySharedConfig() { shared_->Start(HasCurrentAof(env_.engine.config)); }

void ClusterNode::StartSinglePort() {
  single_ = std::make_unique<ClusterSinglePort>(ClusterSinglePort::Dependencies{
      .engine = env_.engine,
      .dispatcher = env_.dispatcher,
      .clients = env_.clients,
      .state = *state_,
      .links = {.network = env_.network,
                .clock = env_.engine.clock,
                .log = env_.log,
                .secret = [this] { return module_view().InternalSecret(); }},
      .bytes_of =
          [this](const slots::NodeId& node) { return UsedBytesOf(env_.engine, *state_, node); },
      .post = env_.executor.poster()});
  single_->OnPicture();
}

void ClusterNode::TakePicture() {
  state_->Refresh();
  events_->Step(role_->loaded());
  load_->Step();
  shared_->Step();  // Before the role, because a new replica may need the cluster's masterauth.
  role_->FollowMap();
  copy_keeper_->Step();
  env_.backups.Step();
  own_proposals_->SettleKeys(/*has_loaded=*/role_->loaded());
  // A new primary acknowledges nothing before those who are gone are out of the in-sync set.
  synced_writes_->Tick();
  if (libraries_ != nullptr) libraries_->Follow();
  router_->OnPicture();
  single_->OnPicture();
  router_->nodes().Poll();
}

void ClusterNode::OnLoaded(bool had_files) {
  if (had_files) {
    // A primary may resume as soon as it accepts its data, so the position goes first.
    local_.stored = StoredPositionOf(env_.files.loaded_aof());
    driver_->Report(local_);
    state_->link().AcceptData();
  } else if (KeepsNoFiles(env_.engine.config)) {
    own_proposals_->NoteStartWithoutPersistence();
  } else {
    files_missing_ = true;
  }
  StartLibraries();
  family_.ask_primary_to_make_way = [this] { return env_.replication.AskPrimaryToMakeWay(); };
  family_.has_copy = [this] { return env_.replication.copied_offset() > 0; };
  family_.held_keys = [this] { return role_->KeysWithoutOffset().value_or(0); };
  WireSyncedWrites(*synced_writes_, env_.replication, env_.server, env_.settings);
  migrations_->Poll();
  busy_primary_ = std::make_unique<BusyPrimary>(
      BusyPrimary::Dependencies{env_.engine, *state_, *role_, env_.replication, env_.log});
  shared_->OnLoaded();
  copy_keeper_->OnLoaded();
  role_->OnLoaded();
  if (env_.engine.config.cluster_primaries > 0) StartReconciler();
}

void ClusterNode::StartReconciler() {
  const auto on_activity = [this](const std::string& text) {
    env_.executor.Post(lifetime_.Guard([this, text] {
      if (!text.empty()) env_.log.Notice(StrCat("Declared cluster: ", text));
      observer_->set_activity(text);
    }));
  };
  const auto on_password_notice = [this] {
    env_.executor.Post(lifetime_.Guard([this] { shared_->OnPasswordNotice(); }));
  };
  declared_ = std::make_unique<DeclaredCluster>(
      DeclaredCluster::Environment{admin_->control(), *auth_, env_.engine.clock, on_activity,
                                   on_password_notice},
      env_.engine.config);
  env_.settings.OnChange({"cluster-seeds", "cluster-auto-rebalance"}, [this](const Config& now) {
    declared_->Follow(now);
    return absl::OkStatus();
  });
}

void ClusterNode::StartLibraries() {
  functions::Functions& functions = env_.functions;
  const std::string hidden = WarningOfHiddenConfig(env_.engine);  // Users and names are known now.
  if (!hidden.empty()) env_.log.Warning(hidden);
  if (env_.engine.config.cluster_functions) {
    libraries_ = std::make_unique<functions::ClusterLibraries>(functions, *state_);
    functions.set_authority(libraries_.get());
    router_->ShareScripts();
  }
  admin_->control().SetLibraries(&functions, libraries_.get());
}

void ClusterNode::ScheduleFastTick() {
  if (std::exchange(fast_tick_scheduled_, true)) return;
  fast_timer_.expires_after(kFastTickPeriod);
  fast_timer_.async_wait([this](const boost::system::error_code& error) {
    if (error) return;
    fast_tick_scheduled_ = false;
    FastTick();
  });
}

bool ClusterNode::HasTimedWork() const {
  return state_->has_timed_work() || single_->has_timed_work() || router_->frames().has_backlog() ||
         migrations_->active();
}

void ClusterNode::FastTick() {
  state_->EndWaitForLease();
  state_->EndWaitForMap();
  state_->RunLater();
  single_->Tick();
  router_->frames().Tick();
  if (migrations_->active()) migrations_->Tick();
  if (HasTimedWork()) ScheduleFastTick();
}

// True if the files (as appendfsync requires) and all in-sync replicas have `offset` (SAFETY 20).
bool ClusterNode::IsDurable(uint64_t offset) {
  return role_->loaded() && env_.files.Flush() && synced_writes_->AllHave(offset);
}

void ClusterNode::Tick() {
  role_->EngineTurned();
  role_->Tick();
  LocalState local;
  const uint64_t offset = role_->OfferedOffset();
  local.replication_offset = offset;
  local.held_keys = role_->KeysWithoutOffset();
  local.kept_offset = role_->KeptOffset();
  local.stored = StoredPositionOf(env_.files.loaded_aof());
  if (const slots::ShardInfo* shard = state_->self_shard()) local.primary = shard->primary;
  local.has_keys = env_.engine.keyspace.size() > 0 || env_.engine.loading.active;
  local.wants_secret = WantsSecret(env_.engine);
  if (!auth_->asks_for_secret() && (local.wants_secret || !state_->picture().has_majority)) {
    local.password_proofs = ProvePasswords(env_.engine, AuthSources());
  }
  local.has_unowned_keys = own_proposals_->HoldsUnownedKeys();
  local.fixed_voters = static_cast<size_t>(env_.engine.config.cluster_voters);
  local.files_missing = files_missing_;
  local.unreachable_owner = single_->UnreachableOwner();
  local_ = std::move(local);
  shared_->Step();
  observer_->set_has_config_problems(!shared_->follower().problems().empty());
  observer_->set_file_conflicts(shared_->file_conflicts());
  const bool kept_keys =
      own_proposals_->held_slots().has_kept_keys() && env_.engine.keyspace.size() > 0;
  observer_->set_retains_copy(copy_keeper_->Step() == FormerCopy::State::kUnconfirmed || kept_keys);
  observer_->set_removed_while_down(kept_keys);
  observer_->set_has_blocked_script(env_.functions.HasBlocked());
  observer_->set_disk(driver_->disk_condition());
  backups_->Tick();
  events_->Step(role_->loaded());
  load_->Step();
  ReportCondition();
  state_->EndWaitForLease();
  state_->EndWaitForMap();
  synced_writes_->Tick();
  own_proposals_->Tick(/*has_loaded=*/role_->loaded(), observer_->machines());
  observer_->ReportLeftovers(LeftoverSlots().value_or(slots::SlotSet()));
  router_->Tick();
  SampleBus();
  if (libraries_ != nullptr) libraries_->Tick();
  if (HasTimedWork()) ScheduleFastTick();
}

bus::TransportStats ClusterNode::BusStats() const {
  bus::TransportStats stats = driver_->bus_stats();
  router_->frames().AddBacklogs(stats.queued_bytes);
  return stats;
}

// INFO cannot take the transport's lock itself, because a module may call it in a forked child.
void ClusterNode::SampleBus() {
  if (env_.engine.turn_ns < next_bus_sample_ns_) return;
  next_bus_sample_ns_ = env_.engine.turn_ns + kBusSampleNanos;
  const bus::TransportStats stats = BusStats();
  ServerStats::BusUsage usage{.connections = stats.links};
  for (const auto& [peer, bytes] : stats.queued_bytes) usage.queued_bytes += bytes;
  env_.engine.stats.bus = usage;
}

void ClusterNode::TickWhileBusy() {
  driver_->DeliverUrgentFrames();
  router_->frames().SendBatches();
  if (busy_primary_ != nullptr) busy_primary_->Step(*driver_->NewestPicture());
  if (env_.engine.turn_ns < next_busy_report_ns_) return;
  next_busy_report_ns_ = env_.engine.turn_ns + kBusyReportNanos;
  ReportCondition();
}

void ClusterNode::ReportCondition() {
  observer_->Tick();
  local_.report = observer_->OwnReport();
  local_.machines = observer_->machines();
  driver_->Report(local_);
  admin_->Tick();
}

std::vector<admin::Finding> ClusterNode::Findings() const { return admin::Check(BuildView()); }

admin::ClusterMetrics ClusterNode::Metrics() const {
  return GatherClusterMetrics(env_.engine, *state_, history_, BusStats(), single_->MeasureRelay(),
                              driver_->disk_condition(), Findings());
}

}  // namespace slotmesh::node

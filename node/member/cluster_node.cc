#include "node/member/cluster_node.h"

#include <chrono>
#include <thread>
#include <utility>

#include "admin/diagnosis/check.h"
#include "admin/monitoring/health_text.h"
#include "node/cluster/link/pubsub_tag.h"
#include "node/codec/crc64.h"
#include "node/member/bus_access.h"
#include "node/member/cluster_metrics.h"
#include "node/member/cluster_settings.h"
#include "node/member/holdings.h"
#include "node/member/synced_wiring.h"
#include "node/member/used_bytes.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"
#include "slots/cluster_size.h"
#include "slots/hash_slot.h"

namespace slotmesh::node {
namespace {

constexpr std::chrono::milliseconds kFastTickPeriod(10);
constexpr int64_t kBusyReportNanos = 100'000'000;

gossip::StoredPosition StoredPositionOf(const AofLoaded& aof) {
  return {Crc64(0, aof.replication_id), aof.replication_offset};  // No id gives the sum 0.
}

}  // namespace

absl::StatusOr<std::unique_ptr<ClusterNode>> ClusterNode::Start(const Environment& environment) {
  std::unique_ptr<ClusterNode> node(new ClusterNode(environment));
  const absl::Status status = node->Open();
  if (!status.ok()) return status;
  return node;
}

ClusterNode::~ClusterNode() {
  if (admin_ != nullptr) admin_->Stop();
  env_.executor.Stop();
  declared_.reset();
  load_.reset();
  single_.reset();
  env_.engine.messages.pubsub.set_remote(nullptr);
  env_.engine.all_nodes = nullptr;
  observer_.reset();
  role_.reset();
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
  absl::StatusOr<bus::SecurityOptions> security = BusSecurity(env_.engine.config);
  if (!security.ok()) return security.status();
  absl::StatusOr<std::unique_ptr<bus::Authenticator>> auth =
      bus::Authenticator::Create(*std::move(security), binds, AuthSources());
  if (!auth.ok()) return auth.status();
  auth_ = *std::move(auth);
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

void ClusterNode::MakeAdministration(uint64_t seed, slots::BootId boot) {
  control_ = ClusterAdmin::Make(
      {.executor = env_.executor,
       .engine = env_.engine,
       .log = env_.log,
       .auth = *auth_,
       .load = env_.load,
       .causes = causes_,
       .family = family_,
       .modules = env_.modules,
       .restart = env_.restart,
       .build_view = [this] { return BuildView(); },
       .report_scale_down = [this](uint32_t limit) { observer_->ReportScaleDown(limit); },
       .close_bus =
           [this](const ControlLink::Done& done) {
             const bool wanted = WantsSecret(env_.engine) || auth_->asks_for_secret();
             wanted ? driver_->CloseBus(done) : done(absl::OkStatus());
           },
       .seed = seed});
  urgent_admin_ = std::make_unique<UrgentAdmin>(
      UrgentAdmin::Environment{.engine = env_.engine,
                               .clients = env_.clients,
                               .settings = env_.settings,
                               .auth = *auth_,
                               .log = env_.log,
                               .executor = env_.executor,
                               .build_view = [this] { return BuildView(); }});
  admin::AdminServiceOptions service;
  MakeConfigAdmin();
  service.urgent = urgent_admin_.get();
  service.config = config_admin_.get();
  service.check_restart = env_.check_restart;
  service.log = [this](const std::string& line) { env_.log.Warning(line); };
  service.self = [this, boot] {
    bus::Sender self;
    self.boot = boot;
    if (driver_ != nullptr) self.node = driver_->self_now();
    return self;
  };
  service.now = [this] { return absl::FromUnixMicros(env_.engine.clock.WallMicros()); };
  service.sleep = [](absl::Duration duration) {
    std::this_thread::sleep_for(absl::ToChronoMicroseconds(duration));
  };
  admin_ = admin::MakeAdminService(control_.get(), auth_.get(), std::move(service));
}

void ClusterNode::MakeConfigAdmin() {
  config_admin_ = std::make_unique<ConfigAdmin>(ConfigAdmin::Environment{
      .engine = env_.engine,
      .settings = env_.settings,
      .executor = env_.executor,
      .config = [this]() -> MemberConfig& { return *shared_; },
      .state = [this]() -> ClusterState& { return *state_; },
      .close_open_bus =
          [this](const ControlLink::Done& done) {
            const bool open = WantsSecret(env_.engine) && !auth_->asks_for_secret();
            open ? driver_->CloseBus(done) : done(absl::OkStatus());
          },
      .bus_is_exposed = IsBusExposed(env_.engine.config)});
}

absl::Status ClusterNode::Open() {
  const Config& config = env_.engine.config;
  if (absl::Status declared = CheckDeclaration(config); !declared.ok()) return declared;
  std::mt19937_64 random(env_.seed);
  const absl::StatusOr<ControlOptions> options = ControlOptionsOf(config, random() | 1);
  if (!options.ok()) return options.status();
  if (absl::Milliseconds(config.cluster_node_timeout) < options->node_timeout) {
    env_.log.Warning(StrCat(
        "cluster-node-timeout is ", config.cluster_node_timeout, ": failures are looked for at ",
        absl::ToInt64Milliseconds(options->node_timeout), " milliseconds, the shortest there is"));
  }
  const absl::StatusOr<uint16_t> port = BusPort(config);
  if (!port.ok()) return port.status();
  const std::vector<std::string> binds = BusBinds(config, *port);
  absl::Status status = MakeAuthenticator(binds);
  if (!status.ok()) return status;

  MakeAdministration(random(), options->boot);
  ControlEnvironment control{.log = env_.log, .clock = env_.engine.clock, .auth = *auth_};
  control.post_to_engine = env_.executor.poster();
  control.on_fatal = env_.on_fatal;
  control.is_urgent = &all_nodes::IsUrgentFrame;
  control.unpredictable = [this] { return Unpredictable(); };
  control.prove_passwords = [this] { return ProvePasswords(env_.engine, AuthSources()); };
  control.proves_administrator = [this](const std::vector<std::string>& proofs) {
    return ProvesAdministrator(env_.engine, proofs, AuthSources());
  };
  control.seed = random();
  control.node_file = config.cluster_config_file;
  control.binds = binds;
  control.services = {admin_->service()};
  absl::StatusOr<std::unique_ptr<ControlDriver>> driver = ControlDriver::Start(*options, control);
  if (!driver.ok()) return driver.status();
  driver_ = *std::move(driver);
  StartShard();
  StartForwarders();
  StartSharedConfig();
  StartSinglePort();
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
  family_.health_fields = [this] {
    const Keyspace& keyspace = env_.engine.keyspace;
    return StrCat(admin::RenderInfoFields(Findings()),
                  "cluster_my_whole_database_keys:", keyspace.size() - keyspace.ordinary_size(),
                  "\r\n");
  };
  family_.save_nodes_conf = [this] { return driver_->SaveNodesConf(); };
  family_.bus_stats = [this] { return driver_->bus_stats(); };
  role_ = std::make_unique<MemberRole>(MemberRole::Dependencies{
      .engine = env_.engine,
      .state = *state_,
      .synced_writes = *synced_writes_,
      .staged = *staged_,
      .replication = env_.replication,
      .stored_view = driver_->stored_view(),
      .imports_running = [this] { return migrations_->imports_running(); },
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

void ClusterNode::StartForwarders() {
  PubSubNetwork& network = *this;
  frames_ = std::make_unique<PeerFrames>(
      PeerFrames::Dependencies{
          .send_on_bus = std::bind_front(&ControlDriver::SendPubSub, driver_.get()),
          .post = env_.executor.poster(),
          .on_lost = std::bind_front(&ClusterNode::OnFramesLost, this),
          .on_backlog = [this] { ScheduleFastTick(); },
          .on_overflow =
              [this](const slots::NodeId& to) {
                env_.log.Warning(StrCat("Dropping messages to node ", to.ToHex(), ", because ",
                                        PeerFrames::Limits().waiting_bytes,
                                        " bytes already wait for it."));
              }},
      PeerFrames::Limits());
  module_view_ = std::make_unique<ModuleCluster>(*state_, env_.engine, env_.settings,
                                                 std::bind_front(&ClusterNode::Send, this));
  members_ = std::make_unique<MemberNetwork>(network, *state_, env_.engine);
  all_nodes_ = std::make_unique<all_nodes::Exchange>(*members_, driver_->boot());
  env_.engine.all_nodes = all_nodes_.get();
  forwarder_ = std::make_unique<PubSubForwarder>(env_.engine.messages.pubsub, network, *all_nodes_);
  env_.engine.messages.pubsub.set_remote(forwarder_.get());
  family_.forwarder = forwarder_.get();
  monitors_ = std::make_unique<MonitorForwarder>(env_.engine.messages.monitors, network,
                                                 *all_nodes_, forwarder_->confirmations());
  driver_->SetPubSubHandlers(
      {.on_frame =
           [this](const slots::NodeId& from, slots::BootId boot, std::string_view payload) {
             frames_->Receive(from, payload,
                              [&](std::string_view frame) { OnFrame(from, boot, frame); });
           },
       .on_lost = std::bind_front(&ClusterNode::OnFramesLost, this)});
}

void ClusterNode::OnFramesLost(const slots::NodeId& peer) {
  forwarder_->OnLost(peer);
  all_nodes_->OnLost(peer);
  frames_->OnLost(peer);
  if (scripts_ != nullptr) scripts_->OnLost(peer);
}

void ClusterNode::OnFrame(const slots::NodeId& from, slots::BootId boot, std::string_view frame) {
  switch (TagOf(frame)) {
    case PubSubTag::kAllNodes:
    case PubSubTag::kAllNodesUrgent:
      all_nodes_->OnFrame({from, boot}, frame);
      return;
    case PubSubTag::kModuleMessage:
      return module_view_->OnFrame(from, frame);
    case PubSubTag::kMonitorLine:
      return monitors_->OnFrame(from, frame);
    case PubSubTag::kScripts:
    case PubSubTag::kScriptsOfTenant:
      if (scripts_ != nullptr && scripts_->OnFrame(from, frame)) return;
      break;
    case PubSubTag::kMessage:
    case PubSubTag::kMessageOfTenant:
    case PubSubTag::kInterest:
    case PubSubTag::kInterestChange:
    case PubSubTag::kKeyspaceEvent:
    case PubSubTag::kPartOfFrame:  // PeerFrames has joined all valid parts, and split all batches.
    case PubSubTag::kBatch:
    case PubSubTag::kNone:
      break;
  }
  // Besides handling its own frames, the forwarder counts those that nobody accepts as bad.
  forwarder_->OnFrame(from, boot, frame, env_.engine.now_ms);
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
                                                                .nodes = *all_nodes_,
                                                                .log = env_.log,
                                                                .loaded_modules = loaded_modules,
                                                                .draw_secret = draw_secret});
  load_ = std::make_unique<MemberLoad>(MemberLoad::Dependencies{
      {env_.engine, *state_, *all_nodes_, causes_, env_.log}, env_.load, *control_, *shared_});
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
                .secret = [this] { return module_view_->InternalSecret(); }},
      .bytes_of =
          [this](const slots::NodeId& node) { return UsedBytesOf(env_.engine, *state_, node); },
      .post = env_.executor.poster()});
  single_->OnPicture();
}

void ClusterNode::ForEachTarget(ChannelKind kind, std::string_view channel,
                                absl::FunctionRef<void(const slots::NodeId&)> visit) {
  const slots::SlotMap& map = state_->picture().Shown();
  // A waiting node of a small cluster has a stream to each member that runs.
  const bool needs_stream =
      state_->picture().remembered != nullptr && !slots::IsLargeCluster(map.data().nodes.size());
  const auto reach = [&](const slots::NodeId& node) {
    if (node == state_->self_id() || !state_->IsUp(node)) return;
    const PeerHealth* peer = needs_stream ? state_->FindPeer(node) : nullptr;
    if (peer == nullptr || peer->connected) visit(node);
  };
  if (kind != ChannelKind::kShard) {
    for (const slots::NodeInfo& node : map.data().nodes) reach(node.id);
    return;
  }
  const slots::ShardInfo* shard = map.Owner(slots::HashSlot(channel));
  if (shard == nullptr) return;
  reach(shard->primary);
  for (const slots::NodeId& replica : shard->replicas) reach(replica);
}

bool ClusterNode::Send(const slots::NodeId& to, std::string frame) {
  const PeerHealth* const peer = state_->FindPeer(to);
  uint32_t protocol = peer == nullptr ? 0 : peer->protocol;
  // A forwarded beat may take long. Until then, the member has the oldest protocol that is known.
  if (protocol == 0 && peer != nullptr && peer->on_demand)
    protocol = std::min(state_->picture().protocol, bus::kProtocolVersion);
  return frames_->Send(to, protocol, std::move(frame));
}

bool ClusterNode::IsMember(const slots::NodeId& node) {
  return state_->picture().Shown().FindNode(node) != nullptr;
}

void ClusterNode::WantSpread() {
  env_.executor.Post(lifetime_.Guard([this] { forwarder_->Spread(env_.engine.now_ms); }));
}

void ClusterNode::TakePicture() {
  state_->Refresh();
  load_->Step();
  shared_->Step();  // Before the role, because a new replica may need the cluster's masterauth.
  role_->FollowMap();
  env_.backups.Step();
  own_proposals_->SettleKeys(/*has_loaded=*/role_->loaded());
  // A new primary acknowledges nothing before those who are gone are out of the in-sync set.
  synced_writes_->Tick();
  if (libraries_ != nullptr) libraries_->Follow();
  if (scripts_ != nullptr) scripts_->FollowTenants();
  single_->OnPicture();
  all_nodes_->Poll();
  LogOutages();
}

void ClusterNode::LogOutages() {
  const ClusterPicture& picture = state_->picture();
  const int64_t now_ns = env_.engine.clock.MonotonicNanos();
  const bool unformed = picture.Shown().assigned_slots() == 0 && picture.has_majority;
  const OutageLog::Output out =
      outages_.Step({.down_reason = state_->down_reason(),
                     .lacks_lease = role_->ServesSlots() && !state_->HasLease(now_ns),
                     .preparing = !role_->loaded() || unformed,
                     .now_ms = now_ns / kNanosPerMilli});
  if (!out.warning.empty()) env_.log.Warning(out.warning);
  if (!out.notice.empty()) env_.log.Notice(out.notice);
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
  shared_->OnLoaded();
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
  declared_ = std::make_unique<DeclaredCluster>(
      DeclaredCluster::Environment{*control_, *auth_, env_.engine.clock, on_activity},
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
    scripts_ = std::make_unique<ScriptSharing>(
        functions, *state_,
        [this](const slots::NodeId& to, std::string frame) { return Send(to, std::move(frame)); });
  }
  control_->SetLibraries(&functions, libraries_.get());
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
  return state_->has_timed_work() || single_->has_timed_work() || frames_->has_backlog() ||
         migrations_->active();
}

void ClusterNode::FastTick() {
  state_->EndWaitForLease();
  state_->EndWaitForMap();
  state_->RunLater();
  single_->Tick();
  frames_->Tick();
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
  observer_->set_disk(driver_->disk_condition());
  backups_->Tick();
  load_->Step();
  ReportCondition();
  LogOutages();
  state_->EndWaitForLease();
  state_->EndWaitForMap();
  synced_writes_->Tick();
  own_proposals_->Tick(/*has_loaded=*/role_->loaded());
  forwarder_->Tick(env_.engine.now_ms);
  monitors_->Tick(members_->MonotonicMillis());
  all_nodes_->Poll();
  if (libraries_ != nullptr) libraries_->Tick();
  if (scripts_ != nullptr) scripts_->Tick();
  frames_->ResetBusyLinks();
  if (HasTimedWork()) ScheduleFastTick();
}

void ClusterNode::TickWhileBusy() {
  driver_->DeliverUrgentFrames();
  frames_->SendBatches();
  if (env_.engine.turn_ns < next_busy_report_ns_) return;
  next_busy_report_ns_ = env_.engine.turn_ns + kBusyReportNanos;
  ReportCondition();
}

void ClusterNode::ReportCondition() {
  observer_->Tick();
  local_.report = observer_->OwnReport();
  driver_->Report(local_);
  urgent_admin_->Tick();
}

std::vector<admin::Finding> ClusterNode::Findings() const { return admin::Check(BuildView()); }

admin::ClusterMetrics ClusterNode::Metrics() const {
  return GatherClusterMetrics(env_.engine, *state_, history_, driver_->bus_stats(),
                              driver_->disk_condition(), Findings());
}

}  // namespace slotmesh::node

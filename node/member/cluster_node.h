// Builds and owns what a node has in cluster mode only: the control thread with the bus, the
// cluster state, slot moves, the Pub/Sub forwarder, the single port and the admin service.
//
// Only the composition root uses this class. The engine sees the cluster through MemberRole.
// Engine thread only.
#ifndef SLOTMESH_NODE_MEMBER_CLUSTER_NODE_H_
#define SLOTMESH_NODE_MEMBER_CLUSTER_NODE_H_

#include <functional>
#include <memory>
#include <mutex>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/declared/readiness.h"
#include "admin/monitoring/metrics.h"
#include "admin/service/service.h"
#include "boost/asio/io_context.hpp"
#include "boost/asio/steady_timer.hpp"
#include "functions/cluster_libraries.h"
#include "functions/functions.h"
#include "gossip/bus/auth.h"
#include "modules/modules.h"
#include "node/cluster/all_nodes/exchange.h"
#include "node/cluster/commands/cluster_family.h"
#include "node/cluster/driver/control_driver.h"
#include "node/cluster/migration/migration_manager.h"
#include "node/cluster/pubsub/forwarder.h"
#include "node/cluster/pubsub/monitor_forwarder.h"
#include "node/cluster/pubsub/peer_frames.h"
#include "node/cluster/serving/outage_log.h"
#include "node/cluster/shared/member_config.h"
#include "node/cluster/single/cluster_single_port.h"
#include "node/config/config_store.h"
#include "node/member/cluster_admin.h"
#include "node/member/cluster_observer.h"
#include "node/member/config_admin.h"
#include "node/member/declared_cluster.h"
#include "node/member/member_backups.h"
#include "node/member/member_load.h"
#include "node/member/member_network.h"
#include "node/member/member_role.h"
#include "node/member/module_cluster.h"
#include "node/member/own_proposals.h"
#include "node/member/script_sharing.h"
#include "node/member/urgent_admin.h"
#include "node/net/server.h"
#include "node/persist/data_files.h"
#include "node/process/log_ring.h"
#include "slots/base/posted_tasks.h"

namespace slotmesh::node {

class ClusterNode : private PubSubNetwork {
 public:
  // Everything here outlives the ClusterNode.
  struct Environment {
    boost::asio::io_context& io;
    Engine& engine;
    Dispatcher& dispatcher;
    ClientTable& clients;
    LogRing& log;
    Snapshots& snapshots;
    Reclaimer& reclaimer;
    ConfigStore& settings;
    Server& server;
    PeerNetwork& network;
    DataFiles& files;
    Replication& replication;
    Backups& backups;
    LoadReports& load;
    functions::Functions& functions;
    const modules::Modules& modules;
    EngineExecutor& executor;
    uint64_t seed = 0;
    std::function<absl::Status()> check_restart;  // See Node::Environment.
    // Starts a restart of the process, or returns why it cannot restart.
    std::function<absl::Status()> restart;
    // Ends the process. Called when the cluster's state can no longer be stored.
    std::function<void(const absl::Status&)> on_fatal;
  };

  // Opens the cluster's files and the bus. Call before clients are served. An error's message is
  // ready for the log.
  static absl::StatusOr<std::unique_ptr<ClusterNode>> Start(const Environment& environment);
  ~ClusterNode() override;

  // Applies the users and settings that the node has stored for its cluster. Call once, when it has
  // its own users and modules, and before it opens a client's port.
  void ApplySharedConfig();
  // Starts the work that needs the data: libraries, replication and slot moves. Call once, after
  // the data is loaded and Replication::Begin() has run.
  void OnLoaded(bool had_files);
  // Call `hz` times a second.
  void Tick();
  // Call while a busy script keeps the event loop from running.
  void TickWhileBusy();
  // Makes new connections of the bus use the files that the tls-* directives name now.
  void ReloadCertificates();

  ClusterFamily& family() { return family_; }
  SharedChanges& shared_changes() { return load_->changes(); }
  RelayHost& relay_host() { return single_->host(); }
  BusFaults& bus_faults() { return *driver_; }
  modules::ClusterView& module_view() { return *module_view_; }
  const slots::NodeId& id() const { return state_->self_id(); }
  admin::ClusterView BuildView() const { return observer_->BuildView(); }
  std::vector<admin::Finding> Findings() const;
  admin::ClusterMetrics Metrics() const;
  // Empty if this member is ready (admin/declared/readiness.h).
  std::string_view WhyNotReady() {
    const Config& config = env_.engine.config;
    return readiness_.Check(DeclarationOf(config), BuildView(), config.has_single_port());
  }
  // Slots that other shards own and of which this node still has keys.
  slots::SlotSet LeftoverSlots() const { return own_proposals_->LeftoverSlots(); }

 private:
  explicit ClusterNode(const Environment& env) : env_(env), fast_timer_(env.io) {}

  absl::Status Open();
  bus::Authenticator::Sources AuthSources();
  uint64_t Unpredictable();  // Any thread.
  absl::Status MakeAuthenticator(const std::vector<std::string>& binds);
  void MakeAdministration(uint64_t seed, slots::BootId boot);
  void StartShard();
  void StartForwarders();
  void MakeConfigAdmin();
  void StartSharedConfig();
  void StartSinglePort();
  void StartLibraries();
  void StartReconciler();
  void TakePicture();
  void ReportCondition();
  void LogOutages();
  void OnFrame(const slots::NodeId& from, slots::BootId boot, std::string_view frame);
  void OnFramesLost(const slots::NodeId& peer);
  void ScheduleFastTick();
  bool HasTimedWork() const;
  // Drives the work that cannot wait for Tick(). Runs every 10 ms while there is any.
  void FastTick();
  bool IsDurable(uint64_t offset);

  // PubSubNetwork.
  bool Send(const slots::NodeId& to, std::string frame) override;
  void ForEachTarget(ChannelKind kind, std::string_view channel,
                     absl::FunctionRef<void(const slots::NodeId&)> visit) override;
  bool IsMember(const slots::NodeId& node) override;
  void WantSpread() override;

  Environment env_;
  std::random_device entropy_;
  std::mutex entropy_mutex_;
  std::unique_ptr<bus::Authenticator> auth_;
  EventCauses causes_;
  std::unique_ptr<ClusterAdmin> control_;
  std::unique_ptr<UrgentAdmin> urgent_admin_;
  std::unique_ptr<ConfigAdmin> config_admin_;
  std::unique_ptr<admin::AdminService> admin_;
  std::unique_ptr<ControlDriver> driver_;
  std::unique_ptr<ClusterState> state_;
  std::unique_ptr<SyncedWrites> synced_writes_;
  std::unique_ptr<functions::ClusterLibraries> libraries_;
  std::unique_ptr<ScriptSharing> scripts_;  // Null: each node has its own.
  std::unique_ptr<PeerFrames> frames_;
  std::unique_ptr<MemberNetwork> members_;
  std::unique_ptr<all_nodes::Exchange> all_nodes_;
  std::unique_ptr<MemberConfig> shared_;
  std::unique_ptr<PubSubForwarder> forwarder_;
  std::unique_ptr<MonitorForwarder> monitors_;
  std::unique_ptr<ModuleCluster> module_view_;
  Lifetime lifetime_;  // Outlives declared_, whose thread uses it.
  MigrationHistory history_;
  std::unique_ptr<OwnProposals> own_proposals_;
  std::unique_ptr<StagedMoves> staged_;
  std::unique_ptr<MigrationManager> migrations_;
  std::unique_ptr<MemberRole> role_;
  std::unique_ptr<ClusterObserver> observer_;
  std::unique_ptr<MemberBackups> backups_;
  std::unique_ptr<MemberLoad> load_;
  std::unique_ptr<ClusterSinglePort> single_;
  boost::asio::steady_timer fast_timer_;
  bool fast_tick_scheduled_ = false;
  LocalState local_;  // As the control thread last got it.
  int64_t next_busy_report_ns_ = 0;
  ClusterFamily family_;
  OutageLog outages_;
  bool files_missing_ = false;  // See LocalState.
  admin::Readiness readiness_;
  std::unique_ptr<DeclaredCluster> declared_;  // Null without cluster-primaries.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_CLUSTER_NODE_H_

// Builds and owns what a node has in cluster mode only: the control thread with the bus, the
// cluster state, slot moves, the message router, the single port and the administration.
//
// Only the composition root uses this class. The engine sees the cluster through MemberRole.
// Engine thread only.
#ifndef SLOTMESH_NODE_MEMBER_CLUSTER_NODE_H_
#define SLOTMESH_NODE_MEMBER_CLUSTER_NODE_H_

#include <memory>
#include <mutex>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/declared/readiness.h"
#include "admin/monitoring/metrics.h"
#include "boost/asio/steady_timer.hpp"
#include "functions/cluster_libraries.h"
#include "gossip/bus/auth.h"
#include "node/cluster/commands/cluster_family.h"
#include "node/cluster/driver/control_driver.h"
#include "node/cluster/migration/migration_manager.h"
#include "node/cluster/shared/member_config.h"
#include "node/cluster/single/cluster_single_port.h"
#include "node/member/administration.h"
#include "node/member/busy_primary.h"
#include "node/member/cluster_observer.h"
#include "node/member/copy_keeper.h"
#include "node/member/declared_cluster.h"
#include "node/member/events/member_events.h"
#include "node/member/member_backups.h"
#include "node/member/member_environment.h"
#include "node/member/member_load.h"
#include "node/member/member_role.h"
#include "node/member/message_router.h"
#include "node/member/own_proposals.h"
#include "slots/base/posted_tasks.h"

namespace slotmesh::node {

class ClusterNode {
 public:
  // Opens the cluster's files and the bus. Call before clients are served. An error's message is
  // ready for the log.
  static absl::StatusOr<std::unique_ptr<ClusterNode>> Start(const MemberEnvironment& environment);
  ~ClusterNode();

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
  const ClusterState& state() const { return *state_; }
  MessageRouter& router() { return *router_; }
  SharedChanges& shared_changes() { return events_->clients(); }
  RelayHost& relay_host() { return single_->host(); }
  bool WindDownRelay() { return single_->WindDown(); }
  // The memory of messages between the engines, and of what other members have sent for replies
  // that are still incomplete. May call `refresh_gauge` first.
  uint64_t MessageBytes(absl::FunctionRef<void()> refresh_gauge) const {
    return driver_->ExemptFrameBytes(refresh_gauge) + router_->frames().held_bytes() +
           router_->nodes().held_bytes() + single_->export_bytes();
  }
  UserCalls& user_calls() { return admin_->user_calls(); }
  BusFaults& bus_faults() { return *driver_; }
  modules::ClusterView& module_view() { return router_->module_view(); }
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
  std::optional<slots::SlotSet> LeftoverSlots() const { return own_proposals_->LeftoverSlots(); }

 private:
  explicit ClusterNode(const MemberEnvironment& env) : env_(env), fast_timer_(env.io) {}

  absl::Status Open();
  bus::Authenticator::Sources AuthSources();
  uint64_t Unpredictable();  // Any thread.
  absl::Status MakeAuthenticator(const std::vector<std::string>& binds);
  void StartShard();
  void StartSharedConfig();
  void StartSinglePort();
  void StartLibraries();
  void StartReconciler();
  void TakePicture();
  void ReportCondition();
  // Includes the messages that wait for room on the bus.
  bus::TransportStats BusStats() const;
  void SampleBus();
  void ScheduleFastTick();
  bool HasTimedWork() const;
  // Drives the work that cannot wait for Tick(). Runs every 10 ms while there is any.
  void FastTick();
  bool IsDurable(uint64_t offset);

  const MemberEnvironment env_;
  std::random_device entropy_;
  std::mutex entropy_mutex_;
  std::unique_ptr<bus::Authenticator> auth_;
  std::unique_ptr<Administration> admin_;
  std::unique_ptr<ControlDriver> driver_;
  std::unique_ptr<ClusterState> state_;
  std::unique_ptr<SyncedWrites> synced_writes_;
  std::unique_ptr<functions::ClusterLibraries> libraries_;
  std::unique_ptr<MessageRouter> router_;
  std::unique_ptr<MemberConfig> shared_;
  Lifetime lifetime_;  // Outlives declared_, whose thread uses it.
  MigrationHistory history_;
  std::unique_ptr<OwnProposals> own_proposals_;
  std::unique_ptr<CopyKeeper> copy_keeper_;
  std::unique_ptr<StagedMoves> staged_;
  std::unique_ptr<MigrationManager> migrations_;
  std::unique_ptr<MemberRole> role_;
  std::unique_ptr<BusyPrimary> busy_primary_;  // Null until the data is loaded.
  std::unique_ptr<ClusterObserver> observer_;
  std::unique_ptr<MemberBackups> backups_;
  std::unique_ptr<MemberEvents> events_;
  std::unique_ptr<MemberLoad> load_;
  std::unique_ptr<ClusterSinglePort> single_;
  boost::asio::steady_timer fast_timer_;
  bool fast_tick_scheduled_ = false;
  LocalState local_;  // As the control thread last got it.
  int64_t next_busy_report_ns_ = 0;
  int64_t next_bus_sample_ns_ = 0;
  ClusterFamily family_;
  bool files_missing_ = false;  // See LocalState.
  admin::Readiness readiness_;
  std::unique_ptr<DeclaredCluster> declared_;  // Null without cluster-primaries.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_CLUSTER_NODE_H_

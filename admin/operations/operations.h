// Changes of a cluster that take several steps: form, add, drain, remove, reshard, rebalance, fail
// over, and those of whole databases.
//
// Each runs on the calling thread until it is done, reports on the way, and can be repeated after a
// failure: what has been done is found done. Slots move kSlotsPerMove at a time, one move after the
// other, each atomic by itself, so a run that breaks off leaves whole slots here or there and says
// how far it came. Thread-compatible; several objects may work on one ClusterControl.
#ifndef SLOTMESH_ADMIN_OPERATIONS_OPERATIONS_H_
#define SLOTMESH_ADMIN_OPERATIONS_OPERATIONS_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/planning/database_plan.h"
#include "admin/planning/plan.h"
#include "admin/view/cluster_control.h"

namespace slotmesh::admin {

inline constexpr int kSlotsPerMove = 512;
inline constexpr absl::Duration kPollEvery = absl::Milliseconds(50);
inline constexpr absl::Duration kStepTimeout = absl::Seconds(15);  // One call of ClusterControl.
inline constexpr absl::Duration kSettleTimeout =
    absl::Seconds(60);                                           // Until a change shows everywhere.
inline constexpr absl::Duration kCopyTimeout = absl::Hours(24);  // Of a shard's data.
// Between two reports of a wait that has no other progress.
inline constexpr absl::Duration kReportWaitEvery = absl::Seconds(10);
// Until a primary has made way.
inline constexpr absl::Duration kFailoverTimeout = absl::Seconds(15);
// How long a plan waits for a primary that is suspected or has just restarted.
inline constexpr absl::Duration kDoubtTimeout = absl::Seconds(10);

// How far a primary may be from its even share before slots move without being asked to.
inline constexpr double kEvenPercent = 2;

// Splits `move` into parts of at most kSlotsPerMove slots.
std::vector<Move> CutMove(const Move& move);

struct NodeAddress {
  std::string host;
  uint16_t port = 0;
  uint16_t bus_port = 0;  // 0: port + 10000.
};
std::string ToText(const NodeAddress& address);  // "host:port"

struct ProgressReport {
  // join, secret, assign, replicas, settle, copy, skip, plan, risk, move, database, cancel,
  // discard, remove, failover or done
  std::string phase;
  std::string text;
  int slots_done = 0;
  int slots_total = 0;
  int databases_done = 0;
  uint64_t keys = 0;
  uint64_t bytes = 0;
  bool finished = false;
  Plan plan;  // Phase "plan".
};

struct OperationEnvironment {
  std::function<absl::Time()> now;
  std::function<void(absl::Duration)> sleep;
  std::function<bool()> cancelled;  // The caller has gone.
  std::function<void(const ProgressReport&)> report;
};

// The member that `name` means: its id, a unique start of it (4 digits at least), its shard's id,
// or "host:port". NOT_FOUND or INVALID_ARGUMENT (several), saying how to see the names.
absl::StatusOr<slots::NodeInfo> FindMember(const slots::SlotMap& map, const std::string& name);

class Operations {
 public:
  // REQUIRES: all of `environment` is set; `control` outlives this.
  Operations(ClusterControl& control, OperationEnvironment environment)
      : control_(control), environment_(std::move(environment)) {}

  // Of fresh nodes. Those that own slots with keys keep them until the cluster serves all slots,
  // and then give the others their share.
  absl::Status Form(const std::vector<NodeAddress>& others, int replicas);
  // `replica_of`: a member of the shard that it is to be a replica of; empty: none. A node that
  // is a member already discards keys that no other node has only with `accept_data_loss`.
  absl::Status AddNode(const NodeAddress& node, const std::string& replica_of,
                       bool accept_data_loss = false);
  // Its shard's slots and databases go to the other shards.
  absl::Status Drain(const std::string& name);
  // Drains it first; replicas that it has go to other shards. With `accept_data_loss` the shard
  // of a dead primary is given up: its slots go empty to the other shards, and its dead replicas
  // are removed too. Removing a shard's last reachable copy also needs `accept_data_loss`.
  absl::Status RemoveNode(const std::string& name, bool accept_data_loss = false);
  // The node that does this, a replica, becomes its shard's primary.
  absl::Status Failover(bool force, bool accept_data_loss);
  absl::Status Reshard(const std::string& to, int slots, const std::vector<std::string>& from,
                       bool dry_run);
  // Also gives an owner to slots that have none. A primary that still holds keys of such a slot
  // gets it. Like Reshard and Drain, it leaves out primaries that do not serve. It weighs bytes
  // if the cluster has whole databases.
  absl::Status Rebalance(const std::vector<std::pair<std::string, double>>& weights,
                         double threshold_percent, bool dry_run);
  // Performs a plan of plan.h, or a part of one.
  absl::Status RunPlan(const Plan& plan, bool dry_run);

  // `on` names a member of the shard that gets the database. Empty: the shard with the least load.
  absl::Status CreateDatabase(const slots::DatabaseName& name, const slots::DatabaseLimit& limit,
                              const std::string& on, bool isolated = false);
  // Gives the user of this database its own channels, scripts, libraries and tracking.
  absl::Status IsolateUser(const slots::DatabaseName& name);
  // Ends that. A user without databases then also sees the shared ones.
  absl::Status ShareDatabases(const std::string& user);
  // An absent argument keeps its value.
  absl::Status LimitDatabase(const slots::DatabaseName& name, std::optional<uint64_t> maxmemory,
                             const std::optional<std::string>& policy);
  // The user does not see the shared databases afterwards, even if this was its last one.
  absl::Status DeleteDatabase(const slots::DatabaseName& name);
  // If `to` is in the database's own shard, this cancels a move of it that is under way.
  absl::Status MoveDatabase(const slots::DatabaseName& name, const std::string& to);
  // These two measure the databases, and run the plans of the same name in database_plan.h.
  absl::Status DrainDatabases(const slots::ShardId& shard,
                              const std::vector<slots::ShardId>& receivers);
  absl::Status SpreadDatabases(const std::vector<slots::ShardId>& receivers);

 private:
  absl::Status Join(const NodeAddress& node);
  // Records the namespace of the database's user, if that has no other database.
  absl::Status KeepNamespaceIfLast(const slots::WholeDatabase& database);
  // ClusterControl::CloseBus. A member of an older version causes only a warning.
  absl::Status CloseBus();
  void WarnOfStaleReplicas(const Plan& plan);
  // The members in the order in which they are dealt out, and what each becomes.
  struct Parts {
    std::vector<slots::NodeInfo> nodes;
    Placement placement;
  };
  absl::StatusOr<Parts> DealOut(const std::vector<NodeAddress>& order, int replicas);
  // True for a primary that has loaded whole databases from a backup. The ledger may not list them
  // yet.
  bool HoldsDatabases(const ClusterView& view, const slots::NodeId& node);
  absl::Status AssignReplicas(const Parts& parts);
  absl::Status AssignEvenly(const Parts& parts);
  // All slots have an owner afterwards, and each primary its share: keys move with their slots.
  absl::Status AssignSlots(const Parts& parts);
  // And waits until it has a copy. Fails if a known obstacle lasts for kSettleTimeout.
  absl::Status MakeReplica(const slots::NodeId& node, const slots::ShardId& shard);
  // OK if no keys are lost when the member discards its data or leaves the cluster.
  absl::Status CheckCopySurvives(const slots::NodeId& node);
  // OK if the member may become a replica of `shard`, which discards the keys that it has now.
  absl::Status CheckMayFollow(const slots::NodeId& node, const slots::ShardId& shard);
  // If `node` is a primary, its shard has no slots afterwards.
  absl::Status EmptyShard(const slots::NodeInfo& node, bool accept_data_loss);
  absl::Status DrainShard(const slots::ShardId& id);
  absl::StatusOr<Plan> PlanToEmpty(const ClusterView& view, const slots::ShardInfo& shard);
  absl::Status GiveUpShard(const ClusterView& view, const slots::ShardInfo& shard);
  // The view once no primary is suspected or restarting, or after kDoubtTimeout.
  absl::StatusOr<ClusterView> SettledView();
  // Reports each primary that does not serve, and returns their shards.
  DownShards SkipDownShards(const ClusterView& view);
  // Asks the serving primaries for slots without an owner of which they hold keys.
  absl::Status FindHeldSlots(const slots::SlotMap& map, RebalanceScope* scope);
  // Asks the serving primaries for the sizes of their data.
  absl::StatusOr<ClusterLoad> MeasureLoad(const ClusterView& view);
  // Performs the steps of `plan` that assign slots without an owner. Returns the number of slots.
  absl::StatusOr<int> RunAssignments(const Plan& plan);
  // The replicas of a primary that goes become replicas of the others.
  absl::Status DealOutReplicas(const slots::NodeInfo& primary);
  // Until `holds`, polled, is true of the view; DEADLINE_EXCEEDED with `what` after `timeout`.
  absl::Status WaitUntil(const std::string& what,
                         const std::function<bool(const ClusterView&)>& holds,
                         absl::Duration timeout = kSettleTimeout);
  absl::Status RunMove(const Move& move, ProgressReport* progress);
  absl::Status RunDatabaseMove(const Move& move, ProgressReport* progress);
  absl::Status CancelMoveOf(const ClusterView& view, const slots::WholeDatabase& database);
  // Adds the keys and bytes of the move to *progress, as far as they were reported while it ran.
  absl::Status WaitForMove(const std::string& id, const Move& move, ProgressReport* progress);
  absl::StatusOr<slots::ShardId> FindShard(const slots::SlotMap& map,
                                           const std::string& name) const;
  // FAILED_PRECONDITION if the shard's primary does not serve.
  absl::StatusOr<slots::ShardId> FindServingShard(const ClusterView& view,
                                                  const std::string& name) const;
  void Report(std::string phase, std::string text, bool finished = false);

  ClusterControl& control_;
  const OperationEnvironment environment_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_OPERATIONS_OPERATIONS_H_

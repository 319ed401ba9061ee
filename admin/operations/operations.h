// Changes of a cluster that take several steps: form, add, drain, remove, reshard, rebalance, fail
// over, and move whole databases.
//
// Each runs on the calling thread until it is done, reports on the way, and can be repeated after a
// failure: what has been done is found done. Thread-compatible; several objects may work on one
// ClusterControl.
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
#include "admin/operations/operation.h"
#include "admin/operations/plan_runner.h"
#include "admin/planning/database_plan.h"
#include "admin/planning/plan.h"
#include "admin/planning/role_plan.h"
#include "admin/view/cluster_control.h"

namespace slotmesh::admin {

struct NodeAddress {
  std::string host;
  uint16_t port = 0;
  uint16_t bus_port = 0;  // 0: port + 10000.
  slots::NodeId id;       // Zero if the caller does not know it.
};
std::string ToText(const NodeAddress& address);  // "host:port"

class Operations {
 public:
  // REQUIRES: all of `environment` is set; `control` outlives this.
  Operations(ClusterControl& control, OperationEnvironment environment)
      : control_(control), environment_(std::move(environment)) {}
  Operations(const Operations&) = delete;
  Operations& operator=(const Operations&) = delete;

  const OperationEnvironment& environment() const { return environment_; }

  // Of fresh nodes. Those that own slots with keys keep them until the cluster serves all slots,
  // and then give the others their share.
  absl::Status Form(const std::vector<NodeAddress>& others, int replicas);
  // `replica_of`: a member of the shard that it is to be a replica of; empty: none. A node that
  // is a member already discards keys that no other node has only with consent.
  absl::Status AddNode(const NodeAddress& node, const std::string& replica_of);
  // Joins fresh nodes. With `replicas`, they then become missing replicas and new shards.
  absl::Status AddNodes(const std::vector<NodeAddress>& nodes, std::optional<size_t> replicas);
  // Separates copies and evens out the primaries, as RoleRunner::Run() does.
  absl::Status RebalanceRoles(bool allow_fewer_copies);
  // Its shard's slots and databases go to the other shards.
  absl::Status Drain(const std::string& name);
  // Drains it first; replicas that it has go to other shards. With Loss::kDeadShard the shard of a
  // dead primary is given up: its slots go empty to the other shards, and its dead replicas are
  // removed too. FAILED_PRECONDITION unless `expected_role` is empty or the name of its role.
  absl::Status RemoveNode(const std::string& name, const std::string& expected_role = "");
  // The node that does this, a replica, becomes its shard's primary.
  absl::Status Failover(bool force);
  absl::Status Reshard(const std::string& to, int slots, const std::vector<std::string>& from,
                       bool dry_run);
  // Moves these hash slots from their owners. Unlike Reshard, it can be repeated.
  absl::Status MoveSlots(const std::string& to, const slots::SlotSet& named);
  // Also gives an owner to slots that have none. A primary that still holds keys of such a slot
  // gets it. Like Reshard and Drain, it leaves out primaries that do not serve. It weighs bytes
  // if the cluster has whole databases.
  absl::Status Rebalance(const NamedWeights& weights, double threshold_percent, bool dry_run);
  // Measures the slots, reports each shard's load before and after, and runs a plan of load_plan.h.
  absl::Status RebalanceByLoad(const NamedWeights& weights, const LoadGoal& goal, bool dry_run);
  // Performs a plan of plan.h, or a part of one.
  absl::Status RunPlan(const Plan& plan, bool dry_run) { return runner_.RunPlan(plan, dry_run); }

  // If `to` is in the database's own shard, this cancels a move of it that is under way.
  absl::Status MoveDatabase(const slots::DatabaseName& name, const std::string& to);
  // These two measure the databases, and run the plans of the same name in database_plan.h.
  absl::Status DrainDatabases(const slots::ShardId& shard,
                              const std::vector<slots::ShardId>& receivers);
  absl::Status SpreadDatabases(const std::vector<slots::ShardId>& receivers);

 private:
  absl::Status JoinAll(const std::vector<NodeAddress>& nodes);
  // ClusterControl::CloseBus. A member of an older version causes only a warning.
  absl::Status CloseBus();
  // The members in the order in which they are dealt out, and what each becomes.
  struct Parts {
    std::vector<slots::NodeInfo> nodes;
    std::vector<ShardMembers> shards;
  };
  absl::StatusOr<Parts> DealOut(const std::vector<NodeAddress>& order, int replicas);
  // True for a primary that has loaded whole databases from a backup. The ledger may not list them
  // yet.
  bool HoldsDatabases(const ClusterView& view, const slots::NodeId& node);
  absl::Status AssignReplicas(const Parts& parts);
  absl::Status AssignEvenly(const Parts& parts);
  // All slots have an owner afterwards, and each primary its share: keys move with their slots.
  absl::Status AssignSlots(const Parts& parts);
  // For a new replica of `shard`. Fails if a known obstacle lasts for kSettleTimeout.
  absl::Status AwaitCopy(const slots::NodeId& node, const slots::ShardId& shard);
  // OK unless the member is a primary with keys of its own, which a replica discards.
  absl::Status CheckHasNoOwnKeys(const slots::NodeId& node);
  // If `node` is a primary, its shard has no slots afterwards.
  absl::Status EmptyShard(const slots::NodeInfo& node);
  absl::Status DrainShard(const slots::ShardId& id);
  absl::StatusOr<Plan> PlanToEmpty(const ClusterView& view, const slots::ShardInfo& shard);
  absl::Status GiveUpShard(const ClusterView& view, const slots::ShardInfo& shard);
  // The view once no primary is suspected or restarting, or after kDoubtTimeout.
  absl::StatusOr<ClusterView> SettledView();
  // Asks the serving primaries for the sizes of their data.
  absl::StatusOr<ClusterLoad> MeasureLoad(const ClusterView& view);
  // The replicas of a primary that goes become replicas of the others.
  absl::Status DealOutReplicas(const slots::NodeInfo& primary);
  absl::Status WaitUntil(const std::string& what,
                         const std::function<bool(const ClusterView&)>& holds,
                         absl::Duration timeout = kSettleTimeout) {
    return AwaitView(control_, environment_, what, holds, timeout);
  }
  absl::Status CancelMoveOf(const ClusterView& view, const slots::WholeDatabase& database);

  ClusterControl& control_;
  const OperationEnvironment environment_;
  PlanRunner runner_{control_, environment_};
};

// Waits until the replicas of synced shards among `members` are in sync, so that they can take
// over. A replica that still lags after kSettleTimeout causes only a warning.
absl::Status AwaitInSync(ClusterControl& control, const OperationEnvironment& environment,
                         const std::vector<slots::NodeInfo>& members);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_OPERATIONS_OPERATIONS_H_

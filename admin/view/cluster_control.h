// What administration needs from a member of a cluster; node/member implements it.
//
// Threads: every method may be called from any thread and may block it until `timeout` has passed;
// the implementation hands the work to its own thread. Nothing here speaks of gRPC or RESP.
#ifndef SLOTMESH_ADMIN_VIEW_CLUSTER_CONTROL_H_
#define SLOTMESH_ADMIN_VIEW_CLUSTER_CONTROL_H_

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/load/events.h"
#include "admin/load/reports.h"
#include "admin/view/cluster_view.h"
#include "slots/ids.h"
#include "slots/slot_map.h"
#include "slots/slot_set.h"
#include "slots/whole_slots.h"

namespace slotmesh::admin {

// A scale-down ends after this time, unless its caller repeats the request.
inline constexpr absl::Duration kScaleDownLease = absl::Seconds(30);
// How long a member that has recovered the quorum waits for the other survivors to follow.
inline constexpr absl::Duration kSurvivorsTimeout = absl::Seconds(10);

// A member's own, current account of its copy of its shard.
struct OwnCopy {
  slots::ShardId shard;
  CopyState state = CopyState::kNone;
  uint64_t offset = 0;
  bool has_all_writes = false;  // It is the serving primary.
};

// The data of one member.
struct Holdings {
  uint64_t keys = 0;
  bool lost_on_restart = false;  // It has keys, and no file keeps them.
  slots::SlotSet unowned_slots;  // Slots without an owner of which it holds keys.
  bool backup_pending = false;   // It may have writes that the continuous backup has not stored.
  slots::SlotSet stranded_slots = {};          // See ClusterView.
  slots::BootId boot = 0;                      // Of the process that has answered. 0: unknown.
  std::optional<OwnCopy> copy = std::nullopt;  // Absent from an older release.
};

// A change of the layout that a member runs for an operator.
struct RunningChange {
  slots::NodeId member;
  std::string description;  // Who is doing what.
  bool has_begun = false;   // False while the member still asks the others for theirs.
};

struct DatabaseSize {
  slots::Slot slot = 0;
  uint64_t keys = 0;
  uint64_t bytes = 0;
  uint64_t expiring_keys = 0;
};

// The data in one member's memory.
struct DataSizes {
  uint64_t hash_slot_bytes = 0;         // An estimate for all keys outside whole databases.
  std::vector<DatabaseSize> databases;  // Whole databases. One that is not listed is empty.
  // An older release leaves the following empty.
  uint64_t hash_slot_keys = 0;
  uint64_t hash_slot_expiring_keys = 0;
  uint64_t counted_bytes = 0;           // The memory that counts against maxmemory.
  uint64_t backlog_room_bytes = 0;      // By which writes would still grow the replication backlog.
  slots::DatabaseLimit limit = {};      // maxmemory and maxmemory-policy.
  slots::DatabaseLimit own_limit = {};  // The same without the cluster's shared settings.
  uint64_t evicted_keys = 0;            // As in INFO.
};

// A member's own, current account of what matters to a change of primaries.
struct FailoverState {
  absl::Duration node_timeout;
  bool has_majority = false;
  bool voters_settled = false;  // The member leads the ledger, and has no vote to move.
  // These three describe a replica. Unlike the offset in gossip, this one never expires.
  uint64_t copied_offset = 0;
  uint64_t held_keys = 0;      // Includes keys from its own files. 0 while it loads.
  absl::Duration unlinked;     // Since the link broke. While it seems up, since its last bytes.
  std::string write_obstacle;  // Empty for a primary that accepts writes.
  bool lacks_copies = false;   // Writes get NOREPLICAS.
};

struct MoveTotals {
  uint64_t keys = 0;
  uint64_t bytes = 0;
};

// A function library, as the cluster has decided and as the node that answers has it.
struct LibraryState {
  std::string name;
  uint64_t version = 0;  // Of the cluster's; 0: the cluster has none of this name.
  std::string digest;    // Which text it is, 40 hex digits; empty as above.
  uint64_t bytes = 0;
  std::vector<std::string> functions;
  std::string here;     // Which text the node runs, empty if none.
  std::string problem;  // Why that is not the cluster's, empty if it is.
};

struct LibrariesState {
  bool clustered = false;               // False: this node decides alone (cluster-functions no).
  uint64_t version = 0;                 // Of the last change that the node knows.
  std::vector<LibraryState> libraries;  // By name.
};

// A module that the node that answers has loaded.
struct ModuleState {
  std::string name;
  int64_t version = 0;  // As it says of itself.
  std::string path;
};

struct LogEntry {
  uint64_t number = 0;  // Rising.
  absl::Time time;
  std::string level;
  std::string text;
};

// A method that no test calls on FakeControl returns Unimplemented() by default, so that the fake
// needs no entry for it. The node overrides every method.
class ClusterControl {
 public:
  virtual ~ClusterControl() = default;

  virtual absl::StatusOr<ClusterView> View() = 0;

  // Joins the node at host:port into this cluster (or this lone node into its, as SAFETY 23
  // decides). OK means that the ledger has committed it. FAILED_PRECONDITION with the reason if it
  // is refused.
  virtual absl::Status Meet(const std::string& host, uint16_t port, uint16_t bus_port,
                            absl::Duration timeout) = 0;
  // Returns once every live member refuses bus callers without the cluster's secret, or at once if
  // clients need no password. UNIMPLEMENTED while a member is too old to agree on a secret.
  virtual absl::Status CloseBus(absl::Duration timeout) = 0;
  // Takes a member without slots out of the cluster for good.
  virtual absl::Status Forget(const slots::NodeId& node, absl::Duration timeout) = 0;
  // Frees the slots of a dead primary, and removes or reassigns its replicas. Their data is lost.
  // FAILED_PRECONDITION while the primary is alive or a live replica may hold data.
  virtual absl::Status GiveUpShard(const slots::NodeId& primary, absl::Duration timeout) = 0;
  // Asks that member. Zero stands for this node. UNIMPLEMENTED if it runs an older release.
  virtual absl::StatusOr<Holdings> HoldingsOf(const slots::NodeId& node) = 0;
  // Gives slots that nobody owns to shards. After an error, some shards may have theirs.
  virtual absl::Status AssignSlots(
      const std::vector<std::pair<slots::ShardId, slots::SlotSet>>& assignments,
      absl::Duration timeout) = 0;

  // Makes members without slots replicas of those shards. After an error, some may be replicas.
  virtual absl::Status AssignReplicas(
      const std::vector<std::pair<slots::NodeId, slots::ShardId>>& assignments,
      absl::Duration timeout) = 0;

  // Begins to move `slots`, all owned by `from`; returns the move's id. ABORTED while one of the
  // primaries has been restarted and does not lead its shard again yet.
  virtual absl::StatusOr<std::string> StartMove(const slots::ShardId& from,
                                                const slots::ShardId& to,
                                                const slots::SlotSet& slots,
                                                absl::Duration timeout) = 0;
  // NOT_FOUND for an id that is unknown or long over.
  virtual absl::StatusOr<MoveState> FindMove(const std::string& id) = 0;
  // Returns the move's keys and bytes as `source` has counted them. Zero stands for this node.
  // NOT_FOUND if that member does not know the move, UNIMPLEMENTED if it runs an older release.
  virtual absl::StatusOr<MoveTotals> TotalsOf(const std::string& id,
                                              const slots::NodeId& source) = 0;
  virtual absl::Status CancelMove(const std::string& id, absl::Duration timeout) = 0;

  // The asked node, a replica, becomes its shard's primary; with `force` without that one's help,
  // with `accept_data_loss` though acknowledged writes are lost by it (SAFETY 17). OK means that it
  // was made so, or without `force` that the primary has been asked to make way.
  virtual absl::Status Failover(bool force, bool accept_data_loss, absl::Duration timeout) = 0;
  virtual absl::StatusOr<FailoverState> OwnFailoverState() { return Unimplemented(); }
  // Sets the asked node's cluster-replica-no-failover, and rewrites its configuration file. Returns
  // why the rewrite has failed, or an empty text.
  virtual absl::StatusOr<std::string> SetStandby(bool /*standby*/) { return Unimplemented(); }
  // Makes the asked node the only voter, after a majority of the voters is lost permanently.
  // FAILED_PRECONDITION if a majority is reachable, or if another node has a newer ledger.
  virtual absl::Status RecoverQuorum(absl::Duration /*timeout*/) { return Unimplemented(); }
  // The asked node stops as on SHUTDOWN and starts again. OK means that the restart is imminent.
  virtual absl::Status Restart() { return Unimplemented(); }
  // The asked primary begins to take a replica that is about to stop out of its in-sync set. False
  // if synced writes do not wait for that replica, or cannot do without it.
  virtual absl::StatusOr<bool> ExcuseReplica(const slots::NodeId& /*replica*/) {
    return Unimplemented();
  }
  virtual absl::Status WithdrawExcuse(const slots::NodeId& /*replica*/) { return Unimplemented(); }
  // Lets that member discard the copy that it retains (SAFETY 61). Zero stands for this node.
  virtual absl::Status DiscardFormerCopy(const slots::NodeId& /*node*/) { return Unimplemented(); }
  // Asks all other members that have not failed. One that does not answer is left out.
  virtual std::vector<RunningChange> ChangesOfOthers() { return {}; }

  // The asked node, a replica, becomes a primary without slots, and discards its copy.
  // FAILED_PRECONDITION if its shard has slots and its primary is down.
  virtual absl::Status Detach(absl::Duration /*timeout*/) { return Unimplemented(); }
  // These two ask any replica for its Detach(), and for a Failover() without force. The failover
  // continues after DEADLINE_EXCEEDED, and its event has this cause.
  virtual absl::Status DetachMember(const slots::NodeInfo& /*replica*/) { return Unimplemented(); }
  virtual absl::Status PromoteMember(const slots::NodeInfo& /*replica*/,
                                     const std::string& /*cause*/) {
    return Unimplemented();
  }
  // The asked node leaves its log under a new id. FAILED_PRECONDITION if it has keys, or knows of
  // a slot that has an owner.
  virtual absl::Status StartOver(absl::Duration /*timeout*/) { return Unimplemented(); }
  // The asked node reports HealthReport::ordinal_limit for kScaleDownLease. 0 ends the report.
  // FAILED_PRECONDITION if the node has no declared size, or if the limit does not include it.
  virtual absl::Status ScaleDown(uint32_t /*ordinal_limit*/) { return Unimplemented(); }

  // The asked node came up without the data of its slots (they are lost for good): it serves them
  // empty from now on (SAFETY 14). Harmless where nothing is missing. Without `accept_data_loss` a
  // live replica that holds keys takes over instead, and its id is returned; FAILED_PRECONDITION if
  // only an operator may promote that replica, or if a replica is absent.
  virtual absl::StatusOr<slots::NodeId> AcceptEmpty(bool accept_data_loss,
                                                    absl::Duration timeout) = 0;

  // These three return once every live member knows the change. A zero `shard` stands for the
  // shard with the least load. ALREADY_EXISTS if the name is taken.
  virtual absl::Status CreateDatabase(const slots::DatabaseName& name,
                                      const slots::DatabaseLimit& limit,
                                      const slots::ShardId& shard, absl::Duration timeout) = 0;
  // Gives the database with this slot and name this limit.
  virtual absl::Status LimitDatabase(const slots::WholeDatabase& database,
                                     absl::Duration timeout) = 0;
  virtual absl::Status DeleteDatabase(const slots::WholeDatabase& database,
                                      absl::Duration timeout) = 0;
  // Stores or removes the record of a user's namespace. Returns once every live member knows that.
  virtual absl::Status ChangeNamespace(const slots::UserNamespace& record, bool remove,
                                       absl::Duration timeout) = 0;
  // True if this node has an ACL user of that name.
  virtual absl::StatusOr<bool> HasUser(const std::string& name) = 0;
  // Asks that member. Zero stands for this node. UNIMPLEMENTED if it runs an older release.
  virtual absl::StatusOr<DataSizes> SizesOf(const slots::NodeId& node) = 0;
  // Asks all live members at once. One that is slow or runs an older release is left out.
  virtual absl::StatusOr<MemberAnswers> AskAboutLoad(const LoadQuestion& question) = 0;
  // While the result lives, this node records the events in `scope` with this cause.
  virtual std::shared_ptr<const void> Explain(CauseScope /*scope*/, const std::string& /*cause*/,
                                              const Actor& /*actor*/) {
    return nullptr;
  }
  // Records a request for a change as an event. `request` is a line such as "slotmesh drain".
  virtual void Audit(const std::string& /*request*/, const Actor& /*actor*/) {}

  virtual absl::StatusOr<LibrariesState> Libraries() = 0;
  // Makes `text` a library of the cluster; its name. FAILED_PRECONDITION or INVALID_ARGUMENT with
  // the reason if it is refused.
  virtual absl::StatusOr<std::string> LoadLibrary(const std::string& text, bool replace,
                                                  absl::Duration timeout) = 0;
  virtual absl::Status DeleteLibrary(const std::string& name, absl::Duration timeout) = 0;

  virtual absl::StatusOr<std::vector<ModuleState>> Modules() = 0;

  // Entries after number `after`, oldest first, at most `limit` of the latest.
  virtual std::vector<LogEntry> Logs(uint64_t after, size_t limit) = 0;

 private:
  static absl::Status Unimplemented() {
    return absl::UnimplementedError("this node does not support the operation");
  }
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_VIEW_CLUSTER_CONTROL_H_

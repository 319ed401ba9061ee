// All that one member knows about its cluster at one moment. The diagnosis (check.h), the console
// and the admin service read nothing else.
//
// Plain values that any thread may own.
#ifndef SLOTMESH_ADMIN_VIEW_CLUSTER_VIEW_H_
#define SLOTMESH_ADMIN_VIEW_CLUSTER_VIEW_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "admin/view/health_report.h"
#include "node/cluster/link/copy_state.h"
#include "slots/ids.h"
#include "slots/machines.h"
#include "slots/slot_map.h"
#include "slots/slot_set.h"
#include "slots/whole_slots.h"

namespace slotmesh::admin {

using node::CopyState;

enum class NodeHealth {
  kOnline,
  kSuspected,
  kFailed,
  kJoining,
  kUnreachable,  // In a remembered map: the member has not answered since this node started.
};
std::string_view NameOf(NodeHealth health);

enum class NodeRole { kNone, kPrimary, kReplica, kArbiter };
std::string_view NameOf(NodeRole role);
// FAILED_PRECONDITION unless `expected` is empty or the name of `role`, which `member` has.
absl::Status CheckRole(const std::string& member, NodeRole role, const std::string& expected);

// The state of a replica's link to its primary.
enum class LinkState { kUnknown, kUp, kSyncing, kDown };
std::string_view NameOf(LinkState link);  // Empty for kUnknown.

// How people and scripts name a node: "127.0.0.1:7000", or its id if it has no port.
std::string AddressOf(const slots::NodeInfo& node);
// True if another member has the same address, as a fresh node in a dead member's place does.
bool SharesAddress(const slots::SlotMap& map, const slots::NodeInfo& node);
// AddressOf(), or the id if the address is shared.
std::string UniqueName(const slots::SlotMap& map, const slots::NodeInfo& node);

// The state of a member, besides its entry in the slot map.
struct NodeState {
  slots::NodeId id;
  slots::BootId boot = 0;  // 0: unknown.
  NodeHealth health = NodeHealth::kOnline;
  // The member's latest report, which for a failed member is its last. Absent if none has arrived.
  std::optional<HealthReport> report;
  bool measured = false;     // `report` was taken for this view, and did not travel by gossip.
  absl::Duration heard_ago;  // Since the last sign of life.
  uint64_t replication_offset = 0;
  bool in_sync = false;         // Its current process is in its shard's in-sync set.
  uint64_t map_sequence = 0;    // Of the map that it follows.
  bool older_protocol = false;  // It runs a release with an older bus protocol than this node's.
  // The member's wall clock minus this node's, to about a second. Absent if unknown.
  std::optional<absl::Duration> clock_offset;
  std::vector<std::string> lacked_modules = {};  // Required ones, each as DescribeRequirement().
  // The keys of its shard on a replica without an offset. Absent if it has not counted them.
  std::optional<uint64_t> shard_keys = std::nullopt;
  uint64_t kept_offset = 0;  // Up to which those keys are current. 0 if it is unknown.
};

enum class MoveStage { kPlanned, kCopying, kFenced, kCommitted, kAborted };

struct MoveState {
  std::string id;
  slots::ShardId from;
  slots::ShardId to;
  slots::SlotSet slots;
  MoveStage stage = MoveStage::kPlanned;
  uint64_t keys = 0;  // Sent so far.
  uint64_t bytes = 0;
  uint64_t keys_total = 0;  // See MoveReport.
  absl::Duration age;
  bool stalled = false;  // See MoveReport.
  std::string error;     // kAborted: why.
};

// A member without a vote has no log. It has the first three fields from the leader's report.
struct LedgerState {
  slots::NodeId leader;  // Zero if unknown.
  uint64_t term = 0;
  uint64_t index = 0;        // Committed.
  bool has_majority = true;  // The ledger has been able to decide within the node timeout.
  bool sealed = false;       // The log is joining another one, and cannot change (SAFETY 23).
  bool missing = false;      // This node's ledger folder is gone, and no member has answered.
  size_t fixed_voters = 0;   // This node's cluster-voters.
};

// When the findings began, by the name of their state and their node.
using FindingStarts = std::map<std::pair<std::string, slots::NodeId>, absl::Time>;

struct ClusterView {
  slots::NodeId myself;
  std::shared_ptr<const slots::SlotMap> map;  // Never null.
  slots::Machines machines;
  // `map` is from this node's files, because no majority has answered since the node started.
  bool remembered = false;
  // The addresses at which this node listens now. `map` may still have earlier ones.
  slots::NodeInfo own_info;
  bool ok = false;               // cluster_state.
  std::string reason;            // Why it is not ok.
  absl::Time now;                // This node's wall clock.
  std::vector<NodeState> nodes;  // Sorted by id; members that are joining may stand here only.
  std::vector<MoveState> moves;  // Running, and those that ended lately.
  slots::SlotSet open_slots;     // Moving key by key (CLUSTER SETSLOT).
  std::vector<slots::WholeDatabase> databases;   // Sorted by slot. Empty in a remembered map.
  std::vector<slots::UserNamespace> namespaces;  // Sorted by user. Empty in a remembered map.
  std::vector<slots::ShardId> synced_shards;     // Those with write-safety synced. Sorted.
  LedgerState ledger;
  std::vector<node::PeerFault> faults;  // Between this node and others.
  // What this node does, or waits for, to make the cluster match its declared size. May be empty.
  std::string activity;
  bool balances_load = false;  // cluster-auto-rebalance is memory or cpu.
  // Not zero: the engine thread has been stuck in one task, and this view is that old.
  absl::Duration stuck_for;
  // Of the node's last periodic diagnosis. Absent before the first one.
  std::optional<FindingStarts> finding_starts;
  // Slots of other shards of which this primary holds keys, without the open ones.
  slots::SlotSet stranded_slots = {};
  bool has_seen_removal = false;  // This process has seen a member leave the cluster.
  // This node holds the keys that it had when its cluster removed it while it was down.
  bool removed_while_down = false;

  // The member's entry in `nodes`. Without an entry it counts as online, and has no report.
  const NodeState& StateOf(const slots::NodeId& id) const;
  // The live member that reports to lead the ledger, in the highest term. Null if none does.
  const NodeState* ReportedLeader() const;
  // The highest backup age that a primary with slots reports. A dead primary's keeps growing.
  // Absent unless all of them record a backup.
  std::optional<uint32_t> BackupAgeSeconds() const;
  // Null if there is no such database.
  const slots::WholeDatabase* FindDatabase(slots::Slot slot) const;
  const slots::WholeDatabase* FindDatabase(const slots::DatabaseName& name) const;
  bool IsSynced(const slots::ShardInfo& shard) const;
  // True if the shard is synced and the replica is outside its in-sync set (SAFETY 13).
  bool LacksSyncedWrites(const slots::ShardInfo& shard, const slots::NodeId& replica) const;
  // The copy that a replica offers its shard. kNone unless it is online.
  CopyState CopyOf(const slots::NodeId& replica) const;
  // A link is down if either end says so, because a replica takes long to notice dropped packets.
  LinkState LinkOf(const slots::NodeId& replica) const;
  // Bytes of its primary's stream that a replica lacks. Both offsets travel by gossip, so under
  // write load the result can be off by the writes of a tenth of the node timeout.
  uint64_t LagOf(const slots::NodeId& replica) const;
};

// True if the member is online and reports the symptom.
bool Shows(const ClusterView& view, const slots::NodeId& id, Symptom symptom);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_VIEW_CLUSTER_VIEW_H_

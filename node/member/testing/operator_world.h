// A cluster of synced shards for the search over operators' commands. For tests only.
//
// The ledger's state, the rules of promotions, FormerCopy and the diagnosis are production code.
// Replication, gossip and files are models. The ledger always has a majority, and commits at once.
#ifndef SLOTMESH_NODE_MEMBER_TESTING_OPERATOR_WORLD_H_
#define SLOTMESH_NODE_MEMBER_TESTING_OPERATOR_WORLD_H_

#include <cstdint>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/view/cluster_control.h"
#include "node/cluster/control/testing/machine_sim.h"
#include "node/cluster/link/control_link.h"
#include "node/cluster/policy/former_copy.h"

namespace slotmesh::node {

class OperatorWorld {
 public:
  using Key = std::pair<slots::Slot, int>;  // Each write makes a new key.
  enum class Process : uint8_t { kRunning, kFrozen, kKilled, kLost };

  struct Node {
    Process process = Process::kRunning;
    absl::Time silent_since;
    absl::Time started;
    slots::BootId boot = 1;
    std::set<Key> keys;  // In memory and in its files, which get every write.
    uint64_t offset = 1;
    slots::NodeId primary;        // That it follows.
    slots::NodeId retained_from;  // As in Replication.
    bool copied = false;          // It has been linked to `primary` in this process.
    bool linked = false;
    bool link_is_broken = false;
    bool sync_is_slow = false;
    bool lacks_files = false;
    FormerCopy former_copy;
    std::optional<FormerCopy::Question> question;
  };

  static constexpr absl::Duration kTick = absl::Milliseconds(100);

  // Nodes 0 to 2 are primaries, and nodes 3 to 5 their replicas.
  OperatorWorld();

  int AddFreshNode();
  Node& node(int number) { return nodes_[number]; }
  int size() const { return static_cast<int>(nodes_.size()); }
  static int NumberOf(const slots::NodeId& id);
  bool Runs(int number) const { return nodes_[number].process == Process::kRunning; }
  bool IsMember(int number) const;
  const slots::SlotMap& map() const { return *ledger_.map; }
  absl::Time now() const { return now_; }

  void Sleep(absl::Duration duration);
  absl::Status Commit(const absl::StatusOr<ledger::Change>& change);
  // Writes a key into the slot, if its primary acknowledges that.
  void Write(slots::Slot slot);
  void MoveKeys(const slots::SlotSet& slots, int source, int target);

  void Stop(int number, Process how);
  // Starts or thaws the node. False if it runs already, or is lost.
  bool Revive(int number);
  void RestartWithoutFiles(int number);
  // A fault may have taken the last copy of some keys, which nobody can then miss.
  void NoteSurvivors();
  // The acknowledged keys that have survived all faults, but that no primary serves.
  std::set<Key> MissingKeys() const;

  ClusterPicture PictureOf(int self) const;
  admin::ClusterView ViewOf(int self) const;
  absl::StatusOr<admin::Holdings> HoldingsOf(int number) const;
  uint64_t ShardKeys(int number) const;
  uint64_t OfferedOffset(int number) const;
  bool Serves(int number) const;

 private:
  void Tick();
  void StepFormerCopy(int number);
  void Replicate(int number);
  void RepairShard(const slots::ShardId& id);
  bool IsDeclaredDead(int number) const;
  admin::NodeState StateOf(int number) const;

  absl::Time now_ = machine_sim::kStart;
  absl::Time next_tick_ = now_;
  ClusterPicture ledger_;
  std::vector<Node> nodes_;
  std::set<Key> required_;
  int writes_ = 0;
  bool has_removed_ = false;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_TESTING_OPERATOR_WORLD_H_

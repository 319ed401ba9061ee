// What the failover, lease and membership machines may read about the node and its cluster.
//
// ControlNode builds the facts for each call. They borrow from the ledger and from gossip, so they
// are valid only until either one is stepped. A machine never keeps them.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_CONTROL_FACTS_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_CONTROL_FACTS_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/time/time.h"
#include "gossip/machine.h"
#include "node/cluster/control/control_io.h"
#include "node/cluster/control/disk_queue.h"
#include "slots/ids.h"
#include "slots/ledger/ledger.h"
#include "slots/ledger/view.h"
#include "slots/slot_map.h"

namespace slotmesh::node {

// How late a periodic check may run. It then shares a step that happens anyway, such as a round of
// gossip, and does not wake the control thread by itself.
inline constexpr absl::Duration kCheckSlack = absl::Milliseconds(300);

// What gossip knows about the members. The methods mean the same as those of gossip::View.
// Simulations implement this interface without running gossip.
class PeerReports {
 public:
  virtual ~PeerReports() = default;
  virtual size_t size() const = 0;
  virtual gossip::MemberView At(uint32_t index) const = 0;
  virtual std::optional<gossip::MemberView> Find(const slots::NodeId& node) const = 0;
  virtual absl::Time LastHeard(const slots::NodeId& node) const = 0;
  virtual bool isolated() const = 0;

  bool IsAlive(const slots::NodeId& node) const {
    const std::optional<gossip::MemberView> seen = Find(node);
    return seen.has_value() && seen->state == gossip::State::kAlive;
  }
};

struct ControlFacts {
  absl::Time now;
  slots::NodeId self;
  slots::LogId log;           // The log that the ledger follows, even if `view` is still empty.
  const ledger::View& view;   // The newest decisions that this node knows.
  const slots::SlotMap& map;  // The map of `view`.
  ledger::Leadership leadership;
  const PeerReports& peers;
  const LocalState& local;
  bool has_majority = false;      // See LeaseMachine::has_majority.
  bool proposals_open = false;    // A proposal of this node awaits its outcome.
  bool stranded = false;          // See StoredMap::IsStranded.
  bool keeps_generation = false;  // See GenerationGuard::KeepsGeneration.
  SharedWrites disk = {};
};

// The node's id for log lines, followed by its human-readable name if it has one.
std::string DescribeNode(const slots::SlotMap& map, const slots::NodeId& node);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_CONTROL_FACTS_H_

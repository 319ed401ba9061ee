// Tells lasting faults from passing ones, and logs when a lasting fault starts and ends.
//
// A fault counts once it has recurred for a node timeout. It ends when it stops recurring.
//
// Thread-compatible. No I/O and no clock.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_PEER_FAULTS_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_PEER_FAULTS_H_

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/time/time.h"
#include "gossip/bus/transport.h"
#include "node/cluster/control/control_io.h"
#include "node/cluster/link/peer_fault.h"
#include "slots/ids.h"
#include "slots/slot_map.h"

namespace slotmesh::node {

// Absent if the event is no refusal.
std::optional<PeerFault> FaultOf(const bus::PeerEvent& event);
// True if another node may have taken the member's address.
bool IsOfStranger(const bus::PeerEvent& event);

class PeerFaults {
 public:
  static constexpr size_t kFaultsMax = 256;
  // A refusal recurs with each dial. This is more than twice the longest pause between dials.
  static constexpr absl::Duration kRefusalLasts = absl::Seconds(6);

  explicit PeerFaults(absl::Duration node_timeout) : node_timeout_(node_timeout) {}

  void Note(absl::Time now, const PeerFault& fault);
  // A stream to `node` has opened, so that node no longer refuses this one.
  void OnLinkUp(const slots::NodeId& node);
  // Makes the lasting refusals of this process as a duplicate permanent.
  void KeepRefusalsAsDuplicate();
  // Returns true if Lasting() has changed. `map` provides the names for the log.
  [[nodiscard]] bool Step(absl::Time now, const slots::SlotMap& map, ControlOutput* out);

  // Sorted by node.
  std::vector<PeerFault> Lasting() const;
  // True from the first such refusal on.
  bool IsRefusedAsDuplicate() const;

 private:
  struct Record {
    absl::Time first;
    absl::Time until;  // The fault ends then, unless it recurs.
    std::string address;
    bool lasting = false;
    bool logged = false;
    bool permanent = false;
  };

  const absl::Duration node_timeout_;
  std::map<std::pair<slots::NodeId, PeerFault::Kind>, Record> records_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_PEER_FAULTS_H_

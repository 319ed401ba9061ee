// Keeps the decoded health reports of the other members, and derives their clock offsets.
//
// Has no clock and no I/O. Thread-compatible. Update() costs one comparison for each peer, and one
// decoding for each report that has changed.
#ifndef SLOTMESH_NODE_MEMBER_PEER_CONDITIONS_H_
#define SLOTMESH_NODE_MEMBER_PEER_CONDITIONS_H_

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/time/time.h"
#include "admin/view/cluster_view.h"
#include "admin/view/health_report.h"
#include "node/cluster/link/control_link.h"
#include "slots/ids.h"
#include "slots/machines.h"

namespace slotmesh::node {

class PeerConditions {
 public:
  // A live member's report is ignored once it is this old. With many hundreds of members, a node
  // that is no voter gets most reports only every few minutes.
  static constexpr absl::Duration kStale = absl::Minutes(1);

  // `uptime` is from a monotonic clock, because the wall clock may jump.
  void Update(const std::vector<PeerHealth>& peers, absl::Duration uptime);
  // Sets `report` and `clock_offset` of `state`. REQUIRES: its id and health are set.
  void Fill(absl::Time wall, absl::Duration uptime, admin::NodeState* state) const;

  // Has the machine of each peer's last report, however old that is.
  const slots::Machines& machines() const { return machines_; }
  void SetOwnMachine(const slots::NodeId& self, slots::MachineId machine) {
    machines_.Set(self, machine);
  }

 private:
  struct Entry {
    std::string bytes;
    absl::Duration changed_at;  // The uptime at which `bytes` last changed.
    std::optional<admin::HealthReport> report;
    // The peer's wall clock at uptime zero. A jump of this node's wall clock does not change it,
    // so that such a jump shifts the offsets of all peers at once.
    std::optional<absl::Time> wall_at_start;
  };

  std::map<slots::NodeId, Entry> entries_;
  slots::Machines machines_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_PEER_CONDITIONS_H_

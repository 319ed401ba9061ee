// Questions that one member asks another member's Admin service while it runs an operation.
//
// Each call opens a connection and blocks for at most kPeerCallTimeout. A member of an older
// release answers UNIMPLEMENTED. The answer of another node at a member's address is an error.
// Thread-safe.
#ifndef SLOTMESH_ADMIN_RPC_PEER_CALLS_H_
#define SLOTMESH_ADMIN_RPC_PEER_CALLS_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/view/cluster_control.h"
#include "admin/view/standing.h"
#include "gossip/bus/auth.h"

namespace slotmesh::admin {

inline constexpr absl::Duration kPeerCallTimeout = absl::Seconds(5);

absl::StatusOr<Holdings> AskHoldings(bus::Authenticator& auth, const slots::NodeInfo& member);
absl::Status AskToDiscardFormerCopy(bus::Authenticator& auth, const slots::NodeInfo& member);
// ClusterControl::ChangesOfOthers for the member that has this view.
std::vector<RunningChange> AskRunningChanges(bus::Authenticator& auth, const ClusterView& view);
absl::StatusOr<DataSizes> AskSizes(bus::Authenticator& auth, const slots::NodeInfo& member);
absl::StatusOr<MoveTotals> AskMoveTotals(bus::Authenticator& auth, const slots::NodeInfo& member,
                                         const std::string& id);
// The node at this address need not be a member.
absl::StatusOr<Standing> AskStanding(bus::Authenticator& auth, const std::string& ip,
                                     uint16_t bus_port);
// True if the node needs a password that its cluster shares and its own files lack.
absl::StatusOr<bool> AskHasOnlySharedPassword(bus::Authenticator& auth, const std::string& ip,
                                              uint16_t bus_port);
// Runs ClusterControl::Detach on `replica`.
absl::Status AskToDetach(bus::Authenticator& auth, const slots::NodeInfo& replica);
// A node that need not be a member, as it describes itself.
struct Outsider {
  slots::NodeInfo info;  // Only its id, zone, `arbiter` and `no_failover`.
  slots::SlotSet slots;  // All that have an owner in its own cluster.
  uint64_t keys = 0;
  slots::MachineId machine = 0;  // 0 from an older release.
};
absl::StatusOr<Outsider> AskOutsider(bus::Authenticator& auth, const std::string& host,
                                     uint16_t bus_port);
// Runs Operations::Failover on `replica`, without force. It continues after a timeout.
absl::Status AskToTakeOver(bus::Authenticator& auth, const slots::NodeInfo& replica,
                           const std::string& cause);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RPC_PEER_CALLS_H_

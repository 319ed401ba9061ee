// Questions that one member asks another member's Admin service while it runs an operation.
//
// Each call opens a connection and blocks for at most kPeerCallTimeout. A member of an older
// release answers UNIMPLEMENTED. Thread-safe.
#ifndef SLOTMESH_ADMIN_PEER_CALLS_H_
#define SLOTMESH_ADMIN_PEER_CALLS_H_

#include <string>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/cluster_control.h"
#include "gossip/bus/auth.h"

namespace slotmesh::admin {

inline constexpr absl::Duration kPeerCallTimeout = absl::Seconds(5);

absl::StatusOr<Holdings> AskHoldings(bus::Authenticator& auth, const slots::NodeInfo& member);
absl::StatusOr<MoveTotals> AskMoveTotals(bus::Authenticator& auth, const slots::NodeInfo& member,
                                         const std::string& id);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_PEER_CALLS_H_

// Decides whether the cluster can spare a member for a planned stop.
//
// It cannot if the stop takes the last live copy of a shard that has other members, or the voters'
// majority. Two tools must not both pass, so a tool announces its stop at the member and then asks
// the others again. Of two that conflict, at least one sees the other's announcement and withdraws.
//
// The function blocks. All I/O goes through StopClaimEnvironment.
#ifndef SLOTMESH_ADMIN_CLI_CHANGE_STOP_CLAIM_H_
#define SLOTMESH_ADMIN_CLI_CHANGE_STOP_CLAIM_H_

#include <functional>
#include <string>
#include <vector>

#include "admin/rpc/admin.pb.h"
#include "admin/session/cluster_client.h"

namespace slotmesh::admin {

struct StopClaimEnvironment {
  // Asks the online members of `status` for their own status. Omits those that do not answer.
  std::function<std::vector<wire::ClusterStatus>(const wire::ClusterStatus& status)> ask;
  // Sends the request to the member. A member of an older release ignores it.
  std::function<void(const wire::Node&, const wire::AnnounceStopRequest&)> announce;
};

// Borrows `cluster`.
StopClaimEnvironment StopClaimsOn(const ClusterClient& cluster);

// Returns why `member` of `status` must not stop now. If that is empty, its stop is announced.
std::string ClaimStop(const wire::ClusterStatus& status, const wire::Node& member,
                      const StopClaimEnvironment& environment);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_CHANGE_STOP_CLAIM_H_

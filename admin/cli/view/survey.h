// Asks every member for its own verdict on the bus, and tries its client port.
//
// Members that count as failed are asked too, because they may only be cut off. All members are
// asked at the same time, with one thread each. Calls block.
#ifndef SLOTMESH_ADMIN_CLI_VIEW_SURVEY_H_
#define SLOTMESH_ADMIN_CLI_VIEW_SURVEY_H_

#include "absl/status/statusor.h"
#include "admin/rpc/admin.pb.h"
#include "admin/session/cluster_client.h"
#include "admin/session/environment.h"
#include "admin/session/session.h"

namespace slotmesh::admin {

// Returns the cluster's status with the keys, memory, clients and version that each online member
// reports now. A silent member keeps the numbers from gossip.
wire::ClusterStatus MeasureMembers(const ClusterClient& cluster);

// Returns the status of the cluster or standalone node, with each member's own numbers and with the
// findings of Diagnose() (diagnosis.h). Repeats the survey once before it reports a failed request,
// because a hand-over or a slot move can fail one for a moment.
absl::StatusOr<wire::ClusterStatus> SurveyCluster(ClusterClient& cluster,
                                                  const ConnectOptions& options,
                                                  const CliEnvironment& environment);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_VIEW_SURVEY_H_

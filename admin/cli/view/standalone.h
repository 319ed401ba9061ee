// Asks a node outside cluster mode, which has no bus, through its client port. Calls block.
#ifndef SLOTMESH_ADMIN_CLI_VIEW_STANDALONE_H_
#define SLOTMESH_ADMIN_CLI_VIEW_STANDALONE_H_

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "admin/rpc/admin.pb.h"
#include "admin/session/environment.h"
#include "admin/session/session.h"

namespace slotmesh::admin {

// FAILED_PRECONDITION for a cluster's single port, which looks like a standalone node to clients.
absl::StatusOr<wire::ClusterStatus> SurveyStandalone(const HostPort& node,
                                                     const ConnectOptions& options);

// Does what the RPC Logs does.
absl::Status ReadStandaloneLog(const HostPort& node, const wire::LogsRequest& request,
                               const ConnectOptions& options, const CliEnvironment& environment,
                               absl::FunctionRef<bool(const wire::LogLine&)> on_line);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_VIEW_STANDALONE_H_

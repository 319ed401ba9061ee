// Prepares a node for add-node or replace-node. Blocks.
#ifndef SLOTMESH_ADMIN_CLI_CHANGE_JOINER_H_
#define SLOTMESH_ADMIN_CLI_CHANGE_JOINER_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/cli/dry_run.h"
#include "admin/session/cluster_client.h"

namespace slotmesh::admin {

struct Joiner {
  wire::AddNodeRequest request;
  DryRun rehearsed;  // The steps of the join, with --dry-run.
};

// Checks the node at `address`, and empties it if Loss::kNodeKeys is accepted. With --dry-run, it
// rehearses that and the join instead. `replica_of` is null for a new primary. `replaces` is the id
// of a member whose replacement is rehearsed too.
absl::StatusOr<Joiner> ReadyJoiner(const Invocation& cli, const ClusterClient& cluster,
                                   const std::string& address, const wire::Node* replica_of,
                                   const std::string& replaces = "");

// The same for several nodes, which it adds to *request. *rehearsed gets the steps of a dry run.
absl::Status ReadyJoiners(const Invocation& cli, const ClusterClient& cluster,
                          const std::vector<std::string>& addresses, wire::AddNodesRequest* request,
                          DryRun* rehearsed);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_CHANGE_JOINER_H_

// Connects `create` to the folder of `slotmesh init`: it finds the hosts' nodes, and tells the
// operator how to use the cluster. Calls block.
#ifndef SLOTMESH_ADMIN_CLI_CHANGE_INVENTORY_NODES_H_
#define SLOTMESH_ADMIN_CLI_CHANGE_INVENTORY_NODES_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/cli/invocation.h"
#include "admin/setup/cluster_folder.h"

namespace slotmesh::admin {

// The addresses of the nodes that `create` forms if it is given none. These are all nodes of the
// hosts in the profile's folder. Without a folder, they are the profile's own list.
absl::StatusOr<std::vector<std::string>> NodesOfProfile(const Invocation& cli);

// Lets the profile remember its cluster. If it has a folder, notes the number of replicas there,
// writes the files for Prometheus, and prints the addresses for clients.
absl::Status ConcludeForming(const Invocation& cli, int replicas);

// The HTTP ports of the members, and those of the hosts that have no member yet.
std::vector<HostPort> ScrapeTargets(const setup::Inventory& inventory,
                                    const wire::ClusterStatus& status);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_CHANGE_INVENTORY_NODES_H_
